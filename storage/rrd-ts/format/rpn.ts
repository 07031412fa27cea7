/** A formula is a sequence of nodes, each consisting of an operation, a padding byte and a 16-bit operand. */

const NODE_BYTES = 4;
const OP_NUMBER = 0;
const OP_VARIABLE = 1;
const OP_END = 32;
const OP_PREV_OTHER = 36;

/** Operation names, indexed by opcode. */
// biome-ignore format: a table of numbers is read in rows
const OPERATIONS: readonly string[] = [
  "", "", "INF", "PREV", "NEGINF", "UNKN", "NOW", "TIME", "+", "%", "-", "*", "/", "SIN", "DUP", "EXC", "POP", "COS",
  "LOG", "EXP", "LT", "LE", "GT", "GE", "EQ", "IF", "MIN", "MAX", "LIMIT", "FLOOR", "CEIL", "UN", "", "LTIME", "NE",
  "ISINF", "", "COUNT", "ATAN", "SQRT", "SORT", "REV", "TREND", "TRENDNAN", "ATAN2", "RAD2DEG", "DEG2RAD", "PREDICT",
  "PREDICTSIGMA", "AVG", "ABS", "ADDNAN", "MINNAN", "MAXNAN", "MEDIAN", "PREDICTPERC", "DEPTH", "COPY", "ROLL", "INDEX",
  "STEPWIDTH", "NEWDAY", "NEWWEEK", "NEWMONTH", "NEWYEAR", "SMIN", "SMAX", "STDEV", "PERCENT", "POW",
];

/**
 * Converts the formula of a computed data source to a string.
 * @param names the data source names, in file order
 */
export function formatFormula(bytes: Uint8Array, names: readonly string[]): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const tokens: string[] = [];
  for (let offset = 0; offset + NODE_BYTES <= bytes.length; offset += NODE_BYTES) {
    const operation = view.getUint8(offset);
    const operand = view.getInt16(offset + 2, true);
    if (operation === OP_END) break;
    if (operation === OP_NUMBER) tokens.push(String(operand));
    else if (operation === OP_VARIABLE) tokens.push(names[operand] ?? "?");
    else if (operation === OP_PREV_OTHER) tokens.push(`PREV(${names[operand] ?? "?"})`);
    else tokens.push(OPERATIONS[operation] ?? "?");
  }
  return tokens.join(",");
}
