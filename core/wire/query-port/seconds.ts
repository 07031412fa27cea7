/** Times and durations in Grate's documents are in seconds, as in Ganglia, with up to three decimals. */

const SHAPE = /^-?\d{1,12}(?:\.\d{1,9})?$/;

/** @param valueMs milliseconds, rounded to a whole one */
export function formatSeconds(valueMs: number): string {
  const wholeMs = Math.round(valueMs);
  // Adding 0 converts -0 to 0.
  if (wholeMs % 1_000 === 0) return String(wholeMs / 1_000 + 0);
  return (wholeMs / 1_000).toFixed(3).replace(/0+$/, "");
}

/** @returns whole milliseconds; NaN if the text is not a number of seconds */
export function parseSeconds(text: string): number {
  return SHAPE.test(text) ? Math.round(Number(text) * 1_000) + 0 : Number.NaN;
}
