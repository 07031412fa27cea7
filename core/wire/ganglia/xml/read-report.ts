/** The result of reading a document. */

/** Statistics and errors for one document. */
export interface ReadReport {
  /** The VERSION attribute of GANGLIA_XML; "" if it is missing. */
  readonly version: string;
  /** The kind of source: "gmond" for a leaf, "gmetad" for an aggregator, and "" for anything else. */
  readonly sourceKind: "gmond" | "gmetad" | "";
  /** Number of clusters with hosts, which were emitted as frames. */
  readonly clusters: number;
  /** Number of summary-only grids and clusters, excluding those already included in another summary. */
  readonly summaries: number;
  readonly hosts: number;
  /** Number of values. */
  readonly metrics: number;
  /** Number of clusters, hosts, metrics and summaries skipped because they were malformed, rejected, or beyond a limit. */
  readonly malformed: number;
  /** The first few error messages, one line each. */
  readonly errors: readonly string[];
  /** Clock skew in ms (the writer's clock minus ours); 0 if it is within tolerance or unknown. */
  readonly skewMs: number;
  /** Whether the document is complete. */
  readonly complete: boolean;
  /** Set if the input could not be read at all because it is not a Ganglia document. */
  readonly error?: string;
}

/** The report for input that is not a Ganglia document. */
export const EMPTY_REPORT: ReadReport = Object.freeze({
  version: "",
  sourceKind: "",
  clusters: 0,
  summaries: 0,
  hosts: 0,
  metrics: 0,
  malformed: 0,
  errors: Object.freeze([]),
  skewMs: 0,
  complete: false,
});
