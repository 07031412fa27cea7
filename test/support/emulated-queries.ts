/** PromQL for an emulated collector, evaluated by the real code. */

import type { Asked } from "../../collector/serve/query-port/parsed-request.js";
import { answerQuery, answerSeries } from "../../collector/serve/query-port/query-handlers.js";
import type { Clock } from "../../core/base/clock.js";
import type { QueryData, Selection, SeriesData } from "../../core/promql/data.js";
import { METRIC_NAME } from "../../core/promql/labels.js";
import { matches } from "../../core/promql/parse/matcher.js";
import type { SeriesName } from "../../core/promql/port.js";
import { runQuery } from "../../core/promql/run.js";
import { readQuery, readSeriesNames } from "../../core/wire/query-port/index.js";
import type { CollectorClient, ExpressionQuery, SeriesQuery } from "../../viewer/client/client.js";
import { madeHistory } from "./fake-current-state.js";
import { NO_SITE } from "./fake-handlers.js";

/** Four times the longest TMAX. */
const HOLD_MS = 80 * 60_000;
/** As in a real collector. */
const REPEAT_MS = 15_000;

interface Emulated extends Pick<CollectorClient, "history"> {
  seriesNames(): readonly SeriesName[];
}

export class EmulatedQueries implements QueryData {
  readonly #emulated: Emulated;
  readonly #clock: Clock;

  constructor(emulated: Emulated, clock: Clock) {
    this.#emulated = emulated;
    this.#clock = clock;
  }

  async query(query: ExpressionQuery, signal: AbortSignal) {
    return readQuery([...(await answerQuery({ verb: "query", ...query }, this.#asked(signal)))].join(""));
  }

  async series(query: SeriesQuery, signal: AbortSignal) {
    const document = await answerSeries({ verb: "series", ...query }, this.#asked(signal));
    return readSeriesNames([...document].join("")).series;
  }

  #asked(signal: AbortSignal): Asked {
    const clock = this.#clock;
    const queries: Asked["queries"] = {
      query: (query, stopped) => runQuery(query, { data: this, clock, signal: stopped }),
      series: async (selectors) => selectors.flatMap((matchers) => this.#names(matchers)),
    };
    const facts = () => ({ instance: "emul1", nowMs: clock.nowMs() });
    return { history: madeHistory(), site: () => NO_SITE, queries, clock, nowMs: clock.nowMs(), signal, facts };
  }

  select({ matchers, fromMs, toMs }: Selection): Promise<SeriesData[]> {
    return Promise.all(
      this.#names(matchers).map(async ({ name, labels }) => {
        const key = { cluster: labels.get("cluster"), host: labels.get("host"), metric: name };
        const range = { fromMs: fromMs - HOLD_MS, toMs: toMs + 1 };
        const [one] = await this.#emulated.history({ ...key, ...range }, new AbortController().signal);
        const found = one?.data;
        if (found === undefined || found.kind === "buckets") throw new Error("BUG: no samples without a step");
        const values = found.kind === "number" ? found.values : new Float64Array(found.timesMs.length).fill(1);
        return { name, labels, timesMs: found.timesMs, values, holdMs: HOLD_MS, repeatMs: REPEAT_MS };
      }),
    );
  }

  #names(matchers: Selection["matchers"]): SeriesName[] {
    const textOf = ({ name, labels }: SeriesName, label: string) => (label === METRIC_NAME ? name : labels.get(label));
    return this.#emulated
      .seriesNames()
      .filter((series) => matchers.every((matcher) => matches(matcher, textOf(series, matcher.label))));
  }
}
