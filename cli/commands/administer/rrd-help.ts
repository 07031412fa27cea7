/** Help text for one `grate rrd` command, used in both the overview and the command's own help. */
interface CommandHelp {
  /** The arguments that follow the command name. */
  readonly usage: string;
  readonly about: string;
  /** Example command lines, without the "grate rrd" prefix. */
  readonly examples: readonly string[];
}

/** Help text for each command, keyed by command name. */
export const RRD_HELP: Readonly<Record<string, CommandHelp>> = {
  create: {
    usage: "FILE [--start T] [--step S] [--no-overwrite] DS:NAME:TYPE:HEARTBEAT:MIN:MAX... RRA:CF:XFF:STEPS:ROWS...",
    about: `Creates a file. An existing file is replaced unless --no-overwrite is given. TYPE is GAUGE, COUNTER, DERIVE, ABSOLUTE,
DCOUNTER or DDERIVE; CF is AVERAGE, MIN, MAX or LAST. HEARTBEAT is in seconds; MIN and MAX may be U.`,
    examples: [
      "create load.rrd --step 15 DS:sum:GAUGE:120:U:U RRA:AVERAGE:0.5:1:5856",
      "create bytes.rrd --step 15 --start now-1d DS:sum:COUNTER:120:0:U RRA:AVERAGE:0.5:1:5856 RRA:MAX:0.5:24:732",
    ],
  },
  update: {
    usage: "FILE [--template NAME:NAME...] [--skip-past-updates] TIME|N:VALUE[:VALUE...]...",
    about: "Adds values, one per data source. U means unknown, N means now. Times must increase.",
    examples: ["update load.rrd N:0.42", "update load.rrd 1700000000:0.42 1700000015:U"],
  },
  fetch: {
    usage: "FILE CF [-r RESOLUTION] [-s START] [-e END] [-a]",
    about: "Prints the rows for the given consolidation function. The default range is the last 24 hours.",
    examples: ["fetch load.rrd AVERAGE -s now-1h", "fetch load.rrd AVERAGE -r 600 -s 1700000000 -e start+1d"],
  },
  info: {
    usage: "FILE",
    about: "Prints the header: data sources, archives and their current state.",
    examples: ["info load.rrd"],
  },
  dump: {
    usage: "[--no-header] FILE",
    about: "Prints the whole file as XML.",
    examples: ["dump load.rrd", "dump --no-header load.rrd"],
  },
  first: {
    usage: "FILE [--rraindex N]",
    about: "Prints the time of the oldest row of an archive (default: the first archive).",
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
    about: "Changes the heartbeat, limits, type or name of a data source.",
    examples: ["tune load.rrd -h sum:240", "tune bytes.rrd -i sum:0 -a sum:U"],
  },
  resize: {
    usage: "FILE N GROW|SHRINK ROWS",
    about: "Writes resize.rrd to the working directory: a copy of the file with more or fewer rows in archive N.",
    examples: ["resize load.rrd 0 GROW 5760"],
  },
  takeover: {
    usage: "DIR [--dry-run] [--wait SECONDS] [--rrdcached ADDRESS]",
    about: `Checks whether Grate can take over the files that gmetad wrote to DIR: no other program writes there, the files have the
expected format, and they are writable. Prints the configuration to use. --wait: how long to watch for other writers;
--rrdcached: files will be written through this daemon, which may keep running; --dry-run: records nothing in DIR.`,
    examples: [
      "takeover /var/lib/ganglia/rrds --dry-run",
      "takeover /var/lib/ganglia/rrds --rrdcached /run/rrdcached.sock",
    ],
  },
  "-": {
    usage: "",
    about:
      "Reads commands from standard input, one per line, and ends each response with OK or ERROR, as rrdtool does.",
    examples: ["- < commands.txt"],
  },
};

/** Returns the help for one command, or the overview if the name is missing or unknown. */
export function formatRrdHelp(name?: string): string {
  const help = name !== undefined && Object.hasOwn(RRD_HELP, name) ? RRD_HELP[name] : undefined;
  if (help === undefined) return formatOverview();
  return `Usage: grate rrd ${`${name} ${help.usage}`.trim()}\n\n${help.about}\n\nExamples:\n${formatExamples(help)}`;
}

function formatOverview(): string {
  const commands = Object.entries(RRD_HELP).map(([name, { usage }]) => `  ${`${name} ${usage}`.trim()}\n`);
  const samples = ["create", "update", "fetch", "takeover"].map((name) => (RRD_HELP[name] as CommandHelp).examples[0]);
  return `Usage: grate rrd <command> [arguments]
       grate rrd <command> --help

Creates, updates and reads RRD files like rrdtool, but does not require rrdtool. "-" reads commands from standard input.

Commands:
${commands.join("")}
Examples:
${samples.map((args) => `  grate rrd ${args}\n`).join("")}`;
}

const formatExamples = ({ examples }: CommandHelp) => examples.map((args) => `  grate rrd ${args}\n`).join("");
