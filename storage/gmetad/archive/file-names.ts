/**
 * Converts cluster, host and metric names to file names. Where possible, names are used unchanged, as in gmetad. Only
 * characters that are invalid in a file name, or that would point to another location, are percent-encoded as UTF-8
 * bytes (%XX):
 * - slashes and backslashes; a leading dot; a % at the beginning or before two hexadecimal digits
 * - the first character of a cluster or host called __SummaryInfo__, where gmetad keeps its summaries
 *
 * Names that are too long for a file name are split into nested directories, with "%+" before each part and "%=" before
 * the last.
 */

/**
 * Maximum length of one part of a name. File systems allow 255 bytes, which must also cover ".rrd", a marker and the
 * temporary file suffix.
 */
const PART_BYTES_MAX = 200;

export const SUMMARY_DIRECTORY = "__SummaryInfo__";

/**
 * Encodes a name as one or more path segments.
 * @param name validated by findNameProblem: not empty, and without control characters
 */
export function nameToPath(name: string): string {
  const escaped = name
    .replaceAll(/[/\\]|%(?=[0-9a-fA-F]{2})|^[%.]/g, (character) => escapeByte(character.charCodeAt(0)))
    .replace(new RegExp(`^_(?=${SUMMARY_DIRECTORY.slice(1)}$)`), escapeByte("_".charCodeAt(0)));
  if (Buffer.byteLength(escaped) <= PART_BYTES_MAX) return escaped;
  const parts: string[] = [];
  let part = "";
  for (const character of escaped) {
    if (Buffer.byteLength(part + character) > PART_BYTES_MAX) {
      parts.push(part);
      part = "";
    }
    part += character;
  }
  return [...parts.map((segment) => `%+${segment}`), `%=${part}`].join("/");
}

function escapeByte(code: number): string {
  return `%${code.toString(16).toUpperCase().padStart(2, "0")}`;
}
