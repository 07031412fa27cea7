/** A syntax-independent representation of settings in Ganglia and Slurm configuration files. */

export interface Setting {
  /** The lowercase name, prefixed with the names of the enclosing sections, such as tcp_accept_channel.port. */
  readonly name: string;
  readonly values: readonly string[];
  /** Line number, starting at 1. */
  readonly line: number;
  /** An ID shared by settings in the same section, or on the same line in slurm.conf; 0 for ungrouped settings. */
  readonly group: number;
}

export interface ParsedSettings {
  readonly settings: readonly Setting[];
  /** Include paths as written, which may be glob patterns or relative paths. */
  readonly includes: readonly string[];
  /** The 1-based numbers of the lines that could not be parsed. */
  readonly invalidLines: readonly number[];
}

/** A parser for one syntax. It is pure and never throws: lines that it cannot parse are returned in `invalidLines`. */
export type ParseSettings = (text: string) => ParsedSettings;

export interface LocatedSetting extends Setting {
  readonly file: string;
}

/** A line in the source files that was ignored when generating the new configuration. */
export interface SkippedLine {
  readonly file: string;
  /** Line number, or 0 for the whole file. */
  readonly line: number;
  /** Explanation for the user. */
  readonly why: string;
}

/** Returns the first value of the named setting. If the setting occurs more than once, the last occurrence wins. */
export function findSetting(settings: readonly Setting[], name: string): string | undefined {
  return settings.findLast((setting) => setting.name === name)?.values[0];
}

/** Formats a location as FILE or FILE:LINE. */
export function formatLocation({ file, line }: { readonly file: string; readonly line: number }): string {
  return line === 0 ? file : `${file}:${line}`;
}
