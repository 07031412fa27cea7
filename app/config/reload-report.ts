/**
 * Reports rejected files, changes that have not been applied, and changes that need a restart in `grate status`, /readyz and
 * /metrics, not only in the log. The collector remains ready, since it works with the configuration in force.
 */
import type { MetricFamily } from "../../collector/serve/control-port/prometheus.js";
import { single } from "../../collector/serve/control-port/prometheus.js";
import type { FilesAsRead } from "./files-as-read.js";

/** `grate start` passes the signal on to its child processes. */
const servicePid = () => (process.connected ? process.ppid : process.pid);

/** With the date, because notes may be read much later. */
export function minuteOf(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

export class ReloadReport {
  #files: Pick<FilesAsRead, "changed"> | undefined;
  #rejected: { readonly atMs: number; readonly reason: string } | undefined;
  #waiting: readonly string[] = [];

  /** @param files as last read, whether valid or not */
  constructor(files?: Pick<FilesAsRead, "changed">) {
    this.#files = files;
  }

  /** Replaces the files that were passed to the constructor. */
  read(files: Pick<FilesAsRead, "changed">): void {
    this.#files = files;
  }

  /** The file was rejected; earlier notes about a restart still apply. */
  rejected(reason: string, nowMs: number): void {
    this.#rejected = { atMs: nowMs, reason };
  }

  /** @param waiting keys whose change needs a restart */
  taken(waiting: readonly string[]): void {
    this.#rejected = undefined;
    this.#waiting = waiting;
  }

  /** One line each; none while the current files are in force. */
  messages(): string[] {
    const messages: string[] = [];
    if (this.#rejected !== undefined) {
      const { atMs, reason } = this.#rejected;
      messages.push(`configuration: reload rejected at ${minuteOf(atMs)}, still using the previous one: ${reason}`);
    }
    const changed = this.#files?.changed();
    if (changed !== undefined) {
      messages.push(
        `configuration: ${changed} has changed and is not applied yet; to apply it: kill -HUP ${servicePid()}`,
      );
    }
    if (this.#waiting.length > 0) {
      messages.push(`configuration: restart to apply changes of ${this.#waiting.join(", ")}`);
    }
    return messages;
  }

  families(): MetricFamily[] {
    return [
      single(
        "config_reload_failed",
        "1 if the last reload was rejected and the previous configuration is still in force.",
        this.#rejected === undefined ? 0 : 1,
      ),
      single(
        "config_reload_failed_time_seconds",
        "When the last reload was rejected, epoch seconds; 0 = it was accepted.",
        (this.#rejected?.atMs ?? 0) / 1_000,
      ),
      single("config_restart_needed", "Configuration keys whose change needs a restart.", this.#waiting.length),
    ];
  }
}
