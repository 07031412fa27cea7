import type { ParsedSettings, Setting } from "../setting.js";
import { splitLogicalLines } from "./logical-lines.js";

const PAIR = /\b([A-Za-z]\w*)\s*=\s*(?:"([^"]*)"|(\S+))/g;
const INCLUDE = /^\s*include\s+(\S+)\s*$/i;

/**
 * Parses slurm.conf, which consists of Name=value pairs. Pairs that describe the same node or partition share a line.
 */
export function parseSlurmConf(text: string): ParsedSettings {
  const settings: Setting[] = [];
  const includes: string[] = [];
  const invalidLines: number[] = [];
  for (const { line, text: raw } of splitLogicalLines(text)) {
    const content = raw.replace(/#.*/, "");
    const included = INCLUDE.exec(content)?.[1];
    if (included !== undefined) {
      includes.push(included);
      continue;
    }
    const pairs = [...content.matchAll(PAIR)];
    if (pairs.length === 0 && content.trim() !== "") invalidLines.push(line);
    for (const [, name = "", quoted, bare = ""] of pairs) {
      settings.push({ name: name.toLowerCase(), values: [quoted ?? bare], line, group: line });
    }
  }
  return { settings, includes, invalidLines };
}
