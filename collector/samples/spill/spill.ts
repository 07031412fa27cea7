/**
 * Moves recent frames to the archive when the oldest has waited for ten minutes (by default), or earlier if memory fills. The
 * main loop only builds the parts; the archive works elsewhere, and others have their turn between two parts.
 *
 * The order ensures that a crash at any point neither loses nor duplicates anything:
 * 1. the log begins a new segment for further frames;
 * 2. the archive takes all frames up to now; repeating this does no harm;
 * 3. when the frames can be read from the archive, the window may remove them, and the log deletes the older segments.
 */
import { type Clock, sleep } from "../../../core/base/clock.js";
import { messageOf } from "../../../core/base/errors.js";
import type { Logger } from "../../../core/base/log.js";
import type { Archive, SeriesBatch, SummaryTable } from "../../../core/model/history/archive.js";
import type { RecentWindow } from "../window/recent-window.js";
import { SampleMemory } from "../window/sample-memory.js";

/** One append, and one transaction of the archive. 1,000 hosts with 39 metrics need 80 of them in ten minutes. */
export const SAMPLES_PER_PART = 20_000;

/** Samples taken from the window in one turn, in less than a millisecond; several slices make a part. */
export const SAMPLES_PER_SLICE = 4_000;

/** How often dueInMs asks for a tick during a spill; the end of the spill sets the next time. */
const POLL_WHILE_RUNNING_MS = 1_000;

/** The first pause after a failure, doubled with each further one. */
const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 60_000;

export interface SpillOptions {
  readonly archive: Archive;
  readonly window: Pick<RecentWindow, "batches" | "needsSpill">;
  /** Time from the oldest waiting frame to its spill. Without new frames, spills still run at this interval, for summaries. */
  readonly everyMs: number;
  /** Approximate number of samples passed to the archive at a time. */
  readonly samplesPerPart: number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Begins a new segment of the log for further frames. */
  readonly endSegment: () => void;
  /** Summaries that the archive does not have yet, for endSpill; onSummariesTaken is called when it has them. */
  readonly takeSummaries: () => readonly SummaryTable[];
  readonly onSummariesTaken: (summaries: readonly SummaryTable[]) => void;
  /** Frames up to this number are archived and can be read there. */
  readonly onArchived: (through: number) => void;
}

export interface SpillFailure {
  /** Time of the first failed attempt, epoch ms. */
  readonly sinceMs: number;
  readonly message: string;
}

export class Spill {
  readonly #options: SpillOptions;
  readonly #stopped = new AbortController();
  /** Frames that are archived but cannot be read there yet. Ascending. */
  readonly #settling: { readonly through: number; readonly visibleAtMs: number }[] = [];
  #dueAtMs: number;
  /** The last spill took frames up to this one. */
  #takenThrough = 0;
  /** Since when a frame has been waiting that the last spill did not take; Infinity: none. */
  #waitingSinceMs = Number.POSITIVE_INFINITY;
  #running: Promise<void> | undefined;
  /** The archive rejected the summaries of the last spill; logged once. */
  #endFailed = false;
  /** The current attempts take frames up to this one; 0: none. */
  #through = 0;
  #retryMs = RETRY_FIRST_MS;
  /** undefined while all is well. */
  failure: SpillFailure | undefined;
  /** Spills done since the start. */
  spills = 0;
  /** How many in a row began before they were due, because memory filled. */
  earlySpills = 0;
  /** Attempts that failed since the start. */
  failures = 0;
  /** Samples handed to the archive since the start, repetitions included. */
  samples = 0;

  constructor(options: SpillOptions) {
    this.#options = options;
    this.#dueAtMs = options.clock.monotonicMs() + options.everyMs;
  }

  get running(): boolean {
    return this.#running !== undefined;
  }

