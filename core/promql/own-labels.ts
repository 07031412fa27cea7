/** The labels that a series has in addition to those of its host; see core/model/hosts/column-name.ts. */
import type { LabelPair } from "../model/hosts/column-name.js";
import type { Matcher } from "./ast.js";
import { matches } from "./parse/matcher.js";

/** Returns false if the series' own labels rule out a match. Host labels are not checked. */
export function mayMatch(ownLabels: readonly LabelPair[], matchers: readonly Matcher[]): boolean {
  return ownLabels.every(([name, value]) =>
    matchers.every((matcher) => matcher.label !== name || matches(matcher, value)),
  );
}
