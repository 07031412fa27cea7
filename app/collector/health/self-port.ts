/** Combines the health of all parts of the collector. */
import type { CollectorHealth } from "../../../collector/health.js";
import type { MetricFamily } from "../../../collector/serve/control-port/prometheus.js";
import { family, single } from "../../../collector/serve/control-port/prometheus.js";
import type { SelfPort } from "../../../collector/serve/ports.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import type { StoreHealth } from "../../../storage/health.js";
import type { TriggerHealth } from "../../../triggers/alerting.js";
import type { ReloadReport } from "../../config/reload-report.js";
import { storageFamilies } from "./storage-families.js";

export interface SelfParts {
  readonly version: string;
  readonly sources: () => readonly SourceHealth[];
  readonly collector: () => CollectorHealth;
  readonly triggers: () => TriggerHealth;
  readonly storage: () => readonly StoreHealth[];
  /** Why triggers are not evaluated; "" if they are. */
  readonly triggersFault: () => string;
  /** Faults that affect answers to queries. */
  readonly queries: () => readonly string[];
  readonly reload: Pick<ReloadReport, "messages" | "families">;
  readonly nowMs: () => number;
}

export function selfPort(parts: SelfParts): SelfPort {
  const { version, sources, collector, triggers, storage, triggersFault, queries, reload, nowMs } = parts;
  return {
    version,
    sources,
    health() {
      const frames = collector();
      const { journal, receivers, blindSpots, notes } = triggers();
      const fatal = [triggersFault(), journal.ok ? "" : `alerts: ${journal.message}; changes are only in memory`];
      // Notifications stay queued and are sent later, so the collector remains ready.
      const warnings = receivers
        .filter(({ message }) => message !== "")
        .map(({ receiver, queued, message }) => `receiver ${receiver}: ${message}; ${queued} notifications queued`);
      // Data that a store cannot accept waits on disk; if that fails too, the collector reports it.
      const stores = storage().filter(({ message }) => message !== "");
      warnings.push(...stores.map(({ store, message }) => `storage ${store}: ${message}`));
      const faults = fatal.filter((message) => message !== "");
      warnings.push(...blindSpots, ...notes, ...queries());
      return {
        ready: frames.ready && faults.length === 0,
        messages: [...frames.messages, ...faults, ...warnings, ...reload.messages()],
        counters: frames.counters,
      };
    },
    stores() {
      const { unarchivedSinceMs = 0, archiveFailing = 0 } = collector().counters;
      // The first store gets samples as they leave the window; the others follow it.
      return storage().map(({ store, message, counters }, i) => ({
        name: store,
        isFailing: message !== "" || (i === 0 && archiveFailing > 0),
        behindMs: i > 0 ? (counters["behindMs"] ?? 0) : unarchivedSinceMs && Math.max(0, nowMs() - unarchivedSinceMs),
      }));
    },
    receivers: () =>
      triggers().receivers.map(({ receiver, queued, message }) => {
        return { name: receiver, isFailing: message !== "", queued };
      }),
    families: () => [...triggerFamilies(triggers()), ...storageFamilies(storage()), ...reload.families()],
  };
}

function triggerFamilies(health: TriggerHealth): MetricFamily[] {
  const queued = health.receivers.map(({ receiver, queued }) => ({ labels: { receiver }, value: queued }));
  return [
    single("triggers", "Active triggers.", health.triggers),
    single("trigger_evaluations_total", "Evaluations of all triggers.", health.evaluations),
    single("trigger_failures_total", "Failed trigger evaluations.", health.failures),
    single("trigger_evaluation_seconds", "Duration of the last evaluation.", health.lastEvaluationMs / 1_000),
    single("commands_running", "Running commands.", health.commands.running),
    single("commands_waiting", "Queued commands.", health.commands.waiting),
    family("notifications_queued", "Queued notifications by receiver.", queued),
  ];
}
