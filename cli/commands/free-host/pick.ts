/** `grate pick`: hosts with free capacity. */
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { connect } from "node:net";
import { Option } from "commander";
import { systemClock, withDeadline } from "../../../core/base/clock.js";
import { EXIT, GrateError, messageOf } from "../../../core/base/errors.js";
import type { PickedHost } from "../../../core/wire/query-port/pick-response.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";
import type { CommandDefinition } from "../options.js";
import { note, outputOptions, printLines } from "../terminal.js";
import { askPick, asNumberUpTo, type NeedOptions, needOptions, tooFew, withBestHost } from "./pick-request.js";

/** Allows for two lost SYNs. */
export const CONNECT_LIMIT_MS = 5_000;

const FORMATS = {
  names: (hosts) => hosts.map(({ name }) => name),
  addresses: (hosts) => hosts.map(({ address }) => address),
  mpi: (hosts) => (hosts.length === 0 ? [] : [hosts.map(({ name, slots }) => `${name}:${slots}`).join(",")]),
  hostfile: (hosts) => hosts.map(({ name, slots }) => `${name} slots=${slots}`),
} satisfies Record<string, (hosts: readonly PickedHost[]) => string[]>;

export const command: CommandDefinition = {
  details: "Exits with 1 if too few hosts are suitable, and with 3 if no collector responds.",
  define: (command) =>
    needOptions(command)
      .argument("[hosts...]", "only these: names, lists or patterns; hosts in infra are offered only if named here")
      .addOption(new Option("-n, --count <number>", "how many hosts").argParser(asNumberUpTo(1_000)).default(1))
      .addOption(
        new Option("--format <format>", "what to print (default: names); mpi is for mpirun --host")
          .choices([...Object.keys(FORMATS), "json"])
          .conflicts("json"),
      )
      .option("--json", "the same as --format json")
      .option("-v, --verbose", "print a table, and what ruled out the other hosts")
      .option("--no-header", "omit the header of the table")
      .addOption(
        new Option("--connect <port>", "connect stdin and stdout to this port of the best host, for ssh's ProxyCommand")
          .argParser(asNumberUpTo(65_535))
          .conflicts(["count", "format", "json"]),
      ),
  examples: [
    "grate pick -v -n 3",
    "ssh $(grate pick --gpus 1)",
    "rsync -a data/ $(grate pick --by memory):",
    "mpirun --host $(grate pick -n 4 --cores 8 --format mpi) ./model",
    "grate pick --memory 64G --where 'cpu_temp < 70' 'lab*'",
    "ssh -o ProxyCommand='grate pick --connect %p' free",
  ],
  run: pick,
};

interface PickOptions extends NeedOptions {
  readonly count: number;
  readonly format?: keyof typeof FORMATS | "json";
  readonly json?: true;
  readonly verbose?: true;
  readonly header: boolean;
  readonly connect?: number;
}

async function pick(patterns: readonly string[], options: PickOptions): Promise<number> {
  const { count, format = options.json && "json", verbose, connect: port } = options;
  if (port !== undefined) return withBestHost(patterns, options, (host) => forward(host, port, verbose));
  const answer = await askPick(patterns, options, { count, isWhole: format === "mpi" || format === "hostfile" });
  const { hosts, summary, excluded } = answer;
  if (format === "json") printLines([printableJson({ hosts, summary, excluded })]);
  else if (format !== undefined || !verbose) printLines(FORMATS[format ?? "names"](hosts));
  if (verbose && hosts.length > 0) {
    const table = formatTable(columnsOf(hosts), hosts, outputOptions(options));
    // A format is for a program, so the table must stay out of its way.
    if (format === undefined) printLines(table);
    else note(table.join("\n"));
  }
  if (hosts.length < count) throw tooFew(answer, count);
  if (verbose) note(printable(summary));
  return EXIT.ok;
}

function columnsOf(hosts: readonly PickedHost[]): TableColumn<PickedHost>[] {
  const size = (mb: number) => (mb < 10_240 ? `${(mb / 1_024).toFixed(1)} G` : `${Math.floor(mb / 1_024)} G`);
  const hasGpus = hosts.some(({ freeGpus }) => freeGpus !== undefined);
  return [
    { title: "HOST", of: ({ name }) => name },
    { title: "LOAD", of: ({ load }) => load.toFixed(1), align: "right" },
    { title: "CORES", of: ({ cores }) => cores, align: "right" },
    { title: "FREE MEM", of: ({ freeMemoryMb: mb }) => (mb === undefined ? "-" : size(mb)), align: "right" },
    { title: "FREE GPUS", of: ({ freeGpus = "-" }) => freeGpus, align: "right", isShown: hasGpus },
  ];
}

/** @returns the exit code when the host has closed the connection; undefined if it could not be opened */
async function forward({ name, address }: PickedHost, port: number, isVerbose = false): Promise<number | undefined> {
  const inTime = <T>(work: Promise<T>) =>
    withDeadline(systemClock, work, CONNECT_LIMIT_MS, () => new Error(`timed out after ${CONNECT_LIMIT_MS / 1_000} s`));
  // The name is preferred, because monitoring often uses a network that users cannot reach.
  const isKnown = await inTime(lookup(name)).catch(() => false);
  const socket = connect({ host: isKnown ? name : address, port }).on("error", () => {});
  try {
    await inTime(once(socket, "connect"));
  } catch (error) {
    socket.destroy();
    note(`grate: cannot connect to ${name}: ${messageOf(error)}`);
    return undefined;
  }
  if (isVerbose) note(`grate: connected to ${name}`);
  process.stdin.pipe(socket.setNoDelay(true)).pipe(process.stdout, { end: false });
  await once(socket, "end").catch((error: unknown) => {
    throw new GrateError(`lost the connection to ${name}: ${messageOf(error)}`);
  });
  return EXIT.ok;
}
