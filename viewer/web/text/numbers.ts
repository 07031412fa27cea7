/** Formats numbers for use in sentences. */

/** Formats a number with thousands separators: "1,200". */
export function formatCount(count: number): string {
  return count.toLocaleString("en");
}

/** Formats a count with the singular or plural form of a noun: "1 host", "1,200 hosts", "3 sources are". */
export function plural(count: number, singular: string, pluralForm = `${singular}s`): string {
  return `${formatCount(count)} ${count === 1 ? singular : pluralForm}`;
}
