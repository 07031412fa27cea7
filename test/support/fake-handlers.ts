import type { DataSources, Site } from "../../collector/serve/query-port/request-context.js";
import { SeriesHandlers, type SeriesHandlersOptions } from "../../collector/serve/query-port/series-handlers.js";
import { silentLogger } from "../../core/base/log.js";
import { DEFAULT_QUERY_LIMITS } from "../../core/promql/run.js";
import { createFakeHistory } from "./fake-current-state.js";
import { createMemoryQueryPort } from "./memory-query-port.js";

export type FakeHandlerSources = Partial<DataSources>;

export const NO_SITE: Site = { views: [], infra: [], zone: "UTC", samplesMax: DEFAULT_QUERY_LIMITS.samplesMax };

/** Creates handlers that serve queries in-process. By default, they have no data. */
export function createFakeHandlers({
  history = createFakeHistory(),
  queries,
  site = () => NO_SITE,
  ...options
}: FakeHandlerSources & Partial<SeriesHandlersOptions> & Pick<SeriesHandlersOptions, "clock">): SeriesHandlers {
  const { clock } = options;
  const sources = { history, site, queries: queries ?? createMemoryQueryPort([], clock) };
  return new SeriesHandlers({
    sources: () => sources,
    timeoutMs: DEFAULT_QUERY_LIMITS.timeoutMs,
    facts: () => ({ instance: "i1", nowMs: clock.nowMs() }),
    logger: silentLogger,
    ...options,
  });
}
