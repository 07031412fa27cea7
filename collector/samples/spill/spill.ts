import { type Clock, sleep } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import type { Logger } from "../../../core/base/log.js";
import type { Archive, SeriesBatch, SummaryTable } from "../../../core/model/history/archive.js";
import type { RecentWindow } from "../window/recent-window.js";
import { SampleMemory } from "../window/sample-memory.js";

/**
 * Number of samples per append, which is one archive transaction. 1,000 hosts with 39 metrics need 80 appends every ten
 * minutes.
 */
export const SAMPLES_PER_PART = 20_000;

/**
 * Number of samples read from the window per event-loop turn, which takes less than a millisecond. Several slices make
 * up a part.
 */
export const SAMPLES_PER_SLICE = 4_000;

/**
 * Tick interval that dueInMs returns while a spill is running. The actual due time is not known until the spill ends.
 */
const POLL_WHILE_RUNNING_MS = 1_000;

/** Delay before the first retry. It doubles after each additional failure. */
const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 60_000;

export interface SpillOptions {
  readonly archive: Archive;
  readonly window: Pick<RecentWindow, "batches" | "needsSpill">;
  /**
   * How long the oldest pending frame waits before it is spilled. Even without new frames, spills run at this interval
   * to write summaries.
   */
  readonly everyMs: number;
  /** Approximate number of samples passed to the archive at a time. */
  readonly samplesPerPart: number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Starts a new log segment for subsequent frames. */
  readonly endSegment: () => void;
  /**
   * Returns the summaries that have not been archived yet, to be passed to endSpill. onSummariesTaken is called once
   * the archive has accepted them.
   */
  readonly takeSummaries: () => readonly SummaryTable[];
  readonly onSummariesTaken: (summaries: readonly SummaryTable[]) => void;
  /** Called once all frames up to the given sequence number are readable from the archive. */
  readonly onArchived: (through: number) => void;
}

export interface SpillFailure {
  /** Time of the first failed attempt, epoch ms. */
  readonly sinceMs: number;
  readonly message: string;
}

/**
 * Moves recent frames to the archive when the oldest frame has waited for ten minutes (by default), or earlier if
 * memory fills up. The main loop only builds the parts, yielding between them; the archive does its work elsewhere.
 *
 * The order of the steps ensures that a crash at any point does not lose or duplicate data:
 * 1. The log starts a new segment for subsequent frames.
 * 2. The archive stores all frames so far; this step is idempotent.
 * 3. Once the frames can be read from the archive, the window may remove them, and the log deletes the older segments.
 */
export class Spill {
  readonly #options: SpillOptions;
  readonly #stopped = new AbortController();
  /** Frames that are archived but cannot be read from the archive yet, in ascending order. */
  readonly #settling: { readonly through: number; readonly visibleAtMs: number }[] = [];
  #dueAtMs: number;
  /** Number of the last frame included in the previous spill. */
  #takenThrough = 0;
  /** Time at which the oldest frame not included in the last spill arrived; Infinity if there is no such frame. */
  #waitingSinceMs = Number.POSITIVE_INFINITY;
  #running: Promise<void> | undefined;
  /** Whether the archive rejected the summaries of the last spill. This is logged only once. */
  #summariesFailed = false;
  /** Number of the last frame included in the current spill and its retries; 0 if no spill is in progress. */
  #through = 0;
  #retryMs = RETRY_FIRST_MS;
  /** The current failure, or undefined if there is none. */
  failure: SpillFailure | undefined;
  /** Number of spills completed since startup. */
  spills = 0;
  /** Number of consecutive spills that started early because memory filled up. */
  earlySpills = 0;
  /** Number of failed attempts since startup. */
  failures = 0;
  /** Number of samples passed to the archive since startup, including retries. */
  samples = 0;

  constructor(options: SpillOptions) {
    this.#options = options;
    this.#dueAtMs = options.clock.monotonicMs() + options.everyMs;
  }

  get running(): boolean {
    return this.#running !== undefined;
  }

