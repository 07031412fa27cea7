/** Applies a changed configuration on SIGHUP, except for settings that need a restart. */
import { loadCollectorConfiguration } from "../config/configuration.js";
import { FilesAsRead } from "../config/files-as-read.js";
import { findChangedKeys } from "../config/reload-table.js";
import { rereadConfiguration } from "../config/reread.js";
import type { Composition } from "./composition.js";
import { claimsOf } from "./sources/source-claims.js";

/** @returns a function that reloads the configuration. It never rejects; an invalid configuration changes nothing */
export function reloader(composition: Composition): () => Promise<void> {
  const { given, collector, scheduler, jobs, sources, triggers, report, names } = composition;
  const { file, clock, logger } = given;
  // Command-line options override parts of `given.config`, and must not count as changes of the file.
  const started = given.loaded?.config ?? given.config;
  let inForce = started;
  return async () => {
    const files = new FilesAsRead();
    const load = (path: string) => loadCollectorConfiguration(path, { files });
    const loaded = rereadConfiguration(file, logger, load, (reason) => report.rejected(reason, clock.nowMs()));
    report.read(files);
    if (loaded === undefined) return;
    const { config: next } = loaded;
    composition.people = next;
    composition.pools = next.pools;
    const changes = await sources.replace(next.sources);
    collector.setSources(claimsOf(next.sources));
    for (const each of [scheduler, jobs]) each.setSources(next.sources.map(({ name }) => name));
    const evaluating = findChangedKeys(inForce, next, "collector", "alerting");
    if (evaluating.length > 0 || triggers.fault !== "") await triggers.replace(next);
    // Changes of sources are already listed individually.
    const applied = findChangedKeys(inForce, next, "collector", "applied").filter((key) => key !== "sources");
    const changed = [...applied, ...evaluating];
    inForce = next;
    logger.info({ changes: [...changes, ...changed.map((key) => `${key} changed`)] }, "configuration reloaded");
    const fixed = findChangedKeys(started, next, "collector", "restart");
    report.taken(fixed);
    if (fixed.length > 0) logger.warn({ keys: fixed }, `${fixed.join(", ")}: the change needs a restart`);
    names.watch(loaded, changes.length > 0);
  };
}
