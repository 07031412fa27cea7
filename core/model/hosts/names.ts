/**
 * Names of clusters, hosts and metrics come from the network and are hostile. They are checked once, on input. Afterwards they
 * are plain text, which every output must escape. They are not safe for file paths: stores encode names for their own files.
 */

/**
 * Maximum length in UTF-16 units. No running Ganglia could handle longer names: gmetad stores all strings of a host or metric
 * in 1572 bytes, gmond prints them through a buffer of 1024, and DNS allows 253.
 */
export const NAME_LENGTH_MAX = 512;

/** @returns why the name is invalid, for log messages; undefined if it is valid */
export function nameFault(name: string): string | undefined {
  if (name.length === 0) return "it is empty";
  if (name.length > NAME_LENGTH_MAX) {
    return `it has ${name.length} characters, at most ${NAME_LENGTH_MAX} are allowed`;
  }
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i);
    // C0, DEL and C1 would break lines of logs, emails and terminals.
    if (code < 0x20 || (code >= 0x7f && code < 0xa0)) {
      return `it has a control character (code ${code}) at position ${i}`;
    }
    // Lone surrogates cannot be written as UTF-8.
    if (code >= 0xd800 && code <= 0xdfff) {
      const next = name.charCodeAt(i + 1);
      const paired = code <= 0xdbff && next >= 0xdc00 && next <= 0xdfff;
      if (!paired) return `it has half a surrogate pair at position ${i}`;
      i++;
    }
  }
  return undefined;
}

/** @returns the name for log and error messages: quoted, printable and truncated */
export function quoteName(name: string): string {
  const shown = name.length > 80 ? `${name.slice(0, 80)}...` : name;
  return JSON.stringify(shown);
}
