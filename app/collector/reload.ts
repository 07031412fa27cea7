/** Applies a changed configuration on SIGHUP, except for the keys that need a restart; see config/reload-table.ts. */
import { loadCollectorConfiguration } from "../config/configuration.js";
import { FilesAsRead } from "../config/files-as-read.js";
import { findChangedKeys } from "../config/reload-table.js";
import { rereadConfiguration } from "../config/reread.js";
import type { Composition } from "./composition.js";
import type { CollectorContext } from "./context.js";

/** Creates a function that reloads the configuration. It never rejects; an invalid configuration changes nothing. */
export function reloader(context: CollectorContext, composition: Composition): () => Promise<void> {
  const { live, file, clock, logger } = context;
  const { sources, alerting, backup } = composition;
  const { reloadReport: report, names } = composition.health;
  // Command-line options override parts of `context.config`, and must not count as changes of the file.
  const started = context.loaded?.config ?? context.config;
  let previous = started;
  return async () => {
    const files = new FilesAsRead();
    const load = (path: string) => loadCollectorConfiguration(path, { files });
    const loaded = rereadConfiguration(file, logger, load, (reason) => report.rejected(reason, clock.nowMs()));
    report.read(files);
    if (loaded === undefined) return;
    const { config: next } = loaded;
    const appliedKeys = findChangedKeys(previous, next, "collector", "applied");
    const alertingKeys = findChangedKeys(previous, next, "collector", "alerting");
    const restartKeys = findChangedKeys(started, next, "collector", "restart");
    previous = next;

    live.config = next;
    backup.setTimezone(next.notifications.timezone);
    const sourceChanges = await sources.replace(next.sources);
    if (alertingKeys.length > 0 || alerting.fault !== "") await alerting.replace(next);

    // Changes of sources are listed individually.
    const keyChanges = [...appliedKeys, ...alertingKeys]
      .filter((key) => key !== "sources")
      .map((key) => `${key} changed`);
    logger.info({ changes: [...sourceChanges, ...keyChanges] }, "configuration reloaded");
    report.taken(restartKeys);
    if (restartKeys.length > 0)
      logger.warn({ keys: restartKeys }, `${restartKeys.join(", ")}: the change needs a restart`);
    names.watch(loaded, sourceChanges.length > 0);
  };
}
