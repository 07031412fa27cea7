/** Parses /proc/mounts and /etc/fstab. */
import { createParseError, splitWords } from "../probe.js";

/** A line of /proc/mounts, such as "/dev/vda / ext4 rw,relatime 0 0". */
export interface Mount {
  readonly device: string;
  readonly path: string;
  readonly type: string;
  readonly options: readonly string[];
}

/**
 * Parses the mount table, skipping malformed lines.
 * @param text /proc/mounts
 * @throws SyntaxError if no line is a valid mount entry
 */
export function parseMounts(text: string): Mount[] {
  const mounts = text.split("\n").flatMap((line) => parseMount(line) ?? []);
  if (mounts.length === 0)
    throw createParseError("/proc/mounts", text, 'lines such as "/dev/vda / ext4 rw,relatime 0 0"');
  return mounts;
}

/** Parses a line of /proc/mounts or /etc/fstab. Returns undefined if it has fewer than four fields. */
export function parseMount(line: string): Mount | undefined {
  const [device, path, type, options] = splitWords(line).map(unescapeOctal);
  if (device === undefined || path === undefined || type === undefined || options === undefined) return undefined;
  return { device, path, type, options: options.split(",") };
}

/** Decodes the three-digit octal escapes that the kernel writes for spaces, tabs, newlines and backslashes. */
function unescapeOctal(word: string): string {
  return word.replace(/\\([0-7]{3})/g, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 8)));
}
