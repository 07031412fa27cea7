/** Counters of the history stores as metrics. */
import type { MetricFamily } from "../../../collector/serve/control-port/prometheus.js";
import { family } from "../../../collector/serve/control-port/prometheus.js";
import type { StoreHealth } from "../../../storage/health.js";

/** Key in the store's health, name and description of the metric. Other counters are not exported. */
const COUNTERS: readonly (readonly [key: string, name: string, help: string])[] = [
  ["gmetadSilent", "storage_gmetad_silent", "1 while gmetad does not update the RRD files that are read."],
  ["damagedFiles", "storage_damaged_files", "Damaged history files: quarantined, or still in use and found by a read."],
  ["sentSamplesTotal", "storage_sent_samples_total", "Samples accepted by a remote store."],
  ["requestsTotal", "storage_requests_total", "Requests with samples answered by a remote store."],
  ["failuresTotal", "storage_failures_total", "Failed requests to a remote store; they are retried."],
  ["rejectedSamplesTotal", "storage_rejected_samples_total", "Samples rejected by a remote store and dropped."],
  ["endedSeriesTotal", "storage_ended_series_total", "Series marked as ended in a remote store."],
  ["documentsTotal", "storage_documents_total", "XML documents written."],
  ["documentBytesTotal", "storage_document_bytes_total", "Compressed size of the XML documents written."],
  ["documentFailuresTotal", "storage_document_failures_total", "XML documents that could not be written."],
  ["files", "storage_files", "RRD files kept up to date."],
  ["fileFaultsTotal", "storage_file_faults_total", "Samples of a series not kept because its file cannot be used."],
  ["externalUpdatesTotal", "storage_external_updates_total", "RRD files updated by another program."],
  ["daemonLinesTotal", "storage_daemon_lines_total", "Updates accepted by rrdcached."],
  ["daemonRejectedTotal", "storage_daemon_rejected_total", "Updates rejected by rrdcached."],
  [
    "daemonTooOldTotal",
    "storage_daemon_too_old_total",
    "Updates that rrdcached already had, from Grate or from another writer.",
  ],
  [
    "daemonDroppedFilesTotal",
    "storage_daemon_dropped_files_total",
    "Checked files for which rrdcached had silently dropped updates.",
  ],
];

export function storageFamilies(stores: readonly StoreHealth[]): MetricFamily[] {
  const up = stores.map(({ store, message }) => ({ labels: { store }, value: message === "" ? 1 : 0 }));
  const behind = samplesOf(stores, "behindMs").map(({ labels, value }) => ({ labels, value: value / 1_000 }));
  return [
    family("storage_up", "1 if the store has no errors, else 0.", up),
    family("storage_behind_seconds", "Age of the oldest sample not yet written to the store; 0 = none.", behind),
    ...COUNTERS.map(([key, name, help]) => family(name, help, samplesOf(stores, key))),
  ];
}

function samplesOf(stores: readonly StoreHealth[], key: string) {
  return stores.flatMap(({ store, counters }) => {
    const value = counters[key];
    return value === undefined ? [] : [{ labels: { store }, value }];
  });
}
