/** Escapes text for XML attributes and content. */

/** Characters that must be escaped in a document labelled ISO-8859-1. */
// biome-ignore lint/complexity/useRegexLiterals: an escaped literal is harder to read
const UNSAFE = new RegExp("[&<>\"'\\u0000-\\u001f\\u007f-\\uffff]");
const UNSAFE_GLOBAL = new RegExp(
  UNSAFE.source.replace("\\u007f-\\uffff", "\\u007f-\\ud7ff\\ue000-\\uffff") +
    "|[\\ud800-\\udbff][\\udc00-\\udfff]|[\\ud800-\\udfff]",
  "g",
);

/** The characters for XML's five predefined entities, by entity name. */
export const CHARACTER_BY_ENTITY: Readonly<Record<string, string>> = {
  amp: "&",
  lt: "<",
  gt: ">",
  quot: '"',
  apos: "'",
};
const ENTITY_BY_CHARACTER = new Map(Object.entries(CHARACTER_BY_ENTITY).map(([name, character]) => [character, name]));

/**
 * Escapes text for use in an attribute or element content. The result is ASCII, so it is valid under any declared
 * encoding. Characters that XML 1.0 forbids are removed.
 */
export function escapeXml(text: string): string {
  return UNSAFE.test(text) ? text.replace(UNSAFE_GLOBAL, escapeCharacter) : text;
}

function escapeCharacter(char: string): string {
  const name = ENTITY_BY_CHARACTER.get(char);
  if (name !== undefined) return `&${name};`;
  const code = char.codePointAt(0) as number;
  const control = code < 0x20 && code !== 0x9 && code !== 0xa && code !== 0xd;
  const surrogate = code >= 0xd800 && code <= 0xdfff;
  return control || surrogate || code === 0xfffe || code === 0xffff ? "" : `&#${code};`;
}