  /** Time until the next tick has something to do, apart from new frames; Infinity after the stop. */
  get dueInMs(): number {
    if (this.#stopped.signal.aborted) return Number.POSITIVE_INFINITY;
    if (this.running) return POLL_WHILE_RUNNING_MS;
    const visibleAtMs = this.#settling[0]?.visibleAtMs ?? Number.POSITIVE_INFINITY;
    return Math.max(0, Math.min(this.#dueAtMs, visibleAtMs) - this.#options.clock.monotonicMs());
  }

  /** For frames restored from the log. @param waitedMs how long the oldest has waited */
  resume(waitedMs: number): void {
    this.#waitingSinceMs = this.#options.clock.monotonicMs() - Math.max(0, waitedMs);
    this.#dueAtMs = this.#waitingSinceMs + this.#options.everyMs;
  }

  /** The next tick spills. */
  request(): void {
    const { clock, everyMs } = this.#options;
    this.#dueAtMs = Math.min(this.#dueAtMs, clock.monotonicMs());
    // If a spill is running, its end uses this to schedule the next one.
    this.#waitingSinceMs = Math.min(this.#waitingSinceMs, clock.monotonicMs() - everyMs);
  }

  /**
   * Checks whether there is something to do; call it some time after each frame, and when dueInMs has passed.
   * @param frameNumber of the newest frame
   */
  tick(frameNumber: number): void {
    const nowMs = this.#options.clock.monotonicMs();
    this.#settle(nowMs);
    this.#noteWaiting(frameNumber, nowMs);
    if (this.running || this.#stopped.signal.aborted) return;
    const isDue = nowMs >= this.#dueAtMs;
    const isEarly = this.failure === undefined && this.#settling.length === 0 && this.#options.window.needsSpill;
    if (!isDue && !isEarly) return;
    this.earlySpills = isDue ? 0 : this.earlySpills + 1;
    void this.#begin(frameNumber);
  }

  /** During a spill, or before it is repeated, its end decides when the next one is due. */
  #noteWaiting(frameNumber: number, nowMs: number): void {
    if (frameNumber <= this.#takenThrough || this.#waitingSinceMs !== Number.POSITIVE_INFINITY) return;
    this.#waitingSinceMs = nowMs;
    if (this.#through === 0 && this.#dueAtMs > nowMs) this.#dueAtMs = nowMs + this.#options.everyMs;
  }

  /**
   * Spills once more, up to this frame, and stops.
   * @param limitMs resolves after this time, even if it is not finished
   */
  async finish(frameNumber: number, limitMs: number): Promise<void> {
    const { clock } = this.#options;
    const limit = sleep(clock, limitMs, this.#stopped.signal);
    const last = async () => {
      await this.#running;
      // After a failure, the same frames are tried once more first.
      if (this.#through !== 0 && !this.#stopped.signal.aborted) await this.#begin(frameNumber);
      if (this.failure === undefined && !this.#stopped.signal.aborted) await this.#begin(frameNumber);
    };
    await Promise.race([last(), limit]);
    this.stop();
  }

  #begin(frameNumber: number): Promise<void> {
    // A retry takes the same frames, because the log was split after them.
    if (this.#through === 0) {
      this.#through = frameNumber;
      this.#takenThrough = frameNumber;
      this.#waitingSinceMs = Number.POSITIVE_INFINITY;
      this.#options.endSegment();
    }
    this.#running = this.#run(this.#through)
      .catch((error: unknown) => this.#failed(error))
      .finally(() => {
        this.#running = undefined;
      });
    return this.#running;
  }

  /** Starts no further part; the archive still completes the current one. Idempotent. */
  stop(): void {
    this.#stopped.abort();
  }

  async #run(through: number): Promise<void> {
    const { archive, window, clock, everyMs, samplesPerPart } = this.#options;
    const { signal } = this.#stopped;
    const samplesBefore = this.samples;
    try {
      // New for each attempt: after a failure, the memory may still be in use.
      const memory = new SampleMemory();
      let part: SeriesBatch[] = [];
      let samples = 0;
      const append = async () => {
        await archive.append(part);
        memory.takeBack();
        this.samples += samples;
        part = [];
        samples = 0;
      };
      for (const slice of window.batches(through, Math.min(samplesPerPart, SAMPLES_PER_SLICE), memory)) {
        for (const batch of slice) samples += batch.series.timesMs.length;
        part.push(...slice);
        // Passing on a part also takes time, so it gets a turn of its own.
        await sleep(clock, 0, signal);
        if (signal.aborted) return;
        if (samples >= samplesPerPart) await append();
        if (signal.aborted) return;
      }
      if (samples > 0) await append();
    } catch (error) {
      if (!signal.aborted) this.#failed(error);
      return;
    }
    await this.#end();
    this.spills++;
    this.#through = 0;
    // If a full memory has dropped the frames of a failed attempt, nothing was sent, and the archive still counts as failing.
    if (this.samples > samplesBefore) this.#recovered();
    this.#dueAtMs =
      this.failure === undefined
        ? Math.min(this.#waitingSinceMs, clock.monotonicMs()) + everyMs
        : clock.monotonicMs() + this.#retryMs;
    this.#settling.push({ through, visibleAtMs: clock.monotonicMs() + archive.traits.visibilityDelayMs });
    this.#settle(clock.monotonicMs());
  }

  /** Rejected summaries are sent again with the next ones; samples do not wait for them. */
  async #end(): Promise<void> {
    const { archive, takeSummaries, onSummariesTaken, logger } = this.#options;
    if (archive.endSpill === undefined) return;
    const summaries = takeSummaries();
    try {
      await archive.endSpill(summaries);
      onSummariesTaken(summaries);
      this.#endFailed = false;
    } catch (error) {
      if (!this.#endFailed) logger.warn({ err: error }, "summaries of clusters wait for the next spill");
      this.#endFailed = true;
    }
  }

  #settle(nowMs: number): void {
    for (let first = this.#settling[0]; first !== undefined; first = this.#settling[0]) {
      if (nowMs < first.visibleAtMs) return;
      this.#settling.shift();
      this.#options.onArchived(first.through);
    }
  }

  #failed(error: unknown): void {
    const { archive, clock, logger } = this.#options;
    const message = `archive ${archive.traits.name}: ${messageOf(error)}`;
    this.failures++;
    if (this.failure?.message !== message) logger.error({ err: error }, "storing history failed, will retry");
    this.failure = { sinceMs: this.failure?.sinceMs ?? clock.nowMs(), message };
    this.#dueAtMs = clock.monotonicMs() + this.#retryMs;
    this.#retryMs = Math.min(this.#retryMs * 2, RETRY_MAX_MS);
  }

  #recovered(): void {
    if (this.failure !== undefined) this.#options.logger.info("history is being stored again");
    this.failure = undefined;
    this.#retryMs = RETRY_FIRST_MS;
  }
}
