import type { Clock } from "../../../core/base/clock.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import type { QueryPort } from "../../../core/promql/port.js";
import type { DocumentFacts } from "../../../core/wire/query-port/index.js";
import type { HistoryPort } from "../../history/history.js";

/** What comparing a time range needs besides values. */
export interface Site {
  readonly views: readonly ClusterView[];
  /** Patterns for the names of servers. */
  readonly infra: readonly string[];
  /** The time zone of nightly jobs. */
  readonly zone: string;
  /** See QueryLimits. */
  readonly samplesMax: number;
}

/** Where the values come from. */
export interface QuestionSources {
  readonly history: HistoryPort;
  readonly queries: QueryPort;
  readonly site: () => Site;
}

/** What is needed to answer any kind of question. */
export interface Asked extends QuestionSources {
  /** When the question arrived, epoch ms. */
  readonly nowMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Facts for the document, as of when it is written. */
  readonly facts: () => DocumentFacts;
}
