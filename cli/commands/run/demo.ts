/** `grate demo`: runs an emulated cluster with a day of history. */
import { InvalidArgumentError, Option } from "commander";
import { Demo } from "../../../app/demo/demo.js";
import { reservePorts } from "../../../app/demo/demo-ports.js";
import { runService } from "../../../app/process/service.js";
import { systemClock } from "../../../core/base/clock.js";
import { createLogger } from "../../../core/base/log.js";
import type { LogLevel } from "../../../core/base/log-levels.js";
import { type Address, formatAddress } from "../../../core/net/address.js";
import { createLinks } from "../administer/sign-in.js";
import { type CommandDefinition, createListenOption, createLogLevelOption } from "../options.js";
import { ProgressLine } from "./progress-line.js";
import { PUBLIC_DIR } from "./viewer.js";

export const command: CommandDefinition = {
  details: "The cluster has a day of history. The demo does not monitor this machine or leave files behind.",
  define: (command) =>
    command
      .addOption(new Option("--hosts <count>", "number of hosts, 8 to 2000").argParser(parseHostCount).default(200))
      .option("--short-jobs", "make small jobs last only minutes (about ten jobs per host per day)", false)
      .addOption(
        createListenOption("address of the web pages (default: 127.0.0.1:8660, or another port if it is in use)"),
      )
      .addOption(createLogLevelOption("warn")),
  examples: ["grate demo", "grate demo --hosts 40 --listen 127.0.0.1:8080", "grate demo --hosts 1000 --short-jobs"],
  run: runDemo,
};

export interface DemoCommandOptions {
  readonly hosts: number;
  readonly shortJobs: boolean;
  readonly listen?: Address;
  readonly logLevel: LogLevel;
}

/** The demo users. mbauer owns jobs in the emulated cluster. */
const DEMO_USERS = [
  ["admin", "root"],
  ["operator", "support"],
  ["user", "mbauer"],
] as const;

/** Runs the demo until it is stopped, printing its address and sign-in links. Returns the exit code. */
export async function runDemo({ hosts, shortJobs, listen, logLevel }: DemoCommandOptions): Promise<number> {
  const logger = createLogger("demo", logLevel);
  const progress = new ProgressLine(process.stderr);
  const print = (line: string) => progress.print(line);
  const service = new Demo({
    hosts,
    hasShortJobs: shortJobs,
    publicDir: PUBLIC_DIR,
    logger,
    print,
    onProgress: (fraction) => progress.show(`${Math.floor(100 * fraction)} % of the day simulated`),
  });
  process.once("exit", () => service.remove());
  const shutdown = new AbortController();
  // SIGHUP means that the terminal was closed.
  process.once("SIGHUP", () => shutdown.abort());
  const exitCode = runService(service, { clock: systemClock, logger, process, ended: shutdown.signal });

  let failure: unknown;
  try {
    const reserved = await reservePorts(listen, (port, fallback) =>
      print(`Port ${port} is in use, using ${formatAddress(fallback)} instead.`),
    );
    print(`Simulating a day in an emulated cluster of ${hosts} hosts. Its administrators are notified of:`);
    await service.start(reserved);
    progress.show("");
    if (service.isRunning) {
      print(`\nFull notifications:  ${service.notificationsFile}`);
      print(`In a terminal:       grate alerts -c ${service.configurationFile} --state ${service.directory}`);
      const { ports } = reserved;
      const target = { state: service.directory, control: ports.control, header: true };
      for (const [role, name] of DEMO_USERS) {
        const { links } = await createLinks("demo", target, { name, role });
        if (links[0] !== undefined) print(`Sign in as ${`${role}:`.padEnd(10)}${links[0]}`);
      }
      print("Ctrl-C stops the demo and deletes its files.\n");
      process.stdout.write(`http://${formatAddress(ports.pages)}/\n`);
    }
  } catch (error) {
    failure = error;
    shutdown.abort();
  }
  const code = await exitCode;
  if (failure !== undefined) throw failure;
  return code;
}

function parseHostCount(text: string): number {
  const count = /^\d{1,4}$/.test(text) ? Number(text) : 0;
  if (count < 8 || count > 2_000) throw new InvalidArgumentError("Expected a number from 8 to 2000.");
  return count;
}
