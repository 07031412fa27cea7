/** Interprets the output of `systemctl show`. */
import { EXIT } from "../../core/base/errors.js";

/** A unit's properties. The values of a property that appears several times are separated by line feeds. */
export type UnitProperties = Readonly<Record<string, string | undefined>>;

export interface UnitStatus {
  /** "stopped" means on purpose. "starting" includes waiting for other units at boot. */
  readonly state: "ready" | "stopped" | "starting" | "failing";
  /** How long the current start has taken so far. */
  readonly startingMs: number;
  /** Identifies the last time that the service became ready; "0" if it has not since boot. */
  readonly readyId: string;
  /** Number of automatic restarts since the last manual start. */
  readonly restarts: number;
  /** A sentence about the last failure, or "" if systemd has forgotten it, which it does at each start. */
  readonly cause: string;
}

/** Parses the properties of one unit. */
export function parseProperties(text: string): UnitProperties {
  const properties: Record<string, string> = {};
  for (const [, name = "", value = ""] of text.matchAll(/^(\w+)=(.*)$/gm)) {
    properties[name] = name in properties ? `${properties[name]}\n${value}` : value;
  }
  return properties;
}

/**
 * Summarizes a service's properties.
 * @param uptimeMs the time on systemd's monotonic clock
 */
export function toUnitStatus(unit: UnitProperties, uptimeMs: number): UnitStatus {
  const startedMs = Number(unit["ExecMainStartTimestampMonotonic"] ?? 0) / 1_000;
  return {
    state: findState(unit),
    startingMs: uptimeMs - startedMs,
    readyId: unit["ActiveEnterTimestampMonotonic"] ?? "0",
    restarts: Number(unit["NRestarts"] ?? 0),
    cause: describeFailure(unit),
  };
}

function findState(unit: UnitProperties): UnitStatus["state"] {
  const { ActiveState: state, SubState: step, LoadState: load, Result: result = "" } = unit;
  if (state === "active" || state === "reloading") return "ready";
  if (state === "activating" && step?.startsWith("start")) return "starting";
  if (state !== "inactive" && state !== "failed") return "failing";
  if (load === "masked" || load === "not-found") return "stopped";
  if (load !== "loaded") return "failing";
  if (unit["InactiveExitTimestampMonotonic"] === "0")
    return unit["UnitFileState"] === "enabled" ? "starting" : "stopped";
  // With Restart=always, systemd leaves a service alone only after a stop, which fails if the service was frozen.
  if (unit["Restart"] === "always") return ["start-limit-hit", "resources"].includes(result) ? "failing" : "stopped";
  return state === "failed" ? "failing" : "stopped";
}

function describeFailure(unit: UnitProperties): string {
  const { LoadState: load, Result: result = "", ExecMainStatus: status } = unit;
  if (load !== "loaded") return "systemd cannot load its unit file.";
  if (unit["InactiveExitTimestampMonotonic"] === "0") return "systemd has not started it since the machine booted.";
  if (result === "success") return "";
  if (result === "watchdog") return "It froze, and systemd killed it.";
  if (result === "oom-kill") return "It ran out of memory.";
  if (result === "timeout") return "It took too long to start or stop.";
  if (result === "signal" || result === "core-dump") return `It was killed by signal ${status}.`;
  if (result !== "exit-code") return `systemd reports the result "${result}".`;
  if (status === "0") return "systemd could not prepare its start.";
  return Number(status) === EXIT.config ? "Its configuration is invalid." : `It exited with code ${status}.`;
}
