/** Numbers in the sentences of the pages. */

/** Formats a number with thousands separators: "1,200". */
export function formatCount(count: number): string {
  return count.toLocaleString("en");
}

/** Formats a count with the singular or plural of its noun: "1 host", "1,200 hosts", "3 sources are". */
export function plural(count: number, one: string, many = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}
