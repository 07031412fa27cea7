/** The collector's own numbers for /metrics. Labels have few values: ports, sources of the configuration, clusters. */
import type { AlertState } from "../../../core/model/alerts/alert.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import { OUTCOMES, type PortCounters } from "../../../core/net/counters.js";
import type { Status } from "../../../core/wire/query-port/index.js";
import type { AlertsPort } from "../ports.js";
import type { MetricFamily } from "./prometheus.js";
import { family, single } from "./prometheus.js";

/** Names of clusters come from the network; further clusters are counted but not named. */
const CLUSTERS_NAMED_MAX = 100;

const ALERT_STATES: readonly AlertState[] = ["pending", "firing", "unknown"];

export interface Usage {
  readonly residentBytes: number;
  /** User and system, all threads. */
  readonly cpuS: number;
}

export interface SelfMetricsInput {
  readonly status: Status;
  /** From the collector's health, by name; unknown names are ignored. */
  readonly counters: Readonly<Record<string, number>>;
  readonly alerts: AlertsPort;
  /** By the name of the port: dump, query. */
  readonly ports: Readonly<Record<string, PortCounters>>;
  /** Clients in a long poll. */
  readonly waiting: number;
  /** Bytes of documents that are being sent. */
  readonly documentBytes: number;
  readonly usage: Usage;
}

export function* selfMetrics(input: SelfMetricsInput): Generator<MetricFamily> {
  const { status, counters, alerts, usage } = input;
  yield family("build_info", "Constant 1; the program's version.", [{ labels: { version: status.version }, value: 1 }]);
  yield single("start_time_seconds", "When the collector started, epoch.", status.startedMs / 1_000);
  yield single("process_resident_memory_bytes", "Resident memory.", usage.residentBytes);
  yield single("process_cpu_seconds_total", "User and system CPU time.", usage.cpuS);
  yield single("frame_number", "Number of the newest frame.", status.frame);
  for (const [key, name, help] of COUNTERS) {
    const value = counters[key];
    if (value !== undefined) yield single(name, help, value);
  }
  yield* sourceMetrics(status);
  yield* clusterMetrics(status);
  const countOf = (state: AlertState) => alerts.alerts().filter((alert) => alert.state === state).length;
  const states = ALERT_STATES.map((state) => ({ labels: { state }, value: countOf(state) }));
  yield family("alerts", "Current alerts by state.", states);
  yield* portMetrics(input);
}

/** Counters of the collector's health: their name there, their name in /metrics, and a description. */
const COUNTERS: readonly (readonly [key: string, name: string, help: string])[] = [
  ["frames", "frames_total", "Frames accepted."],
  ["cells", "values_total", "Values in frames."],
  ["newCells", "new_values_total", "Values in frames that were changes."],
  ["malformedCells", "malformed_values_total", "Values skipped: no such host or metric, or an impossible time."],
  ["notNumbers", "not_number_values_total", "New values of numeric metrics that are not numbers, such as nan."],
  ["rejectedFrames", "rejected_frames_total", "Frames rejected for their time or size."],
  [
    "rejectedClusters",
    "rejected_clusters_total",
    "Clusters rejected: for their name or number, or because they belong to another source.",
  ],
  [
    "rejectedNames",
    "rejected_names_total",
    "Hosts and metrics rejected by limits.cells, counted each time they are read.",
  ],
  ["listenerErrors", "listener_errors_total", "Failed frame listeners."],
  ["gone", "gone_hosts_total", "Hosts that expired: silent for their DMAX or forget-after."],
  ["leftClusters", "left_clusters_total", "Clusters removed because no configured source lists them."],
  ["windowFrames", "window_frames", "Frames in memory."],
  ["windowBytes", "window_bytes", "Memory of the frames kept."],
  ["windowSamples", "window_samples", "Samples in memory."],
  ["unarchivedFrames", "unarchived_frames", "Frames not yet archived."],
  ["shortenedFrames", "window_shortened_frames_total", "Frames dropped from memory early, after they were archived."],
  ["lostFrames", "lost_frames_total", "Frames dropped from memory before they were archived."],
  ["lostSamples", "lost_samples_total", "Samples of these frames."],
  ["logBytes", "log_bytes", "Size of the frame log."],
  ["logFailing", "log_failing", "1 while the log cannot be written and new frames are only in memory."],
  ["archiveFailing", "archive_failing", "1 while history cannot be archived."],
  ["logTornBytes", "log_torn_bytes", "Bytes cut off the log's end at the start."],
  ["replayedFrames", "replayed_frames", "Frames read back from the log at the start."],
  ["spills", "spills_total", "Spills to the archive."],
  ["spillFailures", "spill_failures_total", "Spills that failed."],
  ["spilledSamples", "spilled_samples_total", "Samples spilled."],
];

