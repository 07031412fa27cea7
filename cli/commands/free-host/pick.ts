/** `grate pick`: finds hosts with free capacity. */
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { connect } from "node:net";
import { Option } from "commander";
import { systemClock, withDeadline } from "../../../core/base/clock.js";
import { EXIT, GrateError, getErrorMessage } from "../../../core/base/errors.js";
import type { PickedHost } from "../../../core/wire/query-port/pick-response.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";
import type { CommandDefinition } from "../options.js";
import { getOutputOptions, printData, printLines, printNote } from "../terminal.js";
import {
  addRequirementOptions,
  createIntegerParser,
  createShortageError,
  type RequirementOptions,
  requestHosts,
  withBestHost,
} from "./pick-request.js";

/** Connection timeout, long enough to allow for two lost SYN packets. */
export const CONNECT_TIMEOUT_MS = 5_000;

const FORMATS = {
  names: (hosts) => hosts.map(({ name }) => name),
  addresses: (hosts) => hosts.map(({ address }) => address),
  mpi: (hosts) => (hosts.length === 0 ? [] : [hosts.map(({ name, slots }) => `${name}:${slots}`).join(",")]),
  hostfile: (hosts) => hosts.map(({ name, slots }) => `${name} slots=${slots}`),
} satisfies Record<string, (hosts: readonly PickedHost[]) => string[]>;

export const command: CommandDefinition = {
  details: "Exits with 1 if too few hosts are suitable, and with 3 if no collector responds.",
  define: (command) =>
    addRequirementOptions(command)
      .argument(
        "[hosts...]",
        "candidate hosts (names, lists or patterns); infra hosts are considered only if named here",
      )
      .addOption(
        new Option("-n, --count <number>", "number of hosts to pick").argParser(createIntegerParser(1_000)).default(1),
      )
      .addOption(
        new Option("--format <format>", "output format (default: names); mpi is for mpirun --host")
          .choices([...Object.keys(FORMATS), "json"])
          .conflicts("json"),
      )
      .option("--json", "same as --format json")
      .option("-v, --verbose", "print a table and explain why other hosts were excluded")
      .option("--no-header", "omit the table header")
      .addOption(
        new Option("--connect <port>", "connect stdin and stdout to this port of the best host, for ssh's ProxyCommand")
          .argParser(createIntegerParser(65_535))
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

interface PickOptions extends RequirementOptions {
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
  const response = await requestHosts(patterns, options, { count, isWhole: format === "mpi" || format === "hostfile" });
  const { hosts, summary, excluded } = response;
  if (format === "json") printLines([printableJson({ hosts, summary, excluded })]);
  else if (format !== undefined || !verbose) printData(FORMATS[format ?? "names"](hosts));
  if (verbose && hosts.length > 0) {
    const table = formatTable(createColumns(hosts), hosts, getOutputOptions(options));
    // With --format, stdout is meant for other programs, so the table goes to stderr.
    if (format === undefined) printLines(table, options);
    else for (const line of table) printNote(line);
  }
  if (hosts.length < count) throw createShortageError(response, count);
  if (verbose) printNote(printable(summary));
  return EXIT.ok;
}

function createColumns(hosts: readonly PickedHost[]): TableColumn<PickedHost>[] {
  const formatSize = (mb: number) => (mb < 10_240 ? `${(mb / 1_024).toFixed(1)} G` : `${Math.floor(mb / 1_024)} G`);
  const hasGpus = hosts.some(({ freeGpus }) => freeGpus !== undefined);
  return [
    { title: "HOST", of: ({ name }) => name },
    { title: "LOAD", of: ({ load }) => load.toFixed(1), align: "right" },
    { title: "CORES", of: ({ cores }) => cores, align: "right" },
    { title: "FREE MEM", of: ({ freeMemoryMb: mb }) => (mb === undefined ? "-" : formatSize(mb)), align: "right" },
    { title: "FREE GPUS", of: ({ freeGpus = "-" }) => freeGpus, align: "right", isShown: hasGpus },
  ];
}

/**
 * Connects stdin and stdout to a port on the host. Returns the exit code once the host closes the connection, or
 * undefined if the connection could not be opened.
 */
async function forward({ name, address }: PickedHost, port: number, isVerbose = false): Promise<number | undefined> {
  const withTimeout = <T>(promise: Promise<T>) =>
    withDeadline(
      systemClock,
      promise,
      CONNECT_TIMEOUT_MS,
      () => new Error(`timed out after ${CONNECT_TIMEOUT_MS / 1_000} s`),
    );
  // Prefer the host name to the address, because monitoring often uses a network that users cannot reach.
  const isResolvable = await withTimeout(lookup(name)).catch(() => false);
  const socket = connect({ host: isResolvable ? name : address, port }).on("error", () => {});
  try {
    await withTimeout(once(socket, "connect"));
  } catch (error) {
    socket.destroy();
    printNote(`grate: cannot connect to ${name}: ${getErrorMessage(error)}`);
    return undefined;
  }
  if (isVerbose) printNote(`grate: connected to ${name}`);
  process.stdin.pipe(socket.setNoDelay(true)).pipe(process.stdout, { end: false });
  await once(socket, "end").catch((error: unknown) => {
    throw new GrateError(`lost the connection to ${name}: ${getErrorMessage(error)}`);
  });
  return EXIT.ok;
}
