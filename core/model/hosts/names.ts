/**
 * Cluster, host and metric names come from the network and are untrusted. They are validated once, on input. After that
 * they are plain text, which every output must escape. They are not safe to use in file paths, so stores encode them in
 * file names.
 */

/**
 * Maximum name length in UTF-16 code units. No Ganglia installation could handle longer names: gmetad stores all
 * strings of a host or metric in 1572 bytes, gmond prints them through a 1024-byte buffer, and DNS allows 253
 * characters.
 */
export const NAME_LENGTH_MAX = 512;

/** Returns the reason why a name is invalid, for log messages; undefined if it is valid. */
export function findNameProblem(name: string): string | undefined {
  if (name.length === 0) return "it is empty";
  if (name.length > NAME_LENGTH_MAX) {
    return `it has ${name.length} characters, but at most ${NAME_LENGTH_MAX} are allowed`;
  }
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i);
    // C0, DEL and C1 characters would break lines in logs, emails and terminals.
    if (code < 0x20 || (code >= 0x7f && code < 0xa0)) {
      return `it has a control character (code ${code}) at position ${i}`;
    }
    // Lone surrogates cannot be written as UTF-8.
    if (code >= 0xd800 && code <= 0xdfff) {
      const next = name.charCodeAt(i + 1);
      const paired = code <= 0xdbff && next >= 0xdc00 && next <= 0xdfff;
      if (!paired) return `it has a lone surrogate at position ${i}`;
      i++;
    }
  }
  return undefined;
}

/** Formats a name for log and error messages: quoted, printable and truncated. */
export function quoteName(name: string): string {
  const shown = name.length > 80 ? `${name.slice(0, 80)}...` : name;
  return JSON.stringify(shown);
}
