import type { MetricFamily } from "../../collector/serve/control-port/prometheus.js";
import { createSingleSampleFamily } from "../../collector/serve/control-port/prometheus.js";
import type { ConfigFileTracker } from "./config-file-tracker.js";

/** Returns the command that reloads this process. */
function formatReloadCommand(): string {
  // The runtime directory of each unit is named after the unit.
  const unit = /\/(grate-(?:collector|viewer))(?::|$)/.exec(process.env["RUNTIME_DIRECTORY"] ?? "")?.[1];
  if (unit !== undefined) return `systemctl reload ${unit}`;
  // `grate start` forwards the signal to its child processes.
  return `kill -HUP ${process.connected ? process.ppid : process.pid}`;
}

/** Formats a time to the minute, in UTC. The date is included, because messages may be read much later. */
export function formatUtcMinute(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/**
 * Exposes reload problems through `grate status`, /readyz and /metrics in addition to the log: rejected files,
 * unapplied changes, and changes that require a restart. The collector remains ready because it keeps running with the
 * active configuration.
 */
export class ReloadReport {
  #files: Pick<ConfigFileTracker, "findChanged"> | undefined;
  #rejection: { readonly atMs: number; readonly reason: string } | undefined;
  #restartKeys: readonly string[] = [];

  /**
   * Creates an empty report.
   * @param files the most recently read files, whether or not they were valid
   */
  constructor(files?: Pick<ConfigFileTracker, "findChanged">) {
    this.#files = files;
  }

  /** Sets the files to check for changes, replacing those passed to the constructor. */
  setFiles(files: Pick<ConfigFileTracker, "findChanged">): void {
    this.#files = files;
  }

  /** Records that the configuration file was rejected. Any earlier "restart required" message remains in effect. */
  recordRejection(reason: string, nowMs: number): void {
    this.#rejection = { atMs: nowMs, reason };
  }

  /**
   * Records that the configuration file was accepted.
   * @param restartKeys changed keys that require a restart
   */
  recordSuccess(restartKeys: readonly string[]): void {
    this.#rejection = undefined;
    this.#restartKeys = restartKeys;
  }

  /** Returns a message if the last reload was rejected, or an empty list otherwise. */
  listRejection(): string[] {
    if (this.#rejection === undefined) return [];
    const { atMs, reason } = this.#rejection;
    return [
      `configuration: reload rejected at ${formatUtcMinute(atMs)}, still using the previous configuration: ${reason}`,
    ];
  }

  /** Returns one line for each problem. The list is empty if the files on disk match the active configuration. */
  messages(): string[] {
    const messages = this.listRejection();
    const changed = this.#files?.findChanged();
    if (changed !== undefined) {
      messages.push(
        `configuration: ${changed} has changed but has not been reloaded; to reload it, run: ${formatReloadCommand()}`,
      );
    }
    if (this.#restartKeys.length > 0) {
      messages.push(`configuration: restart to apply changes to ${this.#restartKeys.join(", ")}`);
    }
    return messages;
  }

  families(): MetricFamily[] {
    return [
      createSingleSampleFamily(
        "config_reload_failed",
        "1 if the last reload was rejected and the previous configuration is still active.",
        this.#rejection === undefined ? 0 : 1,
      ),
      createSingleSampleFamily(
        "config_reload_failed_time_seconds",
        "Unix time at which the last reload was rejected, or 0 if it succeeded.",
        (this.#rejection?.atMs ?? 0) / 1_000,
      ),
      createSingleSampleFamily(
        "config_restart_needed",
        "Number of changed configuration keys that require a restart to take effect.",
        this.#restartKeys.length,
      ),
    ];
  }
}
