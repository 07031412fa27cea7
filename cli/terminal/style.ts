/** Terminal colors. Color is used only for emphasis, so no information is lost without it. */

export type Tone = "good" | "bad" | "warning" | "quiet" | "plain";

const ANSI_CODES: Readonly<Record<Tone, string>> = Object.freeze({
  good: "32",
  bad: "1;31",
  warning: "33",
  quiet: "2",
  plain: "",
});

/**
 * Checks whether to use color. Color is enabled on a terminal unless NO_COLOR is set or TERM is "dumb".
 * @param isTerminal whether stdout is a terminal
 */
export function shouldUseColor(env: NodeJS.ProcessEnv, isTerminal: boolean): boolean {
  // According to no-color.org, any non-empty value disables color.
  return isTerminal && !env["NO_COLOR"] && env["TERM"] !== "dumb";
}

/** Wraps text in the ANSI codes for a tone, if `color` is true. */
export function colorize(text: string, tone: Tone, color: boolean): string {
  return color && tone !== "plain" && text !== "" ? `\u001b[${ANSI_CODES[tone]}m${text}\u001b[0m` : text;
}
