/** Applies a changed configuration on SIGHUP, except for settings that need a restart. */
import { type PeopleConfig, peopleShape } from "../../collector/people/config.js";
import { type PolicyConfig, policyShape } from "../../triggers/policy/config.js";
import { loadCollectorConfiguration } from "../config/configuration.js";
import { FilesAsRead } from "../config/files-as-read.js";
import { changedKeys, rereadConfiguration } from "../config/reread.js";
import type { Composition } from "./composition.js";
import { claimsOf } from "./source-claims.js";

/** Changes of these need a restart. */
const FIXED = [
  "window",
  "window-memory",
  "spill-every",
  "forget-after",
  "sync",
  "limits",
  "labels",
  "host-names",
  "jobs",
  "storage",
  "serve",
  "backup",
] as const;
/** Changes of these replace the alerting. */
const TRIGGERING = [
  "triggers",
  "trigger-packs",
  "infra",
  "pools",
  "groups",
  "receivers",
  "commands",
  "resources",
  ...(Object.keys(policyShape) as (keyof PolicyConfig)[]),
] as const;

/** Read for each request, so changes apply at once. */
const PEOPLE = Object.keys(peopleShape) as (keyof PeopleConfig)[];

/** @returns a function that reloads the configuration. It never rejects; an invalid configuration changes nothing */
export function reloader(composition: Composition): () => Promise<void> {
  const { given, collector, scheduler, jobs, sources, triggers, report, names } = composition;
  const { config: started, file, clock, logger } = given;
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
    const evaluating = changedKeys(inForce, next, TRIGGERING);
    if (evaluating.length > 0 || triggers.fault !== "") await triggers.replace(next);
    const changed = [...changedKeys(inForce, next, PEOPLE), ...evaluating];
    inForce = next;
    logger.info({ changes: [...changes, ...changed.map((key) => `${key} changed`)] }, "configuration reloaded");
    const fixed = changedKeys(started, next, FIXED);
    report.taken(fixed);
    if (fixed.length > 0) logger.warn({ keys: fixed }, `${fixed.join(", ")}: the change needs a restart`);
    names.watch(loaded, changes.length > 0);
  };
}
