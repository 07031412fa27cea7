/** Runs rrd-ts commands using rrdtool's pipe protocol. */
import { RrdPipe } from "../../commands/pipe.js";

export interface PipeResponse {
  /** All lines of the response except the last. */
  readonly output: string;
  /** "OK", or the error line. */
  readonly result: string;
}

/**
 * Returns a function that runs one command line in rrd-ts. Every archive begins at row 0.
 * @param directory the base directory for relative paths
 */
export function createPipe(directory: string, nowMs = 1_700_000_000_000): (line: string) => PipeResponse {
  const pipe = new RrdPipe({
    context: { nowMs: () => nowMs, random: () => 0 },
    directory,
    times: () => ({ userS: 0, systemS: 0, realS: 0 }),
  });
  return (line) => parseResponse(pipe.handleLine(line) ?? "");
}

/** Splits the response to a command into its output and its final status line. */
export function parseResponse(text: string): PipeResponse {
  const at = text.lastIndexOf("\n", text.length - 2) + 1;
  const last = text.slice(at).trimEnd();
  return { output: text.slice(0, at), result: last.startsWith("OK") ? "OK" : last };
}
