/** Labels of a series in addition to those of its host: see core/model/hosts/column-name.ts. */
import type { LabelPair } from "../model/hosts/column-name.js";
import type { Matcher } from "./ast.js";
import { matches } from "./parse/matcher.js";

/** @returns false if the series' own labels contradict the matchers; labels of its host are not checked */
export function mayMatch(own: readonly LabelPair[], matchers: readonly Matcher[]): boolean {
  return own.every(([name, value]) => matchers.every((matcher) => matcher.label !== name || matches(matcher, value)));
}
