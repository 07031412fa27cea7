/** Abbreviates lists of host names the way schedulers do: node[01-03,12]. */

/** Folds host names into a comma-separated list in natural order. The names must already be printable. */
export function foldHosts(names: Iterable<string>): string {
  return foldHostGroups(names).join(",");
}

/** Like foldHosts, but returns one entry for each group of names. */
export function foldHostGroups(names: Iterable<string>): string[] {
  const groups = new Map<string, { prefix: string; suffix: string; digits: string[] }>();
  const parts: string[] = [];
  for (const name of [...new Set(names)].sort(compareHosts)) {
    // Numbers with more than 15 digits are not sequence numbers, and names with brackets or commas would be ambiguous.
    const match = /^([^[\],]*?)(\d{1,15})([^\d[\],]*)$/.exec(name);
    if (match === null) {
      parts.push(name);
      continue;
    }
    const [, prefix = "", digits = "", suffix = ""] = match;
    const key = `${prefix}\0${suffix}`;
    const group = groups.get(key) ?? { prefix, suffix, digits: [] };
    if (group.digits.length === 0) groups.set(key, group);
    group.digits.push(digits);
  }
  for (const { prefix, suffix, digits } of groups.values()) parts.push(...foldGroup(prefix, suffix, digits));
  return parts.sort(compareHosts);
}

/**
 * Folds names that differ only in their number.
 * @param digits sorted by number, then by length
 */
function foldGroup(prefix: string, suffix: string, digits: readonly string[]): string[] {
  const [single] = digits;
  if (digits.length === 1 && single !== undefined) return [`${prefix}${single}${suffix}`];
  const ranges: string[] = [];
  let first = "";
  let last = "";
  const flush = () => {
    if (first !== "") ranges.push(first === last ? first : `${first}-${last}`);
  };
  for (const text of digits) {
    // Compare with the same zero-padding: 10 is the successor of both 09 and 9, but 010 is not the successor of 9.
    const follows = last !== "" && text === String(Number(last) + 1).padStart(last.length, "0");
    if (!follows) {
      flush();
      first = text;
    }
    last = text;
  }
  flush();
  return [`${prefix}[${ranges.join(",")}]${suffix}`];
}

const collator = new Intl.Collator("en", { numeric: true });

/** Compares host names in natural order, so that node2 sorts before node10. Ties are broken deterministically. */
export function compareHosts(a: string, b: string): number {
  return collator.compare(a, b) || compareText(a, b);
}

/** Compares strings by UTF-16 code units. Use it when any consistent order will do. */
export function compareText(a = "", b = ""): number {
  return a < b ? -1 : Number(a > b);
}
