/** Parses an integer like C's atoi: trailing characters are ignored, and the result is 0 if there are no digits. */
export function parseLeadingInteger(text: string): number {
  return Number(/^\s*([+-]?\d+)/.exec(text)?.[1] ?? 0);
}
