/** Answers queries in this process; by default, there is no data. */
import type { QuestionSources, Site } from "../../collector/serve/query-port/parsed-request.js";
import { QuestionAnswers, type QuestionOptions } from "../../collector/serve/query-port/series-handlers.js";
import { silentLogger } from "../../core/base/log.js";
import { DEFAULT_QUERY_LIMITS } from "../../core/promql/run.js";
import { madeHistory } from "./fake-current-state.js";
import { memoryQueryPort } from "./memory-query-port.js";

export type MadeQuestions = Partial<QuestionSources>;

export const NO_SITE: Site = { views: [], infra: [], zone: "UTC", samplesMax: DEFAULT_QUERY_LIMITS.samplesMax };

export function madeQuestions({
  history = madeHistory(),
  queries,
  site = () => NO_SITE,
  ...options
}: MadeQuestions & Partial<QuestionOptions> & Pick<QuestionOptions, "clock">): QuestionAnswers {
  const { clock } = options;
  const sources = { history, site, queries: queries ?? memoryQueryPort([], clock) };
  return new QuestionAnswers({
    sources: () => sources,
    timeoutMs: DEFAULT_QUERY_LIMITS.timeoutMs,
    facts: () => ({ instance: "i1", nowMs: clock.nowMs() }),
    logger: silentLogger,
    ...options,
  });
}
