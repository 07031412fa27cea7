/**
 * The answer to `changes`: what has changed since a reader's last frame, by columns. These are the types on both ends;
 * FORMAT.md describes the text.
 */
import type { ClusterView } from "../../model/hosts/columns.js";
import type { ClusterFacts, HostFacts } from "../../model/hosts/host.js";
import type { ClusterAnswer } from "../../model/hosts/liveness.js";
import type { MetricMeta, ValueKind } from "../../model/hosts/metric.js";
import type { DocumentFacts } from "./document.js";
import type { SummariesChanges, SummariesDelta } from "./summaries.js";

/** The changes of one cluster to write. */
export interface ClusterChanges extends ClusterAnswer {
  readonly view: ClusterView;
  /** The reader must discard this cluster, and receives all of it. Only such answers contain hosts and metadata. */
  readonly full: boolean;
  /** Columns described since then. If not `full`, they are written with all their values, and the reader must discard theirs. */
  readonly newColumns: ReadonlySet<number>;
  /** Cells changed after this frame are written. Ignored if `full`, because all values are written. */
  readonly sinceFrame: number;
  /** Rows of hosts seen since then, ascending; all hosts if `full`. */
  readonly seenRows: readonly number[];
  /** Number of firing alerts in this cluster. */
  readonly firing: number;
}

export interface Changes {
  /** The document contains the whole current state instead of changes. */
  readonly full: boolean;
  /** The frame to pass as `since` in the next request. */
  readonly frame: number;
  /** All clusters, even unchanged ones: one that is missing has been removed. */
  readonly clusters: readonly ClusterChanges[];
  /** All grids and clusters known only by summaries: one that is missing has been removed. */
  readonly summaries: readonly SummariesChanges[];
}

export interface ChangesDocument extends DocumentFacts {
  readonly full: boolean;
  readonly frame: number;
  readonly clusters: readonly ClusterDelta[];
  /** All grids and clusters known only by summaries; absent if there are none. */
  readonly summaries?: readonly SummariesDelta[] | undefined;
}

export interface ClusterDelta extends ClusterAnswer {
  readonly name: string;
  /** The whole cluster is included; otherwise, hosts and the metrics that are not listed are unchanged. */
  readonly full: boolean;
  /** The last frame that changed the cluster. */
  readonly frame: number;
  /** Time of that frame, epoch ms; 0 if there is none. */
  readonly frameTimeMs: number;
  readonly facts: ClusterFacts;
  /** All row numbers are below this. */
  readonly rowCount: number;
  /** All column numbers are below this. */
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
  /** Metadata of all hosts without an entry in `own`; undefined if unknown. */
  readonly meta: MetricMeta | undefined;
  readonly own: readonly { readonly rows: Uint32Array; readonly meta: MetricMeta }[];
}

export interface NumberCells {
  readonly column: number;
  readonly rows: Uint32Array;
  /** NaN = no value. */
  readonly values: Float64Array;
  readonly decimals: Uint8Array;
  readonly timesMs: Float64Array;
}

export interface TextCells {
  readonly column: number;
  readonly rows: Uint32Array;
  /** undefined = no value. */
  readonly texts: readonly (string | undefined)[];
  readonly timesMs: Float64Array;
}
