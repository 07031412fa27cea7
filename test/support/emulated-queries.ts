import { handleQuery, handleSeries } from "../../collector/serve/query-port/query-handlers.js";
import type { RequestContext } from "../../collector/serve/query-port/request-context.js";
import type { Clock } from "../../core/base/clock.js";
import type { QueryData, Selection, SeriesData } from "../../core/promql/data.js";
import { METRIC_NAME } from "../../core/promql/labels.js";
import { matches } from "../../core/promql/parse/matcher.js";
import type { SeriesName } from "../../core/promql/port.js";
import { runQuery } from "../../core/promql/run.js";
import { readQuery, readSeriesNames } from "../../core/wire/query-port/index.js";
import type { CollectorClient, ExpressionQuery, SeriesQuery } from "../../viewer/client/client.js";
import { createFakeHistory } from "./fake-current-state.js";
import { NO_SITE } from "./fake-handlers.js";

/** How long a value remains valid: four times the longest TMAX. */
const HOLD_MS = 80 * 60_000;
/** Interval at which values are repeated. Matches the interval in a real collector. */
const REPEAT_MS = 15_000;

interface EmulatedSource extends Pick<CollectorClient, "history"> {
  seriesNames(): readonly SeriesName[];
}

/** Runs PromQL queries for an emulated collector, using the real evaluator. */
export class EmulatedQueries implements QueryData {
  readonly #source: EmulatedSource;
  readonly #clock: Clock;

  constructor(source: EmulatedSource, clock: Clock) {
    this.#source = source;
    this.#clock = clock;
  }

  async query(query: ExpressionQuery, signal: AbortSignal) {
    return readQuery([...(await handleQuery({ verb: "query", ...query }, this.#createContext(signal)))].join(""));
  }

  async series(query: SeriesQuery, signal: AbortSignal) {
    const document = await handleSeries({ verb: "series", ...query }, this.#createContext(signal));
    return readSeriesNames([...document].join("")).series;
  }

  #createContext(signal: AbortSignal): RequestContext {
    const clock = this.#clock;
    const queries: RequestContext["queries"] = {
      query: (query, stopped) => runQuery(query, { data: this, clock, signal: stopped }),
      series: async (selectors) => selectors.flatMap((matchers) => this.#findNames(matchers)),
    };
    const facts = () => ({ instance: "emul1", nowMs: clock.nowMs() });
    return { history: createFakeHistory(), site: () => NO_SITE, queries, clock, nowMs: clock.nowMs(), signal, facts };
  }

  select({ matchers, fromMs, toMs }: Selection): Promise<SeriesData[]> {
    return Promise.all(
      this.#findNames(matchers).map(async ({ name, labels }) => {
        const key = { cluster: labels.get("cluster"), host: labels.get("host"), metric: name };
        const range = { fromMs: fromMs - HOLD_MS, toMs: toMs + 1 };
        const [one] = await this.#source.history({ ...key, ...range }, new AbortController().signal);
        const found = one?.data;
        if (found === undefined || found.kind === "buckets") throw new Error("BUG: no samples without a step");
        const values = found.kind === "number" ? found.values : new Float64Array(found.timesMs.length).fill(1);
        return { name, labels, timesMs: found.timesMs, values, holdMs: HOLD_MS, repeatMs: REPEAT_MS };
      }),
    );
  }

  #findNames(matchers: Selection["matchers"]): SeriesName[] {
    const getLabel = ({ name, labels }: SeriesName, label: string) =>
      label === METRIC_NAME ? name : labels.get(label);
    return this.#source
      .seriesNames()
      .filter((series) => matchers.every((matcher) => matches(matcher, getLabel(series, matcher.label))));
  }
}
