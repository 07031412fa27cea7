/** Record types of the frame log (see LOG-FORMAT.md). */
import type { ClusterFacts, HostFacts } from "../../../core/model/hosts/host.js";
import type { MetricMeta, ValueKind } from "../../../core/model/hosts/metric.js";

/** Version of the payload format. The underlying record log is versioned separately. */
export const LOG_VERSION = 3;

export const RECORD = Object.freeze({
  /** Starts a segment and resets the cluster, row and column numbering. The payload is a CheckpointRecord in JSON. */
  checkpoint: 1,
  /** Defines the row and column numbers of a cluster. The payload is an IndexRecord in JSON. */
  index: 2,
  /** A part of the current state, packed as a frame. */
  state: 3,
  /** A packed frame. On replay, it is applied to both the current state and the window. */
  frame: 4,
});

export interface CheckpointRecord {
  /** LOG_VERSION of the writer. */
  readonly version: number;
  /** Number of the newest frame. */
  readonly frame: number;
}

export interface IndexRecord {
  /** The cluster's numeric ID within this log. */
  readonly id: number;
  readonly name: string;
  readonly facts: ClusterFacts;
  /** Rows that are new or whose facts have changed. */
  readonly hosts: readonly (readonly [row: number, facts: HostFacts])[];
  /** Columns that are new or whose metadata has changed. Each entry includes the column's full metadata. */
  readonly columns: readonly ColumnRecord[];
}

export interface ColumnRecord {
  readonly column: number;
  readonly name: string;
  readonly kind: ValueKind;
  /** Default metadata for all rows that are not listed in `own`; null if unknown. */
  readonly common: MetricMeta | null;
  readonly own: readonly (readonly [meta: MetricMeta, rows: readonly number[]])[];
}

/** Encodes a record as UTF-8 JSON. */
export function encodeJson(value: CheckpointRecord | IndexRecord): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

/**
 * Decodes a UTF-8 JSON payload.
 * @throws SyntaxError for invalid JSON; since the checksum was correct, this indicates a bug in the writer
 */
export function decodeJson(payload: Uint8Array): unknown {
  return JSON.parse(new TextDecoder().decode(payload));
}
