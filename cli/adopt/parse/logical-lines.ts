export interface LogicalLine {
  /** The 1-based number of the first physical line. */
  readonly line: number;
  readonly text: string;
}

/** Splits text into lines, joining each line that ends with a backslash to the next one. */
export function splitLogicalLines(text: string): LogicalLine[] {
  const lines: LogicalLine[] = [];
  let parts: string[] = [];
  let first = 1;
  for (const [i, raw] of text.split(/\r?\n/).entries()) {
    if (parts.length === 0) first = i + 1;
    const isContinued = raw.endsWith("\\");
    parts.push(isContinued ? raw.slice(0, -1) : raw);
    if (isContinued) continue;
    lines.push({ line: first, text: parts.join(" ") });
    parts = [];
  }
  if (parts.length > 0) lines.push({ line: first, text: parts.join(" ") });
  return lines;
}
