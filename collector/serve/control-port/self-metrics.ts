/**
 * The collector's own metrics for /metrics. All labels have low cardinality: ports, configured sources and clusters.
 */
import type { AlertState } from "../../../core/model/alerts/alert.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import { OUTCOMES, type PortCounters } from "../../../core/net/counters.js";
import type { Status } from "../../../core/wire/query-port/index.js";
import type { AlertsPort } from "../ports.js";
import type { MetricFamily } from "./prometheus.js";
import { createFamily, createSingleSampleFamily } from "./prometheus.js";

/**
 * Maximum number of clusters with their own series. The limit is needed because cluster names come from the network.
 * Additional clusters still count toward the total.
 */
const NAMED_CLUSTERS_MAX = 100;

const ALERT_STATES: readonly AlertState[] = ["pending", "firing", "unknown"];

export interface Usage {
  readonly residentBytes: number;
  /** User and system CPU time of all threads. */
  readonly cpuS: number;
}

export interface SelfMetricsInput {
  readonly status: Status;
  /** The collector's health counters, keyed by name. Unknown names are ignored. */
  readonly counters: Readonly<Record<string, number>>;
  readonly alerts: AlertsPort;
  /** Connection counters, keyed by port name (dump or query). */
  readonly ports: Readonly<Record<string, PortCounters>>;
  /** Number of long-polling clients. */
  readonly waiting: number;
  /** Total size of the documents being sent, in bytes. */
  readonly documentBytes: number;
  readonly usage: Usage;
}

/** Yields the metric families for the process, its counters, sources, clusters, alerts and ports. */
export function* collectSelfMetrics(input: SelfMetricsInput): Generator<MetricFamily> {
  const { status, counters, alerts, usage } = input;
  yield createFamily("build_info", "Always 1; labelled with the Grate version.", [
    { labels: { version: status.version }, value: 1 },
  ]);
  yield createSingleSampleFamily(
    "start_time_seconds",
    "Start time of the collector, in seconds since the Unix epoch.",
    status.startedMs / 1_000,
  );
  yield createSingleSampleFamily("process_resident_memory_bytes", "Resident memory.", usage.residentBytes);
  yield createSingleSampleFamily("process_cpu_seconds_total", "User and system CPU time.", usage.cpuS);
  yield createSingleSampleFamily("frame_number", "Sequence number of the newest frame.", status.frame);
  for (const [key, name, help] of COUNTERS) {
    const value = counters[key];
    if (value !== undefined) yield createSingleSampleFamily(name, help, value);
  }
  yield* collectSourceMetrics(status);
  yield* collectClusterMetrics(status);
  const countAlerts = (state: AlertState) => alerts.alerts().filter((alert) => alert.state === state).length;
  const states = ALERT_STATES.map((state) => ({ labels: { state }, value: countAlerts(state) }));
  yield createFamily("alerts", "Current alerts by state.", states);
  yield* collectPortMetrics(input);
}

/** The collector's health counters, each with its key, its name in /metrics, and a description. */
const COUNTERS: readonly (readonly [key: string, name: string, help: string])[] = [
  ["frames", "frames_total", "Frames accepted."],
  ["cells", "values_total", "Metric values received in accepted frames."],
  ["newCells", "new_values_total", "Received values that were new rather than repeats of an earlier report."],
  [
    "malformedCells",
    "malformed_values_total",
    "Values skipped because of an unknown host or metric, or an invalid timestamp.",
  ],
  ["notNumbers", "not_number_values_total", "Non-numeric values, such as nan, received for numeric metrics."],
  ["rejectedFrames", "rejected_frames_total", "Frames rejected because of an invalid timestamp or too many values."],
  [
    "rejectedClusters",
    "rejected_clusters_total",
    "Clusters rejected because the name is invalid, the cluster limit was reached, or another source owns the cluster.",
  ],
  [
    "rejectedNames",
    "rejected_names_total",
    "Hosts and metrics rejected by limits.cells, counted each time they are read.",
  ],
  ["listenerErrors", "listener_errors_total", "Errors thrown by frame listeners."],
  ["gone", "gone_hosts_total", "Hosts removed after sending no data for longer than DMAX or forget-after."],
  ["leftClusters", "left_clusters_total", "Clusters removed because no configured source lists them."],
  ["windowFrames", "window_frames", "Frames in memory."],
  ["windowBytes", "window_bytes", "Memory used by the retained frames."],
  ["windowSamples", "window_samples", "Samples in memory."],
  ["unarchivedFrames", "unarchived_frames", "Frames not yet archived."],
  ["shortenedFrames", "window_shortened_frames_total", "Frames dropped from memory early, after they were archived."],
  ["lostFrames", "lost_frames_total", "Frames dropped from memory before they were archived."],
  ["lostSamples", "lost_samples_total", "Samples in frames that were dropped before they were archived."],
  ["logBytes", "log_bytes", "Size of the frame log."],
  ["logFailing", "log_failing", "1 while the log cannot be written and new frames are only in memory."],
  ["archiveFailing", "archive_failing", "1 while history cannot be archived."],
  ["logTornBytes", "log_torn_bytes", "Bytes truncated from the end of the log at startup."],
  ["replayedFrames", "replayed_frames", "Frames replayed from the log at startup."],
  ["spills", "spills_total", "Spills of in-memory history to the archive."],
  ["spillFailures", "spill_failures_total", "Spills that failed."],
  ["spilledSamples", "spilled_samples_total", "Samples spilled from memory to the archive."],
];

