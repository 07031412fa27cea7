/** A whole collector in the test's process, with an emulated cluster, a virtual clock and a configuration file. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { composeCollector } from "../../../app/collector/composition.js";
import { createContext } from "../../../app/collector/context.js";
import { reloader } from "../../../app/collector/reload.js";
import { loadCollectorConfiguration } from "../../../app/config/configuration.js";
import { startAll, stopAll } from "../../../core/base/component.js";
import { createLogger } from "../../../core/base/log.js";
import type { Receiver } from "../../../triggers/notify/receiver.js";
import { MemoryArchive } from "../../support/memory-archive.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const ANY_PORT = "127.0.0.1:0";

/** The settings that every configuration of the site starts from. */
export const BASE_SETTINGS = {
  sources: [{ name: "lab", type: "emulated", cluster: "lab", hosts: 8 }],
  serve: { dump: ANY_PORT, query: ANY_PORT, control: ANY_PORT },
};

/**
 * Starts a collector, which is stopped when the test ends.
 * @param settings top-level keys of the configuration, in addition to BASE_SETTINGS
 * @param listenPort overrides the port in `viewer.listen`, as the option --listen does
 */
export async function startSite(settings: object = {}, listenPort?: number) {
  const stateDir = mkdtempSync(join(tmpdir(), "grate-site-"));
  const file = join(stateDir, "grate.yaml");
  const writeSettings = (more: object) => writeFileSync(file, JSON.stringify({ ...BASE_SETTINGS, ...more }));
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
  const reloadFile = reloader(context, composition);
  const reload = (more: object) => {
    writeSettings(more);
    return reloadFile();
  };
  return { ...composition, live: context.live, clock, logLines, notifications, reload };
}
