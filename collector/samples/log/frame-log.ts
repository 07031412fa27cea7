import type { Clock } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import { type LogFiles, RecordLog, type ReplayReport } from "../../../core/record-log/record-log.js";
import type { PackedFrame } from "../window/packed-frame.js";
import { RECORD } from "./log-records.js";
import { LogReplay, type ReplayTarget } from "./log-replay.js";
import { SegmentWriter } from "./segment-writer.js";

/** Provides the data that a segment contains in addition to new frames. */
export interface LoggedState {
  /** Returns the number of the newest frame. */
  frameNumber(): number;
  views(): Iterable<ClusterView>;
  /** Returns the first unarchived frame whose sequence number is greater than `after`. */
  nextFrame(after: number): { readonly index: ClusterIndex; readonly frame: PackedFrame } | undefined;
}

export interface FrameLogOptions {
  readonly clock: Clock;
  /** A new segment is started when the current one exceeds this size. */
  readonly segmentBytesMax: number;
}

export interface FrameLogReport extends ReplayReport {
  /** Number of frames replayed. */
  readonly frames: number;
  /** Number of the newest frame. */
  readonly frameNumber: number;
  readonly unknownCells: number;
}

export interface LogFailure {
  /** Start time of the failure, epoch ms. */
  readonly sinceMs: number;
  readonly message: string;
}

/**
 * Default segment size limit. 1,000 hosts write about 10 MB in ten minutes, and each segment is read fully into memory
 * at startup.
 */
export const SEGMENT_BYTES_MAX = 64 * 2 ** 20;

/**
 * Minimum segment size, as a multiple of the size of the segment's state snapshot. Without this minimum, the log of a
 * huge cluster would consist mostly of snapshots.
 */
const STATES_PER_SEGMENT = 4;

/**
 * Time slice for writing missed frames; the frame in progress is always completed. With 1,000 hosts x 39 metrics, one
 * frame takes 5 ms, and an hour of frames takes 1.3 s.
 */
const CATCH_UP_MS = 5;

/**
 * Number of bytes of missed frames to write between syncs. Syncing in small chunks limits how long each sync blocks.
 */
const CATCH_UP_SYNC_BYTES = 2 * 2 ** 20;

/**
 * Delay before retrying a catch-up that failed partway through. If the segment could not even be created, the next sync
 * retries instead.
 */
const CATCH_UP_RETRY_MS = 10_000;

/**
 * Flushes that take longer than this are reported as stalled. A flush normally takes a few ms, or up to two seconds on
 * a busy disk.
 */
const STALLED_MS = 10_000;

/** Time limit for catching up during shutdown, which must finish within seconds. */
const CLOSE_CATCH_UP_MS = 1_500;

/**
 * Record log options. Automatic rotation is disabled, because each segment must begin with a checkpoint written by
 * FrameLog.
 */
const LOG_OPTIONS = Object.freeze({ prefix: "frames", segmentBytesMax: Number.MAX_SAFE_INTEGER, marked: true });

/**
 * Checks that the log has a supported version by reading only its checkpoints.
 * @throws the same errors as FrameLog.open
 */
export function checkFrameLog(files: LogFiles): void {
  const { onRecord } = new LogReplay({ index: () => undefined, state() {}, frame() {} });
  RecordLog.open(files, LOG_OPTIONS, (type, ...record) => {
    if (type === RECORD.checkpoint) onRecord(type, ...record);
  });
}

/**
 * A segment whose state snapshot is still being written. Older segments must be retained until the snapshot is
 * complete.
 */
interface OpeningSegment {
  readonly segment: number;
  /** Number of the last frame before this segment. */
  readonly lastFrame: number;
  /**
   * Iterator that writes the state. It is undefined before the first chunk. It is reset when a host is removed, because
   * that host may already have been written.
   */
  stateChunks: Iterator<void> | undefined;
  stateBytes: number;
}

/**
 * The frame log. Every frame is written here in the event-loop turn in which it is accepted. See LOG-FORMAT.md for the
 * format.
 *
 * Each segment contains the complete current state (indexes and values) and can be read independently of earlier
 * segments. Old segments can therefore be deleted, and the newest segments are sufficient to recover from a crash.
 *
 * If the disk fails, the collector keeps running and holds frames in memory only. Each sync then tries to start a new
 * segment with the frames that are missing from both the log and the archive, followed by the state. There may be hours
 * of such frames, so only a few are written at a time.
 */
export class FrameLog {
  readonly #log: RecordLog;
  readonly #state: LoggedState;
  readonly #clock: Clock;
  readonly #segmentBytesMax: number;
  readonly #writer: SegmentWriter;

  #stateBytes = 0;
  #loggedThrough = 0;
  #syncedThrough = 0;
  /**
   * Truncation points, in ascending order. Once all frames up to `lastFrame` are archived, segments up to `segment` can
   * be deleted.
   */
  readonly #boundaries: { readonly segment: number; readonly lastFrame: number }[] = [];
  #failure: LogFailure | undefined;
  #opening: OpeningSegment | undefined;
  /** Bytes of missed frames that have been written after a failure but not synced yet. */
  #unsyncedBytes = 0;
  #catchUpAtMs = Number.NEGATIVE_INFINITY;
  #truncateError = "";
  /** Start of the current flush, monotonic ms. */
  #flushingSinceMs: number | undefined;

