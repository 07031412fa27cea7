/** Pure functions that format updates as lines for rrdcached. */
import { formatReading, type RrdDefinition } from "rrd-ts";

/** Maximum line length. The daemon's journal stores only the first 4,095 bytes of a line. */
const LINE_BYTES_MAX = 4_000;

/**
 * Formats a file's updates as UPDATE commands, each ending in a newline and short enough for the daemon's journal.
 * @param rows values in row-major order, one for each data source
 */
export function formatUpdateLines(
  path: string,
  { dataSources }: RrdDefinition,
  timesS: ArrayLike<number>,
  rows: ArrayLike<number>,
): string[] {
  const prefix = `UPDATE ${escapePath(path)}`;
  const prefixBytes = Buffer.byteLength(prefix);
  const lines: string[] = [];
  let line = prefix;
  let bytes = prefixBytes;
  for (let i = 0; i < timesS.length; i++) {
    const values = dataSources.map(({ type }, ds) => formatReading(rows[i * dataSources.length + ds] as number, type));
    const update = ` ${timesS[i]}:${values.join(":")}`;
    // An update contains only ASCII characters, which take one byte each.
    if (bytes + update.length > LINE_BYTES_MAX && bytes > prefixBytes) {
      lines.push(`${line}\n`);
      line = prefix;
      bytes = prefixBytes;
    }
    line += update;
    bytes += update.length;
  }
  if (bytes > prefixBytes) lines.push(`${line}\n`);
  return lines;
}

/**
 * Escapes a path for use in a command, where spaces separate fields. Newlines need no escaping, because findNameProblem
 * rejects them.
 */
export function escapePath(path: string): string {
  return path.replaceAll(/[\\ ]/g, "\\$&");
}
