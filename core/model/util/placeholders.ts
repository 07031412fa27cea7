/** Matches a {{placeholder}} in a configuration string. */
const PLACEHOLDER_PATTERN = /\{\{(.*?)\}\}/gs;

/**
 * Checks a string for unknown placeholders and unmatched braces. Returns an error message, or undefined if the string
 * is valid.
 */
export function findPlaceholderProblem(text: string, names: readonly string[]): string | undefined {
  const expected = names.map((name) => `{{${name}}}`).join(", ");
  for (const [whole, inner] of text.matchAll(PLACEHOLDER_PATTERN)) {
    if (!names.includes((inner as string).trim()))
      return `${JSON.stringify(whole)} is unknown, expected one of ${expected}`;
  }
  const rest = text.replace(PLACEHOLDER_PATTERN, "");
  return rest.includes("{{") || rest.includes("}}")
    ? `braces do not match in ${JSON.stringify(text)}, expected one of ${expected}`
    : undefined;
}

/**
 * Replaces each placeholder with the result of `fill`.
 * @param text must be valid according to findPlaceholderProblem
 */
export function fillPlaceholders(text: string, fill: (name: string) => string): string {
  return text.replace(PLACEHOLDER_PATTERN, (_whole, inner: string) => fill(inner.trim()));
}
