/** Checks and fills {{placeholders}} in texts of the configuration. */
const BRACES = /\{\{(.*?)\}\}/gs;

/** @returns a message if the text is invalid, otherwise undefined */
export function placeholderFault(text: string, names: readonly string[]): string | undefined {
  const known = names.map((name) => `{{${name}}}`).join(", ");
  for (const [whole, inner] of text.matchAll(BRACES)) {
    if (!names.includes((inner as string).trim()))
      return `${JSON.stringify(whole)} is unknown, expected one of ${known}`;
  }
  const rest = text.replace(BRACES, "");
  return rest.includes("{{") || rest.includes("}}")
    ? `braces do not match in ${JSON.stringify(text)}, expected one of ${known}`
    : undefined;
}

/** @param text valid according to placeholderFault */
export function fillPlaceholders(text: string, fill: (name: string) => string): string {
  return text.replace(BRACES, (_whole, inner: string) => fill(inner.trim()));
}
