import type { CollectorHealth } from "../../../collector/health.js";
import type { MetricFamily } from "../../../collector/serve/control-port/prometheus.js";
import { createFamily, createSingleSampleFamily } from "../../../collector/serve/control-port/prometheus.js";
import type { SelfPort } from "../../../collector/serve/ports.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import type { StoreHealth } from "../../../storage/health.js";
import type { TriggerHealth } from "../../../triggers/alerting.js";
import type { ReloadReport } from "../../config/reload-report.js";
import { createStorageFamilies } from "./storage-families.js";

export interface SelfParts {
  readonly version: string;
  readonly sources: () => readonly SourceHealth[];
  readonly collector: () => CollectorHealth;
  readonly triggers: () => TriggerHealth;
  readonly storage: () => readonly StoreHealth[];
  /** Returns the reason why triggers are not being evaluated, or "" if evaluation is running. */
  readonly triggersError: () => string;
  /** Lists problems that affect query results. */
  readonly queries: () => readonly string[];
  readonly reload: Pick<ReloadReport, "messages" | "families">;
  readonly nowMs: () => number;
}

/** Combines the health of all parts of the collector into the status and metrics that the servers report. */
export function createSelfPort(parts: SelfParts): SelfPort {
  const { version, sources, collector, triggers, storage, triggersError, queries, reload, nowMs } = parts;
  return {
    version,
    sources,
    health() {
      const frames = collector();
      const { journal, receivers, blindSpots, notes } = triggers();
      const fatal = [triggersError(), journal.ok ? "" : `alerts: ${journal.message}; changes exist only in memory`];
      // Notifications stay queued and are sent later, so the collector remains ready.
      const warnings = receivers
        .filter(({ message }) => message !== "")
        .map(({ receiver, queued, message }) => `receiver ${receiver}: ${message}; ${queued} notifications queued`);
      for (const { receiver, testFailure } of receivers) {
        if (testFailure === undefined) continue;
        warnings.push(
          `receiver ${receiver}: the last test failed: ${testFailure}; to try again, run: grate notify-test ${receiver}`,
        );
      }
      // Store errors are only warnings, because data that a store cannot accept is buffered on disk. The collector
      // reports buffering failures separately.
      const stores = storage().filter(({ message }) => message !== "");
      warnings.push(...stores.map(({ store, message }) => `storage ${store}: ${message}`));
      const errors = fatal.filter((message) => message !== "");
      warnings.push(...blindSpots, ...notes, ...queries());
      return {
        ready: frames.ready && errors.length === 0,
        messages: [...frames.messages, ...errors, ...warnings, ...reload.messages()],
        counters: frames.counters,
      };
    },
    triggersWithoutData: () => triggers().triggersWithoutData,
    stores() {
      const { unarchivedSinceMs = 0, archiveFailing = 0 } = collector().counters;
      // The first store receives samples as they leave the window. The other stores copy their samples from the first
      // store.
      return storage().map(({ store, message, counters }, i) => ({
        name: store,
        isFailing: message !== "" || (i === 0 && archiveFailing > 0),
        behindMs: i > 0 ? (counters["behindMs"] ?? 0) : unarchivedSinceMs && Math.max(0, nowMs() - unarchivedSinceMs),
      }));
    },
    receivers: () =>
      triggers().receivers.map(({ receiver, queued, message, isUntested, testFailure }) => {
        const isFailing = message !== "" || testFailure !== undefined;
        return { name: receiver, isFailing, ...(isUntested && { isUntested }), queued };
      }),
    families: () => [...createTriggerFamilies(triggers()), ...createStorageFamilies(storage()), ...reload.families()],
  };
}

function createTriggerFamilies(health: TriggerHealth): MetricFamily[] {
  const queued = health.receivers.map(({ receiver, queued }) => ({ labels: { receiver }, value: queued }));
  return [
    createSingleSampleFamily("triggers", "Active triggers.", health.triggers),
    createSingleSampleFamily("trigger_evaluations_total", "Total number of trigger evaluations.", health.evaluations),
    createSingleSampleFamily("trigger_failures_total", "Failed trigger evaluations.", health.failures),
    createSingleSampleFamily(
      "trigger_evaluation_seconds",
      "Duration of the last evaluation.",
      health.lastEvaluationMs / 1_000,
    ),
    createSingleSampleFamily("commands_running", "Running commands.", health.commands.running),
    createSingleSampleFamily("commands_waiting", "Queued commands.", health.commands.waiting),
    createFamily("notifications_queued", "Queued notifications by receiver.", queued),
  ];
}
