/** Times and durations in Grate's documents are in seconds, as in Ganglia, with up to three decimals. */

const SECONDS_PATTERN = /^-?\d{1,12}(?:\.\d{1,9})?$/;

/** Formats milliseconds as seconds, after rounding to a whole millisecond. */
export function formatSeconds(valueMs: number): string {
  const wholeMs = Math.round(valueMs);
  // Adding 0 converts -0 to 0.
  if (wholeMs % 1_000 === 0) return String(wholeMs / 1_000 + 0);
  return (wholeMs / 1_000).toFixed(3).replace(/0+$/, "");
}

/** Parses seconds into whole milliseconds. Returns NaN if the text is not a number of seconds. */
export function parseSeconds(text: string): number {
  return SECONDS_PATTERN.test(text) ? Math.round(Number(text) * 1_000) + 0 : Number.NaN;
}
