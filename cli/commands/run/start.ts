/** `grate start`: runs a collector and a viewer as child processes. */

import { spawn } from "node:child_process";
import { formatPageUrl } from "../../../app/collector/pages.js";
import { ALLOCATOR_ENVIRONMENT } from "../../../app/process/allocator.js";
import { isGmondAt, LOCAL_GMOND, writeEmbeddedConfiguration } from "../../../app/process/embedded.js";
import { HeldSockets } from "../../../app/process/held-sockets.js";
import { runService } from "../../../app/process/service.js";
import { Supervisor } from "../../../app/process/supervisor.js";
import { findControlTokenFile } from "../../../app/state/control-token.js";
import { sleep, systemClock } from "../../../core/base/clock.js";
import { createLogger } from "../../../core/base/log.js";
import { claimStateDir, resolveStateDir } from "../../../core/base/state-dir.js";
import { isLoopback } from "../../../core/net/access-list.js";
import { type Address, formatAddress } from "../../../core/net/address.js";
import type { CollectorAddress } from "../../../core/net/private-socket.js";
import { QueryClient } from "../../../viewer/client/query-client.js";
import {
  type CommandDefinition,
  createConfigOption,
  createListenOption,
  createLogLevelOption,
  createStateOption,
  type ServiceOptions,
} from "../options.js";

export const command: CommandDefinition = {
  details: "With no configuration, polls the local gmond if one is running; otherwise monitors only this machine.",
  define: (command) =>
    command
      .addOption(createStateOption())
      .addOption(createLogLevelOption("warn"))
      .addOption(createConfigOption())
      .addOption(createListenOption("address of the web pages (default: 127.0.0.1:8660)")),
  examples: [
    "grate start                            use the local gmond or the built-in sensor",
    "grate start --listen 0.0.0.0:8660      make the pages available to other machines",
    "grate start -c /etc/grate/grate.yaml   use your own configuration",
  ],
  run: start,
};

/** How long to wait for data before printing the URL anyway. */
const DATA_WAIT_MS = 10_000;
const RETRY_MS = 50;
const NO_GMOND_MESSAGE =
  "No local gmond is running, so Grate is monitoring only this machine. For a cluster, use -c FILE.\n";

/** Supervises a collector and a viewer until they are stopped or one of them fails to start. Returns the exit code. */
export async function start(options: ServiceOptions): Promise<number> {
  const stateDir = resolveStateDir(options.state, process.env);
  claimStateDir(stateDir);
  const { file, ...addresses } = await resolveSettings(options, stateDir);
  const logger = createLogger("start", options.logLevel);
  const shutdown = new AbortController();
  let failure: number | undefined;
  const defineChild = (name: string, ...extraArgs: readonly string[]) => {
    const held = new HeldSockets();
    const args = [process.argv[1] as string, name, "-c", file, ...extraArgs, "--log-level", options.logLevel];
    const spawnChild = () =>
      // stdout is reserved for data. The IPC channel lets the child detect when this process exits.
      spawn(process.execPath, args, {
        stdio: ["ignore", 2, 2, ...held.fds, "ipc"],
        env: { ...ALLOCATOR_ENVIRONMENT, ...process.env, LISTEN_FDS: String(held.fds.length) },
      });
    return { name, spawn: () => held.collectFrom(spawnChild()) };
  };
  const supervisor = new Supervisor({
    children: [
      defineChild("collector", "--state", stateDir, "--listen", formatAddress(addresses.listen)),
      {
        ...defineChild("viewer", "--state", stateDir, "--listen", formatAddress(addresses.listen)),
        // A person at a terminal can fix the problem at once. Otherwise, alerting must not depend on the pages.
        isOptional: !process.stderr.isTTY,
      },
    ],
    clock: systemClock,
    logger,
    onReady: () => void announce({ ...addresses, stateDir }, shutdown.signal),
    onFailed(name, exitCode) {
      logger.error({ child: name, exitCode }, `${name} could not start`);
      failure ??= exitCode === 0 ? 1 : exitCode;
      shutdown.abort();
    },
  });
  const service = {
    async stop() {
      shutdown.abort();
      await supervisor.stop();
    },
    async reload() {
      supervisor.reload();
      return true;
    },
  };
  const exitCode = runService(service, { clock: systemClock, logger, process, ended: shutdown.signal });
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

async function resolveSettings(options: ServiceOptions, stateDir: string): Promise<Settings> {
  if (options.config === undefined) {
    const hasGmond = await isGmondAt(LOCAL_GMOND, systemClock);
    if (!hasGmond && process.stderr.isTTY) process.stderr.write(NO_GMOND_MESSAGE);
    const file = writeEmbeddedConfiguration(stateDir, hasGmond);
    // The embedded configuration uses the default addresses, so there is no need to parse it.
    return { file, listen: options.listen ?? DEFAULT_LISTEN, query: DEFAULT_QUERY, control: DEFAULT_CONTROL };
  }
  const { loadConfiguration } = await import("../../../app/config/configuration.js");
  const { viewer } = loadConfiguration(options.config, { skipsUnusableTriggerFiles: true }).config;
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

interface AnnounceOptions extends Omit<Settings, "file"> {
  readonly stateDir: string;
}

/** Prints the URL as soon as data is available. Also prints sign-in links if stdout is a terminal. Never rejects. */
async function announce({ listen, query, control, stateDir }: AnnounceOptions, signal: AbortSignal): Promise<void> {
  // Load this module while the collector is starting.
  const signIn = process.stdout.isTTY ? import("../administer/sign-in.js") : undefined;
  const startedAtMs = systemClock.monotonicMs();
  const collector = { ...query, tokenFile: findControlTokenFile(stateDir) };
  let hasData = await hasHosts(collector, signal);
  while (!hasData && !signal.aborted && systemClock.monotonicMs() - startedAtMs < DATA_WAIT_MS) {
    await sleep(systemClock, RETRY_MS, signal);
    hasData = await hasHosts(collector, signal);
  }
  const target = { state: stateDir, control, header: true };
  // If the links cannot be created, users can still view the pages without signing in.
  const links =
    (await signIn?.then((command) => command.createLinks("start", target)).catch(() => undefined))?.links ?? [];
  if (signal.aborted) return;
  const lines = [...links, ...(links.length > 0 && isLoopback(listen.host) ? [] : [formatPageUrl(listen)])];
  process.stdout.write(`${lines.join("\n")}${hasData ? "" : " (no data yet)"}\n`);
}

async function hasHosts(query: CollectorAddress, signal: AbortSignal): Promise<boolean> {
  try {
    const changes = await new QueryClient(query, systemClock).changes(undefined, 0, signal);
    return changes.clusters.some((cluster) => cluster.hosts.length > 0);
  } catch {
    return false;
  }
}
