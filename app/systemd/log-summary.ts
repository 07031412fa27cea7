import { printable } from "../../core/base/printable.js";
import { maskUrls } from "../../core/config/secrets.js";

const LOG_LINES_MAX = 8;
const LOG_LINE_LENGTH_MAX = 300;
const STACK_FRAME = /^\s+at |^\s*\d+: 0x/;

/**
 * Picks the last distinct errors from lines of the journal. Grate's warnings are left out, because they may contain
 * the output of commands.
 */
export function summarizeLog(lines: readonly string[]): string[] {
  const messages = lines.flatMap((line) => {
    if (!line.startsWith("{")) return line.trim() === "" || STACK_FRAME.test(line) ? [] : [line];
    return /^\{"level":"(?:error|fatal)".*"msg":"(.*)"\}$/.exec(line)?.[1]?.replaceAll('\\"', '"') ?? [];
  });
  const distinct = [...new Set(messages.toReversed())].slice(0, LOG_LINES_MAX).toReversed();
  return distinct.map((message) => printable(maskUrls(message), LOG_LINE_LENGTH_MAX));
}
