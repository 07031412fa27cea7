/** Builds SVG paths for lines and areas, with gaps where values are missing. */

export type Values = readonly (number | null)[];
/** Maps the index of a value to its horizontal position in px. */
export type XScale = (position: number) => number;
/** Maps a value to its vertical position, in px from the top. */
export type YScale = (value: number) => number;

/**
 * Builds the SVG path of a line. An isolated value becomes a zero-length line, which round line caps render as a dot.
 */
export function buildLinePath(values: Values, x: XScale, y: YScale): string {
  let path = "";
  let isDrawing = false;
  for (let i = 0; i < values.length; i++) {
    const value = values[i];
    if (typeof value !== "number") {
      isDrawing = false;
      continue;
    }
    const at = `${formatPx(x(i))} ${formatPx(y(value))}`;
    if (isDrawing) path += `L${at}`;
    else path += typeof values[i + 1] === "number" ? `M${at}` : `M${at}h0`;
    isDrawing = true;
  }
  return path;
}

/**
 * Builds the SVG path of the area below a line.
 * @param lower the lower bound for each value; the area extends to `baseline` where the bound is missing or null
 */
export function buildAreaPath(
  values: Values,
  lower: Values | undefined,
  baseline: number,
  x: XScale,
  y: YScale,
): string {
  let path = "";
  for (let start = 0; start < values.length; start++) {
    if (typeof values[start] !== "number") continue;
    let end = start;
    while (typeof values[end + 1] === "number") end++;
    const top: string[] = [];
    const bottom: string[] = [];
    for (let i = start; i <= end; i++) {
      top.push(`${formatPx(x(i))} ${formatPx(y(values[i] ?? 0))}`);
      bottom.push(`${formatPx(x(i))} ${formatPx(y(lower?.[i] ?? baseline))}`);
    }
    if (lower === undefined) bottom.splice(1, bottom.length - 2);
    path += `M${top.join("L")}L${bottom.reverse().join("L")}Z`;
    start = end;
  }
  return path;
}

/** Formats a coordinate, rounded to a tenth of a pixel, which is finer than any screen can display. */
function formatPx(value: number): string {
  return String(Math.round(value * 10) / 10);
}
