/** `grate start`: runs collector and viewer as child processes. */
import { spawn } from "node:child_process";
import { plainPage } from "../../../app/collector/pages.js";
import { ALLOCATOR_ENVIRONMENT } from "../../../app/process/allocator.js";
import { isGmondAt, LOCAL_GMOND, writeEmbeddedConfiguration } from "../../../app/process/embedded.js";
import { runService } from "../../../app/process/service.js";
import { Supervisor } from "../../../app/process/supervisor.js";
import { sleep, systemClock } from "../../../core/base/clock.js";
import { createLogger } from "../../../core/base/log.js";
import { claimStateDir, stateDirPath } from "../../../core/base/state-dir.js";
import { isLoopback } from "../../../core/net/access-list.js";
import { type Address, formatAddress } from "../../../core/net/address.js";
import { QueryClient } from "../../../viewer/client/query-client.js";
import {
  type CommandDefinition,
  configOption,
  levelOption,
  listenOption,
  type ServiceOptions,
  stateOption,
} from "../options.js";

export const command: CommandDefinition = {
  details: "Without a configuration, it monitors this machine's gmond, or else this machine itself.",
  define: (command) =>
    command
      .addOption(stateOption())
      .addOption(levelOption("warn"))
      .addOption(configOption())
      .addOption(listenOption("address of the web pages (default: 127.0.0.1:8660)")),
  examples: [
    "grate start                            this machine's gmond, or its own sensor",
    "grate start --listen 0.0.0.0:8660      make the pages available to other machines",
    "grate start -c /etc/grate/grate.yaml   with your own configuration",
  ],
  run: start,
};

/** After this time, the URL is printed even if there is no data yet. */
const PATIENCE_MS = 10_000;
const RETRY_MS = 50;
const NO_GMOND = "No gmond runs here, so Grate monitors only this machine. For a cluster, use -c FILE.\n";

/** @returns the exit code after it has stopped or a child has failed to start */
export async function start(options: ServiceOptions): Promise<number> {
  const stateDir = stateDirPath(options.state, process.env);
  claimStateDir(stateDir);
  const { file, ...places } = await settings(options, stateDir);
  const logger = createLogger("start", options.logLevel);
  const ended = new AbortController();
  let failure: number | undefined;
  const child = (name: string, ...more: readonly string[]) => ({
    name,
    spawn: () =>
      // stdout is reserved for data. The closed channel tells the child when this process has ended.
      spawn(process.execPath, [process.argv[1] as string, name, "-c", file, ...more, "--log-level", options.logLevel], {
        stdio: ["ignore", 2, 2, "ipc"],
        env: { ...ALLOCATOR_ENVIRONMENT, ...process.env },
      }),
  });
  const supervisor = new Supervisor({
    children: [
      child("collector", "--state", stateDir, "--listen", formatAddress(places.listen)),
      child("viewer", "--state", stateDir, "--listen", formatAddress(places.listen)),
    ],
    clock: systemClock,
    logger,
    onReady: () => void announce({ ...places, stateDir }, ended.signal),
    onFailed(name, exitCode) {
      logger.error({ child: name, exitCode }, `${name} could not start`);
      failure ??= exitCode === 0 ? 1 : exitCode;
      ended.abort();
    },
  });
  const service = {
    async stop() {
      ended.abort();
      await supervisor.stop();
    },
    async reload() {
      supervisor.signal("SIGHUP");
    },
  };
  const exitCode = runService(service, { clock: systemClock, logger, process, ended: ended.signal });
  supervisor.start();
  const code = await exitCode;
  return failure ?? code;
}

interface Settings {
  readonly file: string;
  readonly listen: Address;
  readonly query: Address;
  readonly control: Address;
}

async function settings(options: ServiceOptions, stateDir: string): Promise<Settings> {
  if (options.config === undefined) {
    const hasGmond = await isGmondAt(LOCAL_GMOND, systemClock);
    if (!hasGmond && process.stderr.isTTY) process.stderr.write(NO_GMOND);
    const file = writeEmbeddedConfiguration(stateDir, hasGmond);
    // The embedded configuration uses the default addresses; parsing it would only take time.
    return { file, listen: options.listen ?? DEFAULT_LISTEN, query: DEFAULT_QUERY, control: DEFAULT_CONTROL };
  }
  const { loadConfiguration } = await import("../../../app/config/configuration.js");
  const { viewer } = loadConfiguration(options.config).config;
  return {
    file: options.config,
    listen: options.listen ?? viewer.listen,
    query: viewer.collector,
    control: viewer.control,
  };
}

const DEFAULT_LISTEN: Address = Object.freeze({ host: "127.0.0.1", port: 8660 });
const DEFAULT_QUERY: Address = Object.freeze({ host: "127.0.0.1", port: 8662 });
const DEFAULT_CONTROL: Address = Object.freeze({ host: "127.0.0.1", port: 8663 });

interface Announced extends Omit<Settings, "file"> {
  readonly stateDir: string;
}

/** Prints the URL as soon as there is data; in a terminal, with links that sign in. Never rejects. */
async function announce({ listen, query, control, stateDir }: Announced, signal: AbortSignal): Promise<void> {
  // Loaded while the collector starts.
  const signIn = process.stdout.isTTY ? import("../administer/sign-in.js") : undefined;
  const startedAtMs = systemClock.monotonicMs();
  let hasData = await hasHosts(query, signal);
  while (!hasData && !signal.aborted && systemClock.monotonicMs() - startedAtMs < PATIENCE_MS) {
    await sleep(systemClock, RETRY_MS, signal);
    hasData = await hasHosts(query, signal);
  }
  const place = { state: stateDir, control, header: true };
  // If they cannot be created, the pages can still be read without signing in.
  const links =
    (await signIn?.then((command) => command.createLinks("start", place)).catch(() => undefined))?.links ?? [];
  if (signal.aborted) return;
  const lines = [...links, ...(links.length > 0 && isLoopback(listen.host) ? [] : [plainPage(listen)])];
  process.stdout.write(`${lines.join("\n")}${hasData ? "" : " (no data yet)"}\n`);
}

async function hasHosts(query: Address, signal: AbortSignal): Promise<boolean> {
  try {
    const changes = await new QueryClient(query, systemClock).changes(undefined, 0, signal);
    return changes.clusters.some((cluster) => cluster.hosts.length > 0);
  } catch {
    return false;
  }
}
