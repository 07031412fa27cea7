/** The part of `grate check --live` that compares names in the configuration with those that the running collector knows. */

import { loadConfiguration } from "../../../app/config/configuration.js";
import { silentSources } from "../../../app/config/name-watch.js";
import { takenPoolNames } from "../../../app/config/pool-warnings.js";
import { takenRecords } from "../../../app/config/trigger-warnings.js";
import { unmatchedNames } from "../../../app/config/written-names.js";
import type { AlertLabels } from "../../../core/model/alerts/alert.js";
import { NOW } from "../../../core/wire/query-port/request.js";
import { ask } from "../terminal.js";
import { printWarnings } from "./check-warnings.js";

/** @throws GrateError if the collector cannot be reached, after the warnings that need only the file */
export async function checkNames(file: string): Promise<void> {
  const loaded = loadConfiguration(file);
  let hosts: AlertLabels[] | undefined;
  let sent: string[] | undefined;
  try {
    await ask({ config: file }, async (client, signal) => {
      const { sources } = await client.status(signal);
      const silent = silentSources(loaded.config.sources, sources);
      if (silent.length > 0) {
        const why = `the running collector has no data yet from ${silent.join(", ")}`;
        process.stderr.write(`${file}: warning: names of clusters and hosts were not checked: ${why}\n`);
        return;
      }
      const clusters = await client.metadata(undefined, false, signal);
      sent = clusters.flatMap(({ metrics }) => metrics.map(({ name }) => name));
      const series = await client.series({ match: "up", from: NOW, to: NOW }, signal);
      hosts = series.map(({ labels }) => Object.fromEntries(labels));
    });
  } finally {
    const names = hosts?.flatMap(({ host }) => host ?? []) ?? [];
    printWarnings([...unmatchedNames(loaded, hosts), ...takenRecords(loaded, sent), ...takenPoolNames(loaded, names)]);
  }
}
