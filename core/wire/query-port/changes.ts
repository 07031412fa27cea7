/**
 * The response to `changes`: what has changed since a reader's last frame, by column. These types are shared by the
 * writer and the reader; FORMAT.md describes the wire format.
 */
import type { ClusterView } from "../../model/hosts/columns.js";
import type { ClusterFacts, HostFacts } from "../../model/hosts/host.js";
import type { ClusterReachability } from "../../model/hosts/liveness.js";
import type { MetricMeta, ValueKind } from "../../model/hosts/metric.js";
import type { DocumentFacts } from "./document.js";
import type { SummariesChanges, SummariesDelta } from "./summaries.js";

/** The changes to write for one cluster. */
export interface ClusterChanges extends ClusterReachability {
  readonly view: ClusterView;
  /**
   * Whether the entire cluster is sent and replaces the reader's copy. Only full responses contain hosts and metadata.
   */
  readonly full: boolean;
  /**
   * Columns whose metadata has been set since `sinceFrame`. In an incremental response, these columns are written in
   * full and replace the reader's copy.
   */
  readonly newColumns: ReadonlySet<number>;
  /** Cells changed after this frame are written. Ignored if `full`, because all values are written. */
  readonly sinceFrame: number;
  /** Rows of hosts seen since `sinceFrame`, ascending; all hosts if `full`. */
  readonly seenRows: readonly number[];
  /** Number of firing alerts in this cluster. */
  readonly firing: number;
}

export interface Changes {
  /** Whether the document contains the entire current state rather than only the changes. */
  readonly full: boolean;
  /** The frame to pass as `since` in the next request. */
  readonly frame: number;
  /** All clusters, including unchanged ones. A cluster that is not listed has been removed. */
  readonly clusters: readonly ClusterChanges[];
  /** All summary-only grids and clusters. Any that are not listed have been removed. */
  readonly summaries: readonly SummariesChanges[];
}

export interface ChangesDocument extends DocumentFacts {
  readonly full: boolean;
  readonly frame: number;
  readonly clusters: readonly ClusterDelta[];
  /** All summary-only grids and clusters; absent if there are none. */
  readonly summaries?: readonly SummariesDelta[] | undefined;
}

export interface ClusterDelta extends ClusterReachability {
  readonly name: string;
  /** Whether the entire cluster is included. If not, its hosts and any unlisted metrics are unchanged. */
  readonly full: boolean;
  /** The last frame that changed the cluster. */
  readonly frame: number;
  /** Time of that frame, epoch ms; 0 if there is none. */
  readonly frameTimeMs: number;
  readonly facts: ClusterFacts;
  /** Exclusive upper bound for row numbers. */
  readonly rowCount: number;
  /** Exclusive upper bound for column numbers. */
  readonly columnCount: number;
  readonly firing: number;
  readonly hosts: readonly HostDelta[];
  readonly seenRows: Uint32Array;
  /** When the hosts in seenRows were last seen, epoch ms. */
  readonly seenMs: Float64Array;
  readonly metrics: readonly MetricDelta[];
  readonly numbers: readonly NumberCells[];
  readonly texts: readonly TextCells[];
}

export interface HostDelta {
  readonly row: number;
  readonly facts: HostFacts;
}

export interface MetricDelta {
  readonly column: number;
  readonly name: string;
  readonly kind: ValueKind;
  /** The metadata for all hosts that have no entry in `own`; undefined if unknown. */
  readonly meta: MetricMeta | undefined;
  readonly own: readonly { readonly rows: Uint32Array; readonly meta: MetricMeta }[];
}

export interface NumberCells {
  readonly column: number;
  readonly rows: Uint32Array;
  /** The numeric values; NaN means no value. */
  readonly values: Float64Array;
  readonly decimals: Uint8Array;
  readonly timesMs: Float64Array;
}

export interface TextCells {
  readonly column: number;
  readonly rows: Uint32Array;
  /** The string values; undefined means no value. */
  readonly texts: readonly (string | undefined)[];
  readonly timesMs: Float64Array;
}
