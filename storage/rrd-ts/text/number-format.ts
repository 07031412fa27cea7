/** Formats numbers like rrdtool. */

/** Formats a number like C's %0.10e: eleven digits, rounded half to even, and an exponent of at least two digits. */
export function formatExponential(value: number): string {
  let text = value.toExponential(10);
  // JavaScript rounds ties up, whereas C rounds them to even. 60 digits are enough to detect an exact tie.
  if (/5e/.test(value.toExponential(11))) {
    const [digits = "", exponent = ""] = value.toExponential(60).split("e");
    const truncated = digits.slice(0, digits.indexOf(".") + 11);
    if (/^50*$/.test(digits.slice(truncated.length)) && Number(truncated.at(-1)) % 2 === 0)
      text = `${truncated}e${exponent}`;
  }
  return text.replace(/e([+-])(\d)$/, "e$10$2");
}

/**
 * Formats any double in exponential notation, including infinities and -0.
 * @param nan the string for an unknown value: "NaN" in info and dump, "-nan" in fetch
 */
export function formatDouble(value: number, nan: string): string {
  if (Number.isNaN(value)) return nan;
  if (!Number.isFinite(value)) return value < 0 ? "-inf" : "inf";
  // -0 loses its sign in toExponential.
  return Object.is(value, -0) ? `-${formatExponential(0)}` : formatExponential(value);
}

/** The smallest power of ten that a dump can contain. */
const DUMP_EXPONENT_MIN = 1e-308;

/** Formats a number for a dump. Unlike formatDouble, it never prints a negative zero or an exponent below -308. */
export function formatForDump(value: number): string {
  if (value === 0) return formatExponential(0);
  if (!(Math.abs(value) < DUMP_EXPONENT_MIN)) return formatDouble(value, "NaN");
  return `${value < 0 ? "-" : ""}${(Math.abs(value) / DUMP_EXPONENT_MIN).toFixed(10)}e-308`;
}
