import type { ParsedSettings, Setting } from "../setting.js";
import { splitLogicalLines } from "./logical-lines.js";

const WORD = /"([^"]*)"|'([^']*)'|([^\s"'#]+)|#.*|(["'])/g;

/** Parses gmetad.conf. Each line consists of a name followed by values, which are quoted if they contain spaces. */
export function parseGmetadConf(text: string): ParsedSettings {
  const settings: Setting[] = [];
  const invalidLines: number[] = [];
  for (const { line, text: content } of splitLogicalLines(text)) {
    const words: string[] = [];
    let areQuotesClosed = true;
    for (const [, double, single, bare, quote] of content.matchAll(WORD)) {
      const word = double ?? single ?? bare;
      if (word !== undefined) words.push(word);
      if (quote !== undefined) areQuotesClosed = false;
    }
    const [name, ...values] = words;
    if (name === undefined && areQuotesClosed) continue;
    if (name === undefined || !areQuotesClosed || values.length === 0) invalidLines.push(line);
    else settings.push({ name: name.toLowerCase(), values, line, group: 0 });
  }
  return { settings, includes: [], invalidLines };
}
