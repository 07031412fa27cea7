/** Abbreviates lists of host names like schedulers do: node[01-03,12]. */

/** @returns the folded names in natural order, separated by commas; the names must already be printable */
export function foldHosts(names: Iterable<string>): string {
  return foldedParts(names).join(",");
}

/** Like foldHosts, with one entry for each group of names. */
export function foldedParts(names: Iterable<string>): string[] {
  const groups = new Map<string, { prefix: string; suffix: string; digits: string[] }>();
  const parts: string[] = [];
  for (const name of [...new Set(names)].sort(compareHosts)) {
    // Numbers with more than 15 digits are not counters; names with brackets or commas would be ambiguous.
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

/** @param digits sorted by number, then by length */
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
    // 10 follows both 09 and 9, but 010 does not follow 9.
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

/** Sorts node2 before node10; names that compare as equal still have a fixed order. */
export function compareHosts(a: string, b: string): number {
  return collator.compare(a, b) || compareText(a, b);
}

/** Compares by UTF-16 units, for an order that only has to be consistent. */
export function compareText(a = "", b = ""): number {
  return a < b ? -1 : Number(a > b);
}
