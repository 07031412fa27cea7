/** Records of the frame log, see LOG-FORMAT.md. */
import type { ClusterFacts, HostFacts } from "../../../core/model/hosts/host.js";
import type { MetricMeta, ValueKind } from "../../../core/model/hosts/metric.js";

/** Version of the payloads; the record log has its own. */
export const LOG_VERSION = 3;

export const RECORD = Object.freeze({
  /** Begins a segment and invalidates all numbers used so far. JSON CheckpointRecord. */
  checkpoint: 1,
  /** Defines the numbers of a cluster. JSON IndexRecord. */
  index: 2,
  /** A part of the current state, packed as a frame. */
  state: 3,
  /** A packed frame, for the current state and the window. */
  frame: 4,
});

export interface CheckpointRecord {
  /** LOG_VERSION of the writer. */
  readonly version: number;
  /** Number of the newest frame. */
  readonly frame: number;
}

export interface IndexRecord {
  /** Number of the cluster in this log. */
  readonly id: number;
  readonly name: string;
  readonly facts: ClusterFacts;
  /** Rows that are new or whose facts have changed. */
  readonly hosts: readonly (readonly [row: number, facts: HostFacts])[];
  /** Columns that are new or whose metadata has changed, with all of their metadata. */
  readonly columns: readonly ColumnRecord[];
}

export interface ColumnRecord {
  readonly column: number;
  readonly name: string;
  readonly kind: ValueKind;
  /** Metadata of all rows that are not in `own`; null if unknown. */
  readonly common: MetricMeta | null;
  readonly own: readonly (readonly [meta: MetricMeta, rows: readonly number[]])[];
}

export function encodeJson(value: CheckpointRecord | IndexRecord): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

/** @throws SyntaxError for invalid JSON; since the checksum was correct, this is a bug of the writer */
export function decodeJson(payload: Uint8Array): unknown {
  return JSON.parse(new TextDecoder().decode(payload));
}
