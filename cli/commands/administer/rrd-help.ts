/** The output of `grate rrd --help`, for all commands and for each. */
interface CommandHelp {
  /** Arguments after the name. */
  readonly usage: string;
  readonly about: string;
  /** Shell commands, without "grate rrd". */
  readonly examples: readonly string[];
}

/** The help of each command, by its name. */
export const RRD_HELP: Readonly<Record<string, CommandHelp>> = {
  create: {
    usage: "FILE [--start T] [--step S] [--no-overwrite] DS:NAME:TYPE:HEARTBEAT:MIN:MAX... RRA:CF:XFF:STEPS:ROWS...",
    about: `Creates a file. An existing one is replaced unless there is --no-overwrite. TYPE is GAUGE, COUNTER, DERIVE, ABSOLUTE,
DCOUNTER or DDERIVE; CF is AVERAGE, MIN, MAX or LAST. HEARTBEAT is in seconds; MIN and MAX may be U.`,
    examples: [
      "create load.rrd --step 15 DS:sum:GAUGE:120:U:U RRA:AVERAGE:0.5:1:5856",
      "create bytes.rrd --step 15 --start now-1d DS:sum:COUNTER:120:0:U RRA:AVERAGE:0.5:1:5856 RRA:MAX:0.5:24:732",
    ],
  },
  update: {
    usage: "FILE [--template NAME:NAME...] [--skip-past-updates] TIME|N:VALUE[:VALUE...]...",
    about: "Adds values, one for each source. U means unknown, N means now. Times must increase.",
    examples: ["update load.rrd N:0.42", "update load.rrd 1700000000:0.42 1700000015:U"],
  },
  fetch: {
    usage: "FILE CF [-r RESOLUTION] [-s START] [-e END] [-a]",
    about: "Prints the rows of one consolidation function. The default start is a day ago, the default end is now.",
    examples: ["fetch load.rrd AVERAGE -s now-1h", "fetch load.rrd AVERAGE -r 600 -s 1700000000 -e start+1d"],
  },
  info: {
    usage: "FILE",
    about: "Prints the header: sources, archives, and their current state.",
    examples: ["info load.rrd"],
  },
  dump: {
    usage: "[--no-header] FILE",
    about: "Prints the whole file as XML.",
    examples: ["dump load.rrd", "dump --no-header load.rrd"],
  },
  first: {
    usage: "FILE [--rraindex N]",
    about: "Prints the time of the oldest row of an archive, by default the first one.",
    examples: ["first load.rrd --rraindex 2"],
  },
  last: { usage: "FILE", about: "Prints the time of the last update.", examples: ["last load.rrd"] },
  lastupdate: {
    usage: "FILE",
    about: "Prints the time and the values of the last update.",
    examples: ["lastupdate load.rrd"],
  },
  tune: {
    usage: "FILE [-h NAME:SECONDS] [-i NAME:MIN] [-a NAME:MAX] [-d NAME:TYPE] [-r OLD:NEW]",
    about: "Changes the heartbeat, limits, type or name of a source.",
    examples: ["tune load.rrd -h sum:240", "tune bytes.rrd -i sum:0 -a sum:U"],
  },
  resize: {
    usage: "FILE N GROW|SHRINK ROWS",
    about: "Writes resize.rrd to the working directory: a copy of the file with more or fewer rows in archive N.",
    examples: ["resize load.rrd 0 GROW 5760"],
  },
  takeover: {
    usage: "DIR [--dry-run] [--wait SECONDS] [--rrdcached ADDRESS]",
    about: `Checks whether Grate can continue the files that gmetad wrote to DIR: no other program writes there, the files have the
expected format, and they are writable. Prints the configuration to use. --wait: how long to watch for other writers;
--rrdcached: files will be written through this daemon, which may keep running; --dry-run: records nothing in DIR.`,
    examples: [
      "takeover /var/lib/ganglia/rrds --dry-run",
      "takeover /var/lib/ganglia/rrds --rrdcached /run/rrdcached.sock",
    ],
  },
  "-": {
    usage: "",
    about: "Reads commands from standard input, one per line, and answers like rrdtool, with OK or ERROR at the end.",
    examples: ["- < commands.txt"],
  },
};

/** @param name of a command; without it, or if it is unknown, the help covers all of them */
export function rrdHelp(name?: string): string {
  const one = name !== undefined && Object.hasOwn(RRD_HELP, name) ? RRD_HELP[name] : undefined;
  if (one === undefined) return helpOfAll();
  return `Usage: grate rrd ${`${name} ${one.usage}`.trim()}\n\n${one.about}\n\nExamples:\n${examples(one)}`;
}

function helpOfAll(): string {
  const commands = Object.entries(RRD_HELP).map(([name, { usage }]) => `  ${`${name} ${usage}`.trim()}\n`);
  const some = ["create", "update", "fetch", "takeover"].map((name) => (RRD_HELP[name] as CommandHelp).examples[0]);
  return `Usage: grate rrd <command> [arguments]
       grate rrd <command> --help

Creates, updates and reads RRD files like rrdtool, without needing it. "-" reads commands from standard input.

Commands:
${commands.join("")}
Examples:
${some.map((words) => `  grate rrd ${words}\n`).join("")}`;
}

const examples = ({ examples: all }: CommandHelp) => all.map((words) => `  grate rrd ${words}\n`).join("");
