/** Texts with variables in braces: "{count} hosts are down". */

export type Words = Readonly<Record<string, string | number>>;

/** Fills in the variables of a text. Unknown names in braces are kept. */
export function fillBraces(text: string, words: Words, formatNumber: (value: number) => string = String): string {
  // The replacement is a function, because "$&" in a name from the network would have a special meaning in a string.
  return text.replace(/\{(\w+)\}/g, (whole, name: string) => {
    const word = Object.hasOwn(words, name) ? words[name] : undefined;
    return typeof word === "number" ? formatNumber(word) : (word ?? whole);
  });
}
