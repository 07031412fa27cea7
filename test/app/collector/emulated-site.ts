/** Runs a full collector in the test process, with an emulated cluster, a virtual clock and a configuration file. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { composeCollector } from "../../../app/collector/composition.js";
import { createContext } from "../../../app/collector/context.js";
import { createReloader } from "../../../app/collector/reload.js";
import { loadCollectorConfiguration } from "../../../app/config/configuration.js";
import { startAll, stopAll } from "../../../core/base/component.js";
import { createLogger } from "../../../core/base/log.js";
import type { Receiver } from "../../../triggers/notify/receiver.js";
import { MemoryArchive } from "../../support/memory-archive.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const ANY_PORT = "127.0.0.1:0";

/** Settings included in every configuration of the emulated site. */
export const BASE_SETTINGS = {
  sources: [{ name: "lab", type: "emulated", cluster: "lab", hosts: 8 }],
  serve: { dump: ANY_PORT, query: ANY_PORT, control: ANY_PORT },
};

/**
 * Starts a collector, which is stopped when the test ends.
 * @param settings top-level configuration keys to add to BASE_SETTINGS
 * @param listenPort overrides the port in `viewer.listen`, like the --listen option
 */
export async function startSite(settings: object = {}, listenPort?: number) {
  const stateDir = mkdtempSync(join(tmpdir(), "grate-site-"));
  const file = join(stateDir, "grate.yaml");
  const writeSettings = (overrides: object) => writeFileSync(file, JSON.stringify({ ...BASE_SETTINGS, ...overrides }));
  writeSettings(settings);
  const loaded = loadCollectorConfiguration(file);
  const { viewer } = loaded.config;
  const listen = { ...viewer.listen, port: listenPort ?? viewer.listen.port };
  const logLines: Record<string, unknown>[] = [];
  /** The text of each notification that was delivered. */
  const notifications: string[] = [];
  const receiver: Receiver = {
    recipients: ["ops"],
    async deliver(notification, recipients) {
      notifications.push(JSON.stringify(notification));
      return { delivered: recipients, rejected: [], deferred: [] };
    },
  };
  const clock = new VirtualClock();
  const context = createContext({
    config: { ...loaded.config, viewer: { ...viewer, listen } },
    loaded,
    file,
    stateDir,
    storage: {
      archive: new MemoryArchive(),
      events: { append: async () => {}, read: async () => [] },
      health: () => [],
      close: async () => {},
    },
    clock,
    logger: createLogger("collector", "info", { write: (line) => void logLines.push(JSON.parse(line)) }),
    receivers: new Map([["default", receiver]]),
  });
  const composition = composeCollector(context);
  onTestFinished(async () => {
    await stopAll(composition.components);
    rmSync(stateDir, { recursive: true });
  });
  await startAll(composition.components);
  const reloadFile = createReloader(context, composition);
  const reload = (overrides: object) => {
    writeSettings(overrides);
    return reloadFile();
  };
  return { ...composition, live: context.live, clock, logLines, notifications, reload };
}