  private constructor(log: RecordLog, state: LoggedState, options: FrameLogOptions, frameNumber: number) {
    this.#log = log;
    this.#writer = new SegmentWriter(log);
    this.#state = state;
    this.#clock = options.clock;
    this.#segmentBytesMax = options.segmentBytesMax;
    this.#loggedThrough = frameNumber;
    this.#syncedThrough = frameNumber;
  }

  /**
   * Reads the existing log. Call begin() before the first frame.
   * @throws LogFormatError for a file in another format; system errors if reading fails
   */
  static open(
    files: LogFiles,
    target: ReplayTarget,
    state: LoggedState,
    options: FrameLogOptions,
  ): { log: FrameLog; report: FrameLogReport } {
    const replay = new LogReplay(target);
    const { log, report } = RecordLog.open(files, LOG_OPTIONS, replay.onRecord);
    const { frames, frameNumber, unknownCells } = replay;
    return {
      log: new FrameLog(log, state, options, frameNumber),
      report: { ...report, faults: [...report.faults, ...replay.problems], frames, frameNumber, unknownCells },
    };
  }

  /** The current failure, or undefined if there is none. */
  get failure(): LogFailure | undefined {
    return this.#failure;
  }

  /** How long the disk has been unresponsive, in ms; undefined unless the flush is taking unusually long. */
  get stalledMs(): number | undefined {
    if (this.#flushingSinceMs === undefined) return undefined;
    const durationMs = this.#clock.monotonicMs() - this.#flushingSinceMs;
    return durationMs >= STALLED_MS ? durationMs : undefined;
  }

  /** Whether the log is recovering from a disk failure by writing missed frames on each sync. */
  get isCatchingUp(): boolean {
    return this.#failure !== undefined && this.#opening !== undefined;
  }

  /** Whether the state is still being written (see writeState). */
  get isOpening(): boolean {
    return this.#failure === undefined && this.#opening !== undefined;
  }

  /** The error that prevented old segments from being deleted, or "" if there was none. */
  get truncateError(): string {
    return this.#truncateError;
  }

  /** Total size of all segments. */
  get bytes(): number {
    return this.#log.bytes;
  }

  /**
   * Starts the first segment of this process. The cluster, row and column numbers of the previous process are not
   * reused.
   */
  begin(): void {
    this.#guard(() => {
      this.#openSegment();
      this.#writeOpening(Number.POSITIVE_INFINITY);
    });
  }

  /**
   * Starts a new segment if the current one is full. Must be called before a frame is applied, because the logged state
   * must not include frames that have not been logged yet.
   */
  prepare(): void {
    const bytesMax = Math.max(this.#segmentBytesMax, this.#stateBytes * STATES_PER_SEGMENT);
    if (this.#failure === undefined && this.#log.segmentBytes > bytesMax) this.endSegment();
  }

  /** Logs a frame. Once logged, the frame survives a process exit, unless `failure` is set. */
  append(index: ClusterIndex, frame: PackedFrame): void {
    if (this.#failure !== undefined) return;
    this.#guard(() => this.#appendFrame(index, frame));
  }

  /**
   * Logs the removal of hosts from the current state, so that they do not reappear after a restart. `number` is the
   * sequence number of the change that removed them.
   */
  appendDepartures(view: ClusterView, rows: readonly number[], number: number): void {
    if (this.#failure === undefined) this.#guard(() => this.#writer.appendDepartures(view, rows, number));
    else if (this.#opening !== undefined) this.#opening.stateChunks = undefined;
  }

  /** Flushes in the background (see RecordLog.flush). Also returns false while the disk is failing. */
  flush(done: () => void): boolean {
    if (this.#failure !== undefined) return false;
    const isPending = this.#log.flush(() => {
      this.#flushingSinceMs = undefined;
      done();
    });
    if (isPending) this.#flushingSinceMs ??= this.#clock.monotonicMs();
    return isPending;
  }

  /**
   * Syncs everything logged so far to disk, so that it survives a power failure. While the disk is failing, tries to
   * log missed frames instead.
   */
  sync(): void {
    if (this.#failure !== undefined) {
      this.#guard(() => this.#recover(CATCH_UP_MS));
      return;
    }
    this.#guard(() => this.#syncLog());
  }

  /**
   * Starts a new segment for subsequent frames. Older segments can be deleted once the new segment contains the full
   * state. The state is written incrementally by writeState, because writing it all at once took 20 ms for 1,000 hosts.
   */
  endSegment(): void {
    if (this.#failure !== undefined || this.#writer.framesInSegment === 0) return;
    this.#guard(() => {
      this.#writeOpening(Number.POSITIVE_INFINITY);
      this.#openSegment();
    });
  }

  /**
   * Continues writing the current state to the newest segment for about `durationMs`, if it has not been fully written
   * yet.
   */
  writeState(durationMs: number): void {
    if (this.#failure !== undefined) return;
    this.#guard(() => this.#writeOpening(this.#clock.monotonicMs() + durationMs));
  }

  /**
   * Deletes the segments that contain only frames up to the given number. These frames must be archived or no longer
   * needed.
   */
  truncate(through: number): void {
    // Old segments can only be deleted when the new one has the complete state.
    this.writeState(Number.POSITIVE_INFINITY);
    const boundary = this.#boundaries.findLast(({ lastFrame }) => lastFrame <= through);
    if (boundary === undefined) return;
    this.sync();
    if (this.#failure !== undefined) return;
    try {
      this.#log.dropSegmentsBefore(boundary.segment + 1);
      this.#boundaries.splice(0, this.#boundaries.indexOf(boundary) + 1);
      this.#truncateError = "";
    } catch (error) {
      this.#truncateError = getErrorMessage(error);
    }
  }

  /** Syncs and closes the log. Idempotent. */
  close(): void {
    // Retry immediately: this is the last attempt.
    this.#catchUpAtMs = Number.NEGATIVE_INFINITY;
    if (this.#failure !== undefined) this.#guard(() => this.#recover(CLOSE_CATCH_UP_MS));
    this.#guard(() => this.#log.close());
  }

  #guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      // Keep this segment's frames and the older segments. The next segment will contain the complete state.
      this.#opening = undefined;
      this.#failure = { sinceMs: this.#failure?.sinceMs ?? this.#clock.nowMs(), message: getErrorMessage(error) };
    }
  }

  #appendFrame(index: ClusterIndex, frame: PackedFrame): void {
    this.#writer.appendFrame(index, frame);
    this.#loggedThrough = frame.number;
  }

  #syncLog(): void {
    try {
      this.#log.sync();
      this.#syncedThrough = this.#loggedThrough;
    } catch (error) {
      // We do not know how much of the unsynced data reached the disk.
      this.#loggedThrough = this.#syncedThrough;
      throw error;
    }
  }

  /** Writes missed frames for about `durationMs`, and clears the failure once all of them have been written. */
  #recover(durationMs: number): void {
    if (this.#clock.monotonicMs() < this.#catchUpAtMs) return;
    const untilMs = this.#clock.monotonicMs() + durationMs;
    if (this.#opening === undefined) this.#openSegment();
    const opening = this.#opening as OpeningSegment;
    try {
      if (!this.#writeMissed(untilMs) || !this.#writeOpening(untilMs)) return;
      this.#loggedThrough = this.#state.frameNumber();
      this.#syncLog();
    } catch (error) {
      this.#abandon(opening);
      throw error;
    }
    this.#failure = undefined;
  }

  /** Deletes the incomplete segment, because on a full disk it would use up space that the archive needs. */
  #abandon({ lastFrame }: OpeningSegment): void {
    this.#catchUpAtMs = this.#clock.monotonicMs() + CATCH_UP_RETRY_MS;
    this.#loggedThrough = lastFrame;
    this.#syncedThrough = lastFrame;
    this.#log.discardSegment();
  }

  /** Writes missed frames until the deadline, and returns whether all of them have been written. */
  #writeMissed(untilMs: number): boolean {
    for (;;) {
      const next = this.#state.nextFrame(this.#loggedThrough);
      if (next === undefined) return true;
      const bytesBefore = this.#log.segmentBytes;
      this.#appendFrame(next.index, next.frame);
      this.#unsyncedBytes += this.#log.segmentBytes - bytesBefore;
      if (this.#unsyncedBytes >= CATCH_UP_SYNC_BYTES) {
        this.#syncLog();
        this.#unsyncedBytes = 0;
      }
      if (this.#clock.monotonicMs() >= untilMs) return false;
    }
  }

  #openSegment(): void {
    this.#syncLog();
    const lastFrame = this.#loggedThrough;
    const segment = this.#log.startSegment();
    try {
      this.#writer.begin(this.#state.frameNumber());
    } catch (error) {
      this.#log.discardSegment();
      throw error;
    }
    this.#opening = { segment, lastFrame, stateChunks: undefined, stateBytes: 0 };
  }

  /** Writes the state until the deadline, and returns whether the state is now complete. */
  #writeOpening(untilMs: number): boolean {
    const opening = this.#opening;
    if (opening === undefined) return true;
    const bytesBefore = this.#log.segmentBytes;
    opening.stateChunks ??= this.#writer.writeState(this.#state.views());
    let isComplete = false;
    do isComplete = opening.stateChunks.next().done === true;
    while (!isComplete && this.#clock.monotonicMs() < untilMs);
    opening.stateBytes += this.#log.segmentBytes - bytesBefore;
    if (!isComplete) return false;
    this.#opening = undefined;
    this.#stateBytes = opening.stateBytes;
    this.#boundaries.push({ segment: opening.segment - 1, lastFrame: opening.lastFrame });
    return true;
  }
}
