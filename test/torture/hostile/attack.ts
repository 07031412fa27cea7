import { setTimeout as sleep } from "node:timers/promises";
import { systemClock } from "../../../core/base/clock.js";
import type { Outcome } from "./clients.js";

export interface EntryPoint {
  readonly name: string;
  /** The fraction of all inputs that go to this entry point. */
  readonly share: number;
  /** Number of inputs sent concurrently. */
  readonly concurrency: number;
  /** Returns the number of polls served so far. Only set for entry points where the collector polls the test. */
  readonly served?: () => number;
  /** Sends the next input. */
  readonly send?: () => Promise<Outcome>;
}

/**
 * How far an entry point may get ahead of the slowest entry point, as a fraction of its quota. The limit keeps the
 * input mix constant.
 */
const LEAD_FRACTION_MAX = 0.005;
/** Additional lead allowed, in inputs, so that entry points with small quotas do not wait for each other. */
const LEAD_INPUTS = 10;
const PAUSE_MS = 20;

/** An attack that sends inputs to all entry points at the same pace, and counts the outcomes. */
export class Attack {
  readonly #lanes: Lane[];

  constructor(entryPoints: readonly EntryPoint[], count: number) {
    this.#lanes = entryPoints.map(
      (entryPoint) => new Lane(entryPoint, Math.max(1, Math.round(count * entryPoint.share))),
    );
  }

  get sent(): number {
    return this.#lanes.reduce((sum, lane) => sum + lane.sent, 0);
  }

  get isOver(): boolean {
    return this.#getMinProgress() >= 1;
  }

  /**
   * Sends inputs until every entry point has received its quota.
   * @param isEnough stops the attack early when it returns true
   */
  async run(isEnough: () => boolean): Promise<void> {
    const workers = this.#lanes.flatMap((lane) =>
      Array.from({ length: lane.entryPoint.concurrency }, async () => {
        while (!isEnough() && !this.isOver) {
          if (
            lane.entryPoint.send === undefined ||
            lane.progress >= Math.min(1, this.#getMinProgress() + LEAD_FRACTION_MAX + LEAD_INPUTS / lane.quota)
          )
            await sleep(PAUSE_MS);
          else await lane.sendNext(lane.entryPoint.send);
        }
      }),
    );
    await Promise.all(workers);
  }

  outcomes(outcome: Outcome): number {
    return this.#lanes.reduce((sum, { outcomes }) => sum + (outcomes[outcome] ?? 0), 0);
  }

  formatTable(): string {
    return [
      `${"entry point".padEnd(24)}${["inputs", "answered", "refused", "busy", "closed", "left", "fault", "silent", "slowest"].map((heading) => heading.padStart(10)).join("")}`,
      ...this.#lanes.map(String),
    ].join("\n");
  }

  #getMinProgress(): number {
    return Math.min(...this.#lanes.map(({ progress }) => progress));
  }
}

class Lane {
  readonly outcomes: Partial<Record<Outcome, number>> = {};
  #started = 0;
  #slowestMs = 0;

  constructor(
    readonly entryPoint: EntryPoint,
    readonly quota: number,
  ) {}

  get sent(): number {
    return Math.min(this.quota, this.entryPoint.served?.() ?? this.#started);
  }

  get progress(): number {
    return this.sent / this.quota;
  }

  async sendNext(send: () => Promise<Outcome>): Promise<void> {
    this.#started++;
    const startMs = systemClock.monotonicMs();
    const outcome = await send();
    this.outcomes[outcome] = (this.outcomes[outcome] ?? 0) + 1;
    this.#slowestMs = Math.max(this.#slowestMs, systemClock.monotonicMs() - startMs);
  }

  toString(): string {
    const { answered, refused, busy, closed, left, fault, silent } = this.outcomes;
    const counts = [this.sent, answered, refused, busy, closed, left, fault, silent].map((count) => `${count ?? ""}`);
    const slowest = this.#slowestMs === 0 ? "" : `${(this.#slowestMs / 1_000).toFixed(1)} s`;
    return this.entryPoint.name.padEnd(24) + [...counts, slowest].map((text) => text.padStart(10)).join("");
  }
}
