import type { Clock } from "../../../core/base/clock.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import type { QueryPort } from "../../../core/promql/port.js";
import type { DocumentFacts } from "../../../core/wire/query-port/index.js";
import type { HistoryPort } from "../../history/history.js";

/** Site-specific information that `difference` requests need in addition to metric values. */
export interface Site {
  readonly views: readonly ClusterView[];
  /** Name patterns of infrastructure servers. */
  readonly infra: readonly string[];
  /** The time zone in which nightly jobs are scheduled. */
  readonly zone: string;
  /** See QueryLimits. */
  readonly samplesMax: number;
}

/** The sources from which requests read values. */
export interface DataSources {
  readonly history: HistoryPort;
  readonly queries: QueryPort;
  readonly site: () => Site;
}

/** Everything needed to handle any kind of data request. */
export interface RequestContext extends DataSources {
  /** When the request arrived, epoch ms. */
  readonly nowMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Returns the document's metadata, evaluated when the document is written. */
  readonly facts: () => DocumentFacts;
}
