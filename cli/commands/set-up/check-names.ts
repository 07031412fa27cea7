/** The part of `grate check --live` that checks names. */

import { loadConfiguration } from "../../../app/config/configuration.js";
import { listSilentSources } from "../../../app/config/name-watch.js";
import { findPoolNameConflicts } from "../../../app/config/pool-warnings.js";
import { findRecordNameConflicts } from "../../../app/config/trigger-warnings.js";
import { findUnmatchedNames } from "../../../app/config/unmatched-names.js";
import type { AlertLabels } from "../../../core/model/alerts/alert.js";
import { NOW } from "../../../core/wire/query-port/request.js";
import { printNote, withQueryClient } from "../terminal.js";
import { printWarnings } from "./check-warnings.js";

/**
 * Compares the names in a configuration with the names known to the running collector, and prints warnings.
 * @throws GrateError if the collector cannot be reached; warnings that depend only on the file are printed first
 */
export async function checkNames(file: string): Promise<void> {
  const loaded = loadConfiguration(file);
  let hosts: AlertLabels[] | undefined;
  let metricNames: string[] | undefined;
  try {
    await withQueryClient({ config: file }, async (client, signal) => {
      const { sources } = await client.status(signal);
      const silentSources = listSilentSources(loaded.config.sources, sources);
      if (silentSources.length > 0) {
        const why = `the running collector has no data yet from ${silentSources.join(", ")}`;
        printNote(`${file}: warning: cluster and host names were not checked: ${why}`);
        return;
      }
      const clusters = await client.metadata(undefined, false, signal);
      metricNames = clusters.flatMap(({ metrics }) => metrics.map(({ name }) => name));
      const series = await client.series({ match: "up", from: NOW, to: NOW }, signal);
      hosts = series.map(({ labels }) => Object.fromEntries(labels));
    });
  } finally {
    const names = hosts?.flatMap(({ host }) => host ?? []) ?? [];
    printWarnings([
      ...findUnmatchedNames(loaded, hosts),
      ...findRecordNameConflicts(loaded, metricNames),
      ...findPoolNameConflicts(loaded, names),
    ]);
  }
}
