import { collectorSchema } from "../../collector/config.js";
import { CollectorServers, type ServersOptions } from "../../collector/serve/servers.js";
import { silentLogger } from "../../core/base/log.js";
import { OptionalParts } from "../../core/base/optional-parts.js";
import { NO_ALERTS } from "./alerts.js";
import { createFakeHandlers, type FakeHandlerSources } from "./fake-handlers.js";
import { createFakePickSite } from "./fake-lab.js";
import { createFakePeople } from "./fake-people.js";

interface FakeServersOptions
  extends Omit<
      ServersOptions,
      "config" | "alerts" | "self" | "logger" | "dataRequests" | "people" | "pickSite" | "optional"
    >,
    FakeHandlerSources,
    Partial<Pick<ServersOptions, "alerts" | "logger" | "people" | "optional">> {
  /** The `serve` section, as written in the configuration file. */
  readonly serve?: Readonly<Record<string, unknown>>;
  readonly self?: Partial<ServersOptions["self"]>;
}

/** Creates a collector's servers on free loopback ports. By default, the collector is healthy and has no alerts. */
export function makeServers({ serve, self, history, queries, ...options }: FakeServersOptions): CollectorServers {
  const { clock } = options;
  const ports = { dump: "127.0.0.1:0", query: "127.0.0.1:0", control: "127.0.0.1:0" };
  const health = () => ({ ready: true, messages: [], counters: {} });
  return new CollectorServers({
    config: collectorSchema.parse({ serve: { ...ports, ...serve } }).serve,
    alerts: NO_ALERTS,
    pickSite: createFakePickSite(options.current),
    dataRequests: createFakeHandlers({ clock, ...(history && { history }), ...(queries && { queries }) }),
    self: { version: "0", sources: () => [], health, families: () => [], ...self },
    logger: silentLogger,
    people: createFakePeople(),
    optional: new OptionalParts(clock, options.logger ?? silentLogger),
    ...options,
  });
}
