/** Applies configuration changes on SIGHUP, except for keys that require a restart; see config/reload-table.ts. */

import { ConfigFileTracker } from "../config/config-file-tracker.js";
import { loadCollectorConfiguration } from "../config/configuration.js";
import { findChangedKeys } from "../config/reload-table.js";
import { rereadConfiguration } from "../config/reread.js";
import type { Composition } from "./composition.js";
import type { CollectorContext } from "./context.js";

/**
 * Creates a function that reloads the configuration. The function never rejects, and resolves with whether the new
 * configuration is in effect. An invalid configuration is not applied.
 */
export function createReloader(context: CollectorContext, composition: Composition): () => Promise<boolean> {
  const { live, file, clock, logger } = context;
  const { sources, alerting, backup } = composition;
  const { reloadReport: report, names } = composition.health;
  // Command-line options override parts of `context.config`, and must not count as changes to the file.
  const initial = context.loaded?.config ?? context.config;
  let previous = initial;
  return async () => {
    const files = new ConfigFileTracker();
    const load = (path: string) => loadCollectorConfiguration(path, { files });
    const loaded = rereadConfiguration(file, logger, load, (reason) => report.recordRejection(reason, clock.nowMs()));
    report.setFiles(files);
    if (loaded === undefined) return false;
    const { config: next } = loaded;
    const appliedKeys = findChangedKeys(previous, next, "collector", "applied");
    const alertingKeys = findChangedKeys(previous, next, "collector", "alerting");
    const restartKeys = findChangedKeys(initial, next, "collector", "restart");
    previous = next;

    live.config = next;
    context.onReloaded?.(loaded.written);
    backup.setTimezone(next.notifications.timezone);
    const sourceChanges = await sources.replace(next.sources);
    if (alertingKeys.length > 0 || alerting.problem !== "") await alerting.replace(next);

    // Changes to sources are listed individually.
    const keyChanges = [...appliedKeys, ...alertingKeys]
      .filter((key) => key !== "sources")
      .map((key) => `${key} changed`);
    logger.info({ changes: [...sourceChanges, ...keyChanges] }, "configuration reloaded");
    report.recordSuccess(restartKeys);
    if (restartKeys.length > 0)
      logger.warn({ keys: restartKeys }, `${restartKeys.join(", ")}: restart required to apply the change`);
    names.watch(loaded, sourceChanges.length > 0);
    return alerting.problem === "";
  };
}
