/** The load averages of this machine. It is the model for other probes; see ../probe.ts. */
import { parseNumber } from "../../../core/model/hosts/number-text.js";
import { cannotParse, gmondSpec, type ProbeFactory, readProc, words } from "../probe.js";

interface LoadAverages {
  readonly one: number;
  readonly five: number;
  readonly fifteen: number;
}

/**
 * @param text /proc/loadavg: "0.20 0.18 0.12 1/80 11206"
 * @throws SyntaxError if it does not begin with three numbers that are not negative
 */
export function parseLoadAverages(text: string): LoadAverages {
  const [one, five, fifteen] = words(text).slice(0, 3).map(parseNumber);
  if (!isLoad(one) || !isLoad(five) || !isLoad(fifteen)) {
    throw cannotParse("/proc/loadavg", text, 'three averages such as "0.20 0.18 0.12"');
  }
  return { one, five, fifteen };
}

function isLoad(value: number | undefined): value is number {
  return value !== undefined && value >= 0;
}

// biome-ignore format: a table is read by columns
export const LOAD_SPECS = {
  one:     gmondSpec("load_one",     2, "One Minute Load Average",     "Tasks that run, wait to run or wait for the disk, averaged over one minute"),
  five:    gmondSpec("load_five",    2, "Five Minute Load Average",    "Tasks that run, wait to run or wait for the disk, averaged over five minutes"),
  fifteen: gmondSpec("load_fifteen", 2, "Fifteen Minute Load Average", "Tasks that run, wait to run or wait for the disk, averaged over fifteen minutes"),
};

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
