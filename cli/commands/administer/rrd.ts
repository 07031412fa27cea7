/**
 * `grate rrd`: a command-line interface to the RRD engine. It is compatible with rrdtool's arguments, output and pipe
 * mode, so that existing scripts can use it.
 */
import { once } from "node:events";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { COMMANDS, type CommandContext, LINE_LENGTH_MAX, RrdError, RrdPipe } from "rrd-ts";
import { type Clock, systemClock } from "../../../core/base/clock.js";
import { EXIT, getErrorMessage } from "../../../core/base/errors.js";
import { DAEMON_ADDRESS_EXPECTED, parseDaemonAddress } from "../../../storage/gmetad/archive/daemon/daemon-address.js";
import { takeOver } from "../../../storage/gmetad/takeover/takeover.js";
import type { CommandDefinition } from "../options.js";
import { formatRrdHelp } from "./rrd-help.js";

export const command: CommandDefinition = {
  define: (command) =>
    command
      .argument("[words...]", "an rrdtool command with its arguments, or - to read commands from stdin")
      // All options, including -h, are passed through to the rrdtool command.
      .helpOption(false)
      .allowUnknownOption(),
  run: runRrd,
};

/**
 * Runs an rrdtool command, pipe mode or a takeover, and returns the exit code.
 * @param args the command line after "rrd"
 */
export async function runRrd(args: readonly string[]): Promise<number> {
  const [name, ...rest] = args;
  if (name === undefined) {
    process.stderr.write(formatRrdHelp());
    return EXIT.usage;
  }
  if (name === "--help" || name === "-h" || name === "help") {
    process.stdout.write(formatRrdHelp(rest[0]));
    return EXIT.ok;
  }
  if (rest.includes("--help") && (COMMANDS.has(name) || name === "takeover" || name === "-")) {
    process.stdout.write(formatRrdHelp(name));
    return EXIT.ok;
  }
  if (name === "-") return runPipe(systemClock);
  if (name === "takeover") return runTakeover(rest);
  const command = COMMANDS.get(name);
  if (command === undefined) {
    process.stderr.write(
      `grate: unknown command 'rrd ${name}', expected one of ${[...COMMANDS.keys(), "takeover"].join(", ")}\n`,
    );
    return EXIT.usage;
  }
  try {
    process.stdout.write(command(rest, { ...createContext(systemClock), resolvePath: (path) => resolve(path) }));
    return EXIT.ok;
  } catch (error) {
    if (!(error instanceof RrdError)) throw error;
    process.stdout.write(error.output);
    process.stderr.write(`ERROR: ${error.message}\n`);
    return EXIT.runtime;
  }
}

async function runTakeover(args: readonly string[]): Promise<number> {
  let directory: string | undefined;
  let waitMs: number | undefined;
  let isDryRun: boolean;
  let rrdcached: string | undefined;
  try {
    const options = {
      "dry-run": { type: "boolean", default: false },
      wait: { type: "string" },
      rrdcached: { type: "string" },
    } as const;
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
    [directory] = positionals;
    isDryRun = values["dry-run"];
    if (directory === undefined || positionals.length !== 1) throw new Error("exactly one directory is required");
    if (values.wait !== undefined) {
      if (!/^\d{1,4}$/.test(values.wait))
        throw new Error(`invalid --wait '${values.wait}', expected a number of seconds up to 9999`);
      waitMs = Number(values.wait) * 1_000;
    }
    rrdcached = values.rrdcached;
    if (rrdcached !== undefined && parseDaemonAddress(rrdcached) === undefined) {
      throw new Error(`--rrdcached '${rrdcached}', ${DAEMON_ADDRESS_EXPECTED}`);
    }
  } catch (error) {
    process.stderr.write(`grate: rrd takeover: ${getErrorMessage(error)}\n`);
    return EXIT.usage;
  }
  try {
    process.stdout.write(await takeOver({ directory, isDryRun, waitMs, rrdcached, clock: systemClock }));
    return EXIT.ok;
  } catch (error) {
    if (!(error instanceof RrdError)) throw error;
    process.stderr.write(`grate: ${error.message}\n`);
    return EXIT.runtime;
  }
}

function createContext(clock: Clock): Omit<CommandContext, "resolvePath"> {
  return { nowMs: () => clock.nowMs(), random: (upperBound) => Math.floor(Math.random() * upperBound) };
}

async function runPipe(clock: Clock): Promise<number> {
  const startMs = clock.monotonicMs();
  const pipe = new RrdPipe({
    context: createContext(clock),
    directory: process.cwd(),
    times: () => {
      const { user, system } = process.cpuUsage();
      return { userS: user / 1e6, systemS: system / 1e6, realS: (clock.monotonicMs() - startMs) / 1_000 };
    },
  });
  let pending = "";
  for await (const text of process.stdin.setEncoding("utf8")) {
    const lines = (pending + text).split("\n");
    // Truncate overlong lines. Keeping one character beyond the limit is enough for them to be rejected.
    pending = (lines.pop() as string).slice(0, LINE_LENGTH_MAX + 1);
    for (const line of lines) if (!(await handleLine(pipe, line))) return EXIT.ok;
  }
  if (pending !== "") await handleLine(pipe, pending);
  return EXIT.ok;
}

/** Executes one line of pipe-mode input and prints the response. Returns false if the pipe must be closed. */
async function handleLine(pipe: RrdPipe, line: string): Promise<boolean> {
  const text = pipe.handleLine(line);
  if (text === undefined) return false;
  if (!process.stdout.write(text)) await once(process.stdout, "drain");
  return true;
}
