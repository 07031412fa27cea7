/**
 * Translates the texts of the pages. The code has them in English; the catalogue of another language has an entry for each text
 * and is only loaded when needed.
 */
import { signal } from "@preact/signals";
import { fillBraces, type Words } from "../../../core/model/util/braces.js";

export const LANGUAGES = { en: "English", ru: "Русский" } as const;
export type Language = keyof typeof LANGUAGES;

export const language = signal<Language>("en");
let catalogue: Readonly<Record<string, string>> = {};
/** Patterns of the collector's texts, with their translations. */
let received: readonly (readonly [pattern: RegExp, text: string])[] = [];

/** @param words for the names in braces: say("limit {limit}", { limit: 80 }) */
export function say(text: string, words: Words = {}): string {
  return fill(translationOf(text) ?? text, words);
}

function translationOf(text: string): string | undefined {
  return language.value === "en" ? undefined : catalogue[text];
}

/** "[узел|узла|узлов]" in a catalogue: the forms for one, few and many, as in Intl.PluralRules. */
const FORMS = /\[([^|]*)\|([^|]*)\|([^|]*)\]/g;

/** @param many with {count}: sayCount(40, "{count} host down", "{count} hosts down") */
export function sayCount(count: number, one: string, many: string, words: Words = {}): string {
  const shown = { count: count.toLocaleString(language.value), ...words };
  const translation = translationOf(many);
  if (translation === undefined) return fill(count === 1 ? one : many, shown);
  const rule = new Intl.PluralRules(language.value).select(count);
  return fill(translation.replace(FORMS, rule === "one" ? "$1" : rule === "few" ? "$2" : "$3"), shown);
}

/** Translates a text from the collector. @returns the text itself if the catalogue has no match */
export function sayReceived(text: string): string {
  if (language.value === "en") return text;
  for (const [pattern, known] of received) {
    const found = pattern.exec(text);
    if (found !== null) return fill(known, found.groups ?? {});
  }
  return text;
}

/** A word in braces matches any text, {count} only a number. */
function patternOf(text: string): RegExp {
  const escaped = text.replace(/[\\^$.|?*+()[\]]/g, "\\$&");
  const named = (_: string, name: string) => `(?<${name}>${name === "count" ? "[0-9.]+" : ".+?"})`;
  return new RegExp(`^${escaped.replace(/\{(\w+)\}/g, named)}$`);
}

function fill(text: string, words: Words): string {
  return fillBraces(text, words, (word) => word.toLocaleString(language.value));
}

/** Marks a text that is translated later, so that a test can find all texts. */
export function later(text: string): string {
  return text;
}

export function isLanguage(text: string | null | undefined): text is Language {
  return text !== null && text !== undefined && Object.hasOwn(LANGUAGES, text);
}

/** Loads the catalogue, then renders the page again. */
export async function speak(wanted: Language): Promise<void> {
  if (wanted === "ru") {
    const { RUSSIAN, RUSSIAN_RECEIVED } = await import("./ru.js");
    catalogue = RUSSIAN;
    received = Object.entries(RUSSIAN_RECEIVED).map(([text, known]) => [patternOf(text), known]);
  }
  language.value = wanted;
  document.documentElement.lang = wanted;
}