  /** Time until the next tick has work to do, not counting new frames; Infinity once stopped. */
  get dueInMs(): number {
    if (this.#stopped.signal.aborted) return Number.POSITIVE_INFINITY;
    if (this.running) return POLL_WHILE_RUNNING_MS;
    const visibleAtMs = this.#settling[0]?.visibleAtMs ?? Number.POSITIVE_INFINITY;
    return Math.max(0, Math.min(this.#dueAtMs, visibleAtMs) - this.#options.clock.monotonicMs());
  }

  /**
   * Schedules the spill of frames restored from the log.
   * @param waitedMs how long the oldest frame has been waiting
   */
  resume(waitedMs: number): void {
    this.#waitingSinceMs = this.#options.clock.monotonicMs() - Math.max(0, waitedMs);
    this.#dueAtMs = this.#waitingSinceMs + this.#options.everyMs;
  }

  /** Makes the next tick start a spill. */
  request(): void {
    const { clock, everyMs } = this.#options;
    this.#dueAtMs = Math.min(this.#dueAtMs, clock.monotonicMs());
    // Backdate the wait so that a spill is due immediately. If a spill is already running, the next one starts as soon
    // as it ends.
    this.#waitingSinceMs = Math.min(this.#waitingSinceMs, clock.monotonicMs() - everyMs);
  }

  /**
   * Performs any work that is due. Should be called soon after each frame, and when dueInMs has elapsed.
   * @param frameNumber number of the newest frame
   */
  tick(frameNumber: number): void {
    const nowMs = this.#options.clock.monotonicMs();
    this.#settle(nowMs);
    this.#recordWaitStart(frameNumber, nowMs);
    if (this.running || this.#stopped.signal.aborted) return;
    const isDue = nowMs >= this.#dueAtMs;
    const isEarly = this.failure === undefined && this.#settling.length === 0 && this.#options.window.needsSpill;
    if (!isDue && !isEarly) return;
    this.earlySpills = isDue ? 0 : this.earlySpills + 1;
    void this.#begin(frameNumber);
  }

  /**
   * Records when a new frame started waiting. If a spill is running or awaiting a retry, the next spill is scheduled
   * after it ends.
   */
  #recordWaitStart(frameNumber: number, nowMs: number): void {
    if (frameNumber <= this.#takenThrough || this.#waitingSinceMs !== Number.POSITIVE_INFINITY) return;
    this.#waitingSinceMs = nowMs;
    if (this.#through === 0 && this.#dueAtMs > nowMs) this.#dueAtMs = nowMs + this.#options.everyMs;
  }

  /**
   * Runs a final spill of all frames up to `frameNumber`, then stops.
   * @param limitMs the promise resolves after this time, even if the spill has not finished
   */
  async finish(frameNumber: number, limitMs: number): Promise<void> {
    const { clock } = this.#options;
    const limit = sleep(clock, limitMs, this.#stopped.signal);
    const runFinalSpill = async () => {
      await this.#running;
      // After a failure, the same frames are retried first.
      if (this.#through !== 0 && !this.#stopped.signal.aborted) await this.#begin(frameNumber);
      if (this.failure === undefined && !this.#stopped.signal.aborted) await this.#begin(frameNumber);
    };
    await Promise.race([runFinalSpill(), limit]);
    this.stop();
  }

  #begin(frameNumber: number): Promise<void> {
    // A retry must cover the same frames as the failed attempt, because the log segment ends after those frames.
    if (this.#through === 0) {
      this.#through = frameNumber;
      this.#takenThrough = frameNumber;
      this.#waitingSinceMs = Number.POSITIVE_INFINITY;
      this.#options.endSegment();
    }
    this.#running = this.#run(this.#through)
      .catch((error: unknown) => this.#recordFailure(error))
      .finally(() => {
        this.#running = undefined;
      });
    return this.#running;
  }

  /** Prevents additional parts from starting. The archive still completes the current part. Idempotent. */
  stop(): void {
    this.#stopped.abort();
  }

  async #run(through: number): Promise<void> {
    const { archive, window, clock, everyMs, samplesPerPart } = this.#options;
    const { signal } = this.#stopped;
    const samplesBefore = this.samples;
    try {
      // Allocate new buffers for each attempt, because the old buffers may still be in use after a failure.
      const memory = new SampleMemory();
      let part: SeriesBatch[] = [];
      let samples = 0;
      const append = async () => {
        await archive.append(part);
        memory.markReturned();
        this.samples += samples;
        part = [];
        samples = 0;
      };
      for (const slice of window.batches(through, Math.min(samplesPerPart, SAMPLES_PER_SLICE), memory)) {
        for (const batch of slice) samples += batch.series.timesMs.length;
        part.push(...slice);
        // Sending a part also takes time, so it gets its own event-loop turn.
        await sleep(clock, 0, signal);
        if (signal.aborted) return;
        if (samples >= samplesPerPart) await append();
        if (signal.aborted) return;
      }
      if (samples > 0) await append();
    } catch (error) {
      if (!signal.aborted) this.#recordFailure(error);
      return;
    }
    await this.#sendSummaries();
    this.spills++;
    this.#through = 0;
    // Clear the failure only if samples were sent. If the failed attempt's frames were dropped for lack of memory,
    // there is no evidence that the archive has recovered.
    if (this.samples > samplesBefore) this.#clearFailure();
    this.#dueAtMs =
      this.failure === undefined
        ? Math.min(this.#waitingSinceMs, clock.monotonicMs()) + everyMs
        : clock.monotonicMs() + this.#retryMs;
    this.#settling.push({ through, visibleAtMs: clock.monotonicMs() + archive.traits.visibilityDelayMs });
    this.#settle(clock.monotonicMs());
  }

  /**
   * Sends the summaries to the archive. Rejected summaries are resent with the next batch and do not hold up samples.
   */
  async #sendSummaries(): Promise<void> {
    const { archive, takeSummaries, onSummariesTaken, logger } = this.#options;
    if (archive.endSpill === undefined) return;
    const summaries = takeSummaries();
    try {
      await archive.endSpill(summaries);
      onSummariesTaken(summaries);
      this.#summariesFailed = false;
    } catch (error) {
      if (!this.#summariesFailed) logger.warn({ err: error }, "cluster summaries deferred to the next spill");
      this.#summariesFailed = true;
    }
  }

  #settle(nowMs: number): void {
    for (let first = this.#settling[0]; first !== undefined; first = this.#settling[0]) {
      if (nowMs < first.visibleAtMs) return;
      this.#settling.shift();
      this.#options.onArchived(first.through);
    }
  }

  #recordFailure(error: unknown): void {
    const { archive, clock, logger } = this.#options;
    const message = `archive ${archive.traits.name}: ${getErrorMessage(error)}`;
    this.failures++;
    if (this.failure?.message !== message) logger.error({ err: error }, "storing history failed, will retry");
    this.failure = { sinceMs: this.failure?.sinceMs ?? clock.nowMs(), message };
    this.#dueAtMs = clock.monotonicMs() + this.#retryMs;
    this.#retryMs = Math.min(this.#retryMs * 2, RETRY_MAX_MS);
  }

  #clearFailure(): void {
    if (this.failure !== undefined) this.#options.logger.info("history is being stored again");
    this.failure = undefined;
    this.#retryMs = RETRY_FIRST_MS;
  }
}
