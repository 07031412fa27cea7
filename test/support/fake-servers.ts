/** The servers of a collector on free loopback ports; healthy and without alerts by default. */
import { collectorSchema } from "../../collector/config.js";
import { CollectorServers, type ServersOptions } from "../../collector/serve/servers.js";
import { silentLogger } from "../../core/base/log.js";
import { NO_ALERTS } from "./alerts.js";
import { type MadeQuestions, madeQuestions } from "./fake-handlers.js";
import { madePickSite } from "./fake-lab.js";
import { madePeople } from "./fake-people.js";

interface ServersWords
  extends Omit<ServersOptions, "config" | "alerts" | "self" | "logger" | "questions" | "people" | "pickSite">,
    MadeQuestions,
    Partial<Pick<ServersOptions, "alerts" | "logger" | "people">> {
  /** As in the configuration. */
  readonly serve?: Readonly<Record<string, unknown>>;
  readonly self?: Partial<ServersOptions["self"]>;
}

export function makeServers({ serve, self, history, queries, ...options }: ServersWords): CollectorServers {
  const { clock } = options;
  const ports = { dump: "127.0.0.1:0", query: "127.0.0.1:0", control: "127.0.0.1:0" };
  const health = () => ({ ready: true, messages: [], counters: {} });
  return new CollectorServers({
    config: collectorSchema.parse({ serve: { ...ports, ...serve } }).serve,
    alerts: NO_ALERTS,
    pickSite: madePickSite(options.current),
    questions: madeQuestions({ clock, ...(history && { history }), ...(queries && { queries }) }),
    self: { version: "0", sources: () => [], health, families: () => [], ...self },
    logger: silentLogger,
    people: madePeople(),
    ...options,
  });
}
