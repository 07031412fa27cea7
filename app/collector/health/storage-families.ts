import type { MetricFamily } from "../../../collector/serve/control-port/prometheus.js";
import { createFamily } from "../../../collector/serve/control-port/prometheus.js";
import type { StoreHealth } from "../../../storage/health.js";

/**
 * The exported store counters, as [key in the store's health, metric name, help text]. Counters not listed here are not
 * exported.
 */
const COUNTERS: readonly (readonly [key: string, name: string, help: string])[] = [
  ["gmetadSilent", "storage_gmetad_silent", "1 if gmetad has stopped updating the RRD files that Grate reads."],
  [
    "damagedFiles",
    "storage_damaged_files",
    "Damaged history files, whether quarantined or still in use (detected during a read).",
  ],
  ["sentSamplesTotal", "storage_sent_samples_total", "Samples accepted by a remote store."],
  ["requestsTotal", "storage_requests_total", "Write requests that received a response from a remote store."],
  ["failuresTotal", "storage_failures_total", "Failed requests to a remote store. Failed requests are retried."],
  ["rejectedSamplesTotal", "storage_rejected_samples_total", "Samples rejected by a remote store and dropped."],
  ["endedSeriesTotal", "storage_ended_series_total", "Series marked as ended in a remote store."],
  ["documentsTotal", "storage_documents_total", "XML documents written."],
  ["documentBytesTotal", "storage_document_bytes_total", "Compressed size of the XML documents written."],
  ["documentFailuresTotal", "storage_document_failures_total", "XML documents that could not be written."],
  ["files", "storage_files", "Number of RRD files that Grate updates."],
  ["fileFaultsTotal", "storage_file_faults_total", "Samples not stored because the series' RRD file is unusable."],
  ["externalUpdatesTotal", "storage_external_updates_total", "RRD files updated by another program."],
  ["daemonLinesTotal", "storage_daemon_lines_total", "Updates accepted by rrdcached."],
  ["daemonRejectedTotal", "storage_daemon_rejected_total", "Updates rejected by rrdcached."],
  [
    "daemonTooOldTotal",
    "storage_daemon_too_old_total",
    "Duplicate updates that rrdcached had already received from Grate or another writer.",
  ],
  [
    "daemonDroppedFilesTotal",
    "storage_daemon_dropped_files_total",
    "Files in which a check found that rrdcached had silently dropped updates.",
  ],
];

/** Converts the health and counters of the history stores to metric families, labelled by store. */
export function createStorageFamilies(stores: readonly StoreHealth[]): MetricFamily[] {
  const up = stores.map(({ store, message }) => ({ labels: { store }, value: message === "" ? 1 : 0 }));
  const lagSamples = collectSamples(stores, "behindMs").map(({ labels, value }) => ({ labels, value: value / 1_000 }));
  return [
    createFamily("storage_up", "1 if the store has no errors, 0 otherwise.", up),
    createFamily(
      "storage_behind_seconds",
      "Age of the oldest sample not yet written to the store, or 0 if none are pending.",
      lagSamples,
    ),
    ...COUNTERS.map(([key, name, help]) => createFamily(name, help, collectSamples(stores, key))),
  ];
}

function collectSamples(stores: readonly StoreHealth[], key: string) {
  return stores.flatMap(({ store, counters }) => {
    const value = counters[key];
    return value === undefined ? [] : [{ labels: { store }, value }];
  });
}
