/** The load averages of this machine. This is the template for other probes; see ../probe.ts. */
import { parseNumber } from "../../../core/model/hosts/number-text.js";
import { createParseError, gmondSpec, type ProbeFactory, readProc, splitWords } from "../probe.js";

interface LoadAverages {
  readonly one: number;
  readonly five: number;
  readonly fifteen: number;
}

/**
 * Parses the load averages over one, five and fifteen minutes.
 * @param text /proc/loadavg: "0.20 0.18 0.12 1/80 11206"
 * @throws SyntaxError if it does not begin with three non-negative numbers
 */
export function parseLoadAverages(text: string): LoadAverages {
  const [one, five, fifteen] = splitWords(text).slice(0, 3).map(parseNumber);
  if (!isLoad(one) || !isLoad(five) || !isLoad(fifteen)) {
    throw createParseError("/proc/loadavg", text, 'three averages such as "0.20 0.18 0.12"');
  }
  return { one, five, fifteen };
}

function isLoad(value: number | undefined): value is number {
  return value !== undefined && value >= 0;
}

// biome-ignore format: a table is read by columns
export const LOAD_SPECS = {
  one:     gmondSpec("load_one",     2, "One Minute Load Average",     "Number of tasks that are runnable or waiting for disk I/O, averaged over one minute"),
  five:    gmondSpec("load_five",    2, "Five Minute Load Average",    "Number of tasks that are runnable or waiting for disk I/O, averaged over five minutes"),
  fifteen: gmondSpec("load_fifteen", 2, "Fifteen Minute Load Average", "Number of tasks that are runnable or waiting for disk I/O, averaged over fifteen minutes"),
};

/** Creates a probe that reports the three load averages from /proc/loadavg. */
export const createLoadProbe: ProbeFactory = (roots) => ({
  name: "load",
  async measure() {
    const load = parseLoadAverages(await readProc(roots, "loadavg"));
    return [
      { spec: LOAD_SPECS.one, value: load.one },
      { spec: LOAD_SPECS.five, value: load.five },
      { spec: LOAD_SPECS.fifteen, value: load.fifteen },
    ];
  },
});