/** Per-source metrics. A value is undefined if the source does not track it. */
const SOURCE_METRICS: readonly (readonly [
  name: string,
  help: string,
  value: (source: SourceHealth) => number | undefined,
])[] = [
  ["source_up", "1 if the last poll or read of the source succeeded.", ({ state }) => (state === "ok" ? 1 : 0)],
  ["source_frames_total", "Frames delivered by the source.", ({ frames }) => frames],
  ["source_failures_total", "Polls or reads that failed.", ({ failures }) => failures],
  [
    "source_malformed_total",
    "Malformed hosts, metrics or datagrams that were skipped, counted each time they are read.",
    ({ malformed }) => malformed,
  ],
  [
    "source_last_frame_time_seconds",
    "Unix time of the source's newest frame, or 0 if none has been received.",
    ({ lastFrameMs }) => lastFrameMs / 1_000,
  ],
  [
    "source_clock_skew_seconds",
    "Offset of the source's clock from the collector's; positive if the source is ahead.",
    ({ skewMs }) => skewMs / 1_000,
  ],
  [
    "source_received_bytes_total",
    "Bytes received over the network. Not all source types report this.",
    ({ receivedBytes }) => receivedBytes,
  ],
];

function* collectSourceMetrics({ sources }: Status): Generator<MetricFamily> {
  for (const [name, help, read] of SOURCE_METRICS) {
    const samples = sources.flatMap((source) => {
      const value = read(source);
      return value === undefined ? [] : [{ labels: { source: source.name, type: source.type }, value }];
    });
    yield createFamily(name, help, samples);
  }
}

function* collectClusterMetrics({ clusters }: Status): Generator<MetricFamily> {
  yield createSingleSampleFamily("clusters", "Known clusters.", clusters.length);
  const samples = clusters
    .slice(0, NAMED_CLUSTERS_MAX)
    .flatMap(({ name: cluster, hostsUp, hostsDown, hostsUnknown }) => [
      { labels: { cluster, state: "up" }, value: hostsUp },
      { labels: { cluster, state: "down" }, value: hostsDown },
      { labels: { cluster, state: "unknown" }, value: hostsUnknown },
    ]);
  yield createFamily(
    "hosts",
    `Hosts by cluster and state, limited to the first ${NAMED_CLUSTERS_MAX} clusters.`,
    samples,
  );
}

function* collectPortMetrics({ ports, waiting, documentBytes }: SelfMetricsInput): Generator<MetricFamily> {
  const entries = Object.entries(ports);
  const connections = entries.flatMap(([port, counters]) =>
    OUTCOMES.map((outcome) => ({ labels: { port, outcome }, value: counters.connections[outcome] })),
  );
  const samplePorts = (read: (counters: PortCounters) => number) =>
    entries.map(([port, counters]) => ({ labels: { port }, value: read(counters) }));
  yield createFamily("serve_connections_total", "Connections by port and outcome.", connections);
  yield createFamily(
    "serve_clients",
    "Connected clients.",
    samplePorts(({ clients }) => clients),
  );
  yield createFamily(
    "serve_sent_bytes_total",
    "Total size of the XML documents sent, in bytes.",
    samplePorts(({ sentBytes }) => sentBytes),
  );
  yield createSingleSampleFamily("serve_waiting_clients", "Clients waiting for the next frame.", waiting);
  yield createSingleSampleFamily(
    "serve_document_bytes",
    "Size of the XML documents buffered for clients, in bytes.",
    documentBytes,
  );
}
