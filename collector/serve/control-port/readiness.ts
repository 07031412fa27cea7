import type { SourceHealth } from "../../../core/model/hosts/source.js";
import { definePublicFields } from "../../../core/public/fields.js";
import { toPublicProblems, toPublicSourceError } from "../../../core/public/status.js";
import type { SelfPort } from "../ports.js";

/**
 * Prefix of the not-ready reason given when all sources are failing. All other reasons indicate a problem in the
 * collector itself.
 */
export const NO_WORKING_SOURCE = "no source is working";

export interface Readiness {
  readonly ready: boolean;
  /** Human-readable reasons why the collector is not ready. */
  readonly reasons: readonly string[];
  /** Problems that do not affect readiness, such as queued mail. */
  readonly notes: readonly string[];
  readonly sources: readonly SourceAge[];
}

export interface SourceAge {
  readonly name: string;
  readonly type: string;
  readonly state: SourceHealth["state"];
  /** Seconds since the source's newest frame; null until the first frame arrives. */
  readonly ageSeconds: number | null;
  readonly message: string;
}

/**
 * Determines whether the collector is ready. A single failing source among several does not affect readiness, but a
 * collector that receives no data at all, or cannot store what it receives, is not ready.
 */
export function checkReadiness(self: SelfPort, nowMs: number): Readiness {
  const sources = self.sources();
  const health = self.health();
  const reasons = health.ready ? [] : [...health.messages];
  if (sources.length > 0 && sources.every((source) => source.state !== "ok")) {
    reasons.push(`${NO_WORKING_SOURCE}: ${sources.map((source) => `${source.name} is ${source.state}`).join(", ")}`);
  }
  const notes = health.ready ? health.messages : [];
  return { ready: reasons.length === 0, reasons, notes, sources: sources.map((source) => toSourceAge(source, nowMs)) };
}

function toSourceAge(source: SourceHealth, nowMs: number): SourceAge {
  const { name, type, state, message, lastFrameMs } = source;
  return { name, type, state, message, ageSeconds: lastFrameMs === 0 ? null : (nowMs - lastFrameMs) / 1_000 };
}

const toPublicSourceAge = definePublicFields<SourceAge>({
  name: "public",
  type: "public",
  state: "public",
  ageSeconds: "public",
  message: toPublicSourceError,
});

/** Returns the public version of a readiness report. */
export const toPublicReadiness = definePublicFields<Readiness>({
  ready: "public",
  reasons: toPublicProblems,
  notes: toPublicProblems,
  sources: (sources) => sources.map(toPublicSourceAge),
});
