/**
 * Whether the collector does its work. If one of several sources fails, that is a problem of the source; a collector that
 * receives nothing at all, or cannot store what it receives, is not ready.
 */
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import type { SelfPort } from "../ports.js";

/** The beginning of the only reason that is not a fault of the collector itself. */
export const NO_SOURCE_WORKS = "no source works";

export interface Readiness {
  readonly ready: boolean;
  /** Why not, in words. */
  readonly reasons: readonly string[];
  /** Problems that do not make the collector unready, such as waiting mail. */
  readonly notes: readonly string[];
  readonly sources: readonly SourceAge[];
}

export interface SourceAge {
  readonly name: string;
  readonly type: string;
  readonly state: SourceHealth["state"];
  /** Since its newest frame, seconds; null before the first. */
  readonly ageSeconds: number | null;
  readonly message: string;
}

export function readiness(self: SelfPort, nowMs: number): Readiness {
  const sources = self.sources();
  const health = self.health();
  const reasons = health.ready ? [] : [...health.messages];
  if (sources.length > 0 && sources.every((source) => source.state !== "ok")) {
    reasons.push(`${NO_SOURCE_WORKS}: ${sources.map((source) => `${source.name} is ${source.state}`).join(", ")}`);
  }
  const notes = health.ready ? health.messages : [];
  return { ready: reasons.length === 0, reasons, notes, sources: sources.map((source) => sourceAge(source, nowMs)) };
}

function sourceAge(source: SourceHealth, nowMs: number): SourceAge {
  const { name, type, state, message, lastFrameMs } = source;
  return { name, type, state, message, ageSeconds: lastFrameMs === 0 ? null : (nowMs - lastFrameMs) / 1_000 };
}