/** Metrics of each source; undefined if the source does not count them. */
const SOURCES: readonly (readonly [name: string, help: string, value: (source: SourceHealth) => number | undefined])[] =
  [
    ["source_up", "1 if the last attempt of the source succeeded.", ({ state }) => (state === "ok" ? 1 : 0)],
    ["source_frames_total", "Frames passed on.", ({ frames }) => frames],
    ["source_failures_total", "Polls or reads that failed.", ({ failures }) => failures],
    [
      "source_malformed_total",
      "Malformed hosts, metrics or datagrams that were skipped, counted each time they are read.",
      ({ malformed }) => malformed,
    ],
    [
      "source_last_frame_time_seconds",
      "Time of the newest frame, epoch; 0 before the first.",
      ({ lastFrameMs }) => lastFrameMs / 1_000,
    ],
    ["source_clock_skew_seconds", "The source's clock minus ours.", ({ skewMs }) => skewMs / 1_000],
    [
      "source_received_bytes_total",
      "Bytes received over the network, for sources that count them.",
      ({ receivedBytes }) => receivedBytes,
    ],
  ];

function* sourceMetrics({ sources }: Status): Generator<MetricFamily> {
  for (const [name, help, read] of SOURCES) {
    const samples = sources.flatMap((source) => {
      const value = read(source);
      return value === undefined ? [] : [{ labels: { source: source.name, type: source.type }, value }];
    });
    yield family(name, help, samples);
  }
}

function* clusterMetrics({ clusters }: Status): Generator<MetricFamily> {
  yield single("clusters", "Clusters known.", clusters.length);
  const samples = clusters
    .slice(0, CLUSTERS_NAMED_MAX)
    .flatMap(({ name: cluster, hostsUp, hostsDown, hostsUnknown }) => [
      { labels: { cluster, state: "up" }, value: hostsUp },
      { labels: { cluster, state: "down" }, value: hostsDown },
      { labels: { cluster, state: "unknown" }, value: hostsUnknown },
    ]);
  yield family("hosts", `Hosts by cluster and state; the first ${CLUSTERS_NAMED_MAX} clusters.`, samples);
}

function* portMetrics({ ports, waiting, documentBytes }: SelfMetricsInput): Generator<MetricFamily> {
  const entries = Object.entries(ports);
  const connections = entries.flatMap(([port, counters]) =>
    OUTCOMES.map((outcome) => ({ labels: { port, outcome }, value: counters.connections[outcome] })),
  );
  const each = (read: (counters: PortCounters) => number) =>
    entries.map(([port, counters]) => ({ labels: { port }, value: read(counters) }));
  yield family("serve_connections_total", "Connections by port and how they ended.", connections);
  yield family(
    "serve_clients",
    "Connected clients.",
    each(({ clients }) => clients),
  );
  yield family(
    "serve_sent_bytes_total",
    "Bytes of documents sent.",
    each(({ sentBytes }) => sentBytes),
  );
  yield single("serve_waiting_clients", "Clients waiting for the next frame.", waiting);
  yield single("serve_document_bytes", "Documents held until their clients have them.", documentBytes);
}
