/** A query port fixture with a fake current state and every other collector component except the archive. */
import { StatusReporter } from "../../collector/serve/control-port/status-reporter.js";
import { Documents } from "../../collector/serve/ganglia/documents.js";
import { GangliaHandler } from "../../collector/serve/ganglia/ganglia-handler.js";
import { createQueryServer } from "../../collector/serve/query-port/query-server.js";
import { RequestRouter, type RequestRouterOptions } from "../../collector/serve/query-port/request-router.js";
import { silentLogger } from "../../core/base/log.js";
import { NO_ALERTS } from "./alerts.js";
import { createFakeHistory, FakeCurrentState } from "./fake-current-state.js";
import { createFakeHandlers, type FakeHandlerSources } from "./fake-handlers.js";
import { createFakePickSite } from "./fake-lab.js";
import { createMemoryQueryPort, createSeriesUntil } from "./memory-query-port.js";
import { VirtualClock } from "./virtual-clock.js";

export const SERVER_NOW_MS = 1_795_291_200_000;

/** The series that are available to queries by default. */
export const SERVER_SERIES = [
  createSeriesUntil(SERVER_NOW_MS, "load_one", { cluster: "khab", host: "node1" }, [1, 2, undefined, Number.NaN, 0.5]),
  createSeriesUntil(SERVER_NOW_MS, "load_one", { cluster: "khab", host: "node 2" }, [
    4,
    4,
    4,
    4,
    Number.POSITIVE_INFINITY,
  ]),
  createSeriesUntil(SERVER_NOW_MS, "os_name", { cluster: "khab", host: "node1", value: "Linux" }, [1, 1]),
];

export type QueryPortFixtureOptions = Partial<RequestRouterOptions> & FakeHandlerSources;

/** Creates the query port's request router with fake dependencies and a virtual clock. */
export function createQueryPort({
  history = createFakeHistory(),
  queries,
  site,
  ...options
}: QueryPortFixtureOptions = {}) {
  const clock = new VirtualClock(SERVER_NOW_MS);
  const dataSources = {
    ...(site && { site }),
    history,
    queries: queries ?? createMemoryQueryPort(SERVER_SERIES, clock),
  };
  const current = new FakeCurrentState();
  const ganglia = new GangliaHandler(current, { name: "grid", authority: "http://grid/" }, clock);
  const health = () => ({ ready: true, messages: [], counters: {} });
  const self = { version: "1.2.3", sources: () => [], health, families: () => [] };
  const extension = new RequestRouter({
    current,
    dataRequests: createFakeHandlers({ ...dataSources, clock, logger: options.logger ?? silentLogger }),
    pickSite: createFakePickSite(current),
    ganglia,
    alerts: NO_ALERTS,
    reporter: new StatusReporter(current, self, clock),
    clock,
    logger: silentLogger,
    ...options,
  });
  /** Handles a request line without a socket. */
  const sendLine = async (line: string) => {
    const response = await extension.handle(line, new AbortController().signal);
    return { error: response.error, text: [...response.build()].join("") };
  };
  return { clock, current, ganglia, extension, sendLine };
}

/** Like `createQueryPort`, but also serves it on a free loopback port. */
export async function startQueryPort(options: QueryPortFixtureOptions = {}) {
  const fixture = createQueryPort(options);
  const server = createQueryServer({
    address: { host: "127.0.0.1", port: 0 },
    ganglia: fixture.ganglia,
    router: fixture.extension,
    documents: new Documents(fixture.clock),
    clock: fixture.clock,
    logger: silentLogger,
  });
  await server.start();
  return { ...fixture, port: server.port, stop: () => server.stop() };
}
