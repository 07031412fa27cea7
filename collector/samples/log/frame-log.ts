/**
 * The frame log: every frame is written here in the turn in which it is accepted. Format: LOG-FORMAT.md.
 *
 * Each segment contains the complete current state (indexes and values) and can be read without earlier ones. Old segments
 * can therefore be deleted, and after a crash the newest segments are sufficient.
 *
 * If the disk fails, the collector keeps running, with frames in memory only. Each sync tries to begin a new segment, with
 * the frames that are missing in both log and archive, followed by the state. There may be hours of them, so only a few are
 * written at a time.
 */
import type { Clock } from "../../../core/base/clock.js";
import { messageOf } from "../../../core/base/errors.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import { type LogFiles, RecordLog, type ReplayReport } from "../../../core/record-log/record-log.js";
import type { PackedFrame } from "../window/packed-frame.js";
import { RECORD } from "./log-records.js";
import { LogReplay, type ReplayTarget } from "./log-replay.js";
import { SegmentWriter } from "./segment-writer.js";

/** What a segment contains besides new frames. */
export interface LoggedState {
  /** Number of the newest frame. */
  frameNumber(): number;
  views(): Iterable<ClusterView>;
  /** The first frame after this number that no archive has. */
  nextFrame(after: number): { readonly index: ClusterIndex; readonly frame: PackedFrame } | undefined;
}

export interface FrameLogOptions {
  readonly clock: Clock;
  /** A new segment begins when the current one exceeds this. */
  readonly segmentBytesMax: number;
}

export interface FrameLogReport extends ReplayReport {
  /** Frames read back. */
  readonly frames: number;
  /** Number of the newest frame. */
  readonly frameNumber: number;
  readonly unknownCells: number;
}

export interface LogFailure {
  /** When it began, epoch ms. */
  readonly sinceMs: number;
  readonly message: string;
}

/** 1,000 hosts write about 10 MB in ten minutes. Segments are read into memory as a whole at startup. */
export const SEGMENT_BYTES_MAX = 64 * 2 ** 20;

/**
 * Minimum size of a segment, as a multiple of the state in it. Otherwise, the log of a huge cluster would consist mostly of
 * state.
 */
const STATES_PER_SEGMENT = 4;

/**
 * How long to write missed frames at a time; the last one is completed. With 1,000 hosts x 39 metrics, a frame takes 5 ms,
 * and an hour of them 1.3 s.
 */
const CATCH_UP_MS = 5;

/** Missed frames are synced in parts of this size, because each sync blocks. */
const CATCH_UP_SYNC_BYTES = 2 * 2 ** 20;

/** Delay after an attempt that failed halfway. If no segment could be created, the next sync tries again. */
const CATCH_UP_AGAIN_MS = 10_000;

/** A flush takes a few ms, or up to two seconds on a busy disk. Longer ones are reported. */
const STALLED_MS = 10_000;

/** On shutdown, which must finish within seconds. */
const CLOSE_CATCH_UP_MS = 1_500;

/** Only FrameLog begins segments, because each needs a checkpoint. */
const LOG_OPTIONS = Object.freeze({ prefix: "frames", segmentBytesMax: Number.MAX_SAFE_INTEGER, marked: true });

/** Reads only the checkpoints, which have the version. @throws as FrameLog.open does */
export function checkFrameLog(files: LogFiles): void {
  const { onRecord } = new LogReplay({ index: () => undefined, state() {}, frame() {} });
  RecordLog.open(files, LOG_OPTIONS, (type, ...record) => {
    if (type === RECORD.checkpoint) onRecord(type, ...record);
  });
}

/** A segment whose state is not complete yet. Until it is, older segments are needed. */
interface Opening {
  readonly segment: number;
  /** Number of the last frame before this segment. */
  readonly lastFrame: number;
  /** Writes the state. undefined before the first piece, and after a host has left that may already have been written. */
  pieces: Iterator<void> | undefined;
  stateBytes: number;
}

export class FrameLog {
  readonly #log: RecordLog;
  readonly #state: LoggedState;
  readonly #clock: Clock;
  readonly #segmentBytesMax: number;
  readonly #writer: SegmentWriter;

  #stateBytes = 0;
  #loggedThrough = 0;
  #syncedThrough = 0;
  /** Once all frames up to `lastFrame` are archived, segments up to `segment` can be deleted. Ascending. */
  readonly #boundaries: { readonly segment: number; readonly lastFrame: number }[] = [];
  #failure: LogFailure | undefined;
  #opening: Opening | undefined;
  /** After a failure: bytes of missed frames that have not been synced. */
  #unsyncedBytes = 0;
  #catchUpAtMs = Number.NEGATIVE_INFINITY;
  #cutFault = "";
  /** Start of the current flush, monotonic. */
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
   * Reads the existing log. Call begin before the first frame.
   * @throws LogFormatError for a file of another format; read errors of the system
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
      report: { ...report, faults: [...report.faults, ...replay.faults], frames, frameNumber, unknownCells },
    };
  }

  /** undefined if there is no failure. */
  get failure(): LogFailure | undefined {
    return this.#failure;
  }

  /** How long the disk has not responded, ms; undefined unless it is unusually long. */
  get stalledMs(): number | undefined {
    if (this.#flushingSinceMs === undefined) return undefined;
    const forMs = this.#clock.monotonicMs() - this.#flushingSinceMs;
    return forMs >= STALLED_MS ? forMs : undefined;
  }

  /** The disk is writable again, and each sync writes more of the missed frames. */
  get isCatchingUp(): boolean {
    return this.#failure !== undefined && this.#opening !== undefined;
  }

  /** The state is being written, see writeState. */
  get isOpening(): boolean {
    return this.#failure === undefined && this.#opening !== undefined;
  }

  /** Why old segments could not be deleted; "" if they could. */
  get cutFault(): string {
    return this.#cutFault;
  }

  /** Size of all segments. */
  get bytes(): number {
    return this.#log.bytes;
  }

  /** Begins the first segment of this process; numbers of the previous one are not reused. */
  begin(): void {
    this.#guard(() => {
      this.#openSegment();
      this.#writeOpening(Number.POSITIVE_INFINITY);
    });
  }

  /** Call before a frame is applied, because the logged state must not contain frames that are not logged yet. */
  prepare(): void {
    const full = Math.max(this.#segmentBytesMax, this.#stateBytes * STATES_PER_SEGMENT);
    if (this.#failure === undefined && this.#log.segmentBytes > full) this.endSegment();
  }

  /** Logs a frame. Afterwards, the frame survives the end of the process, unless `failure` is set. */
  append(index: ClusterIndex, frame: PackedFrame): void {
    if (this.#failure !== undefined) return;
    this.#guard(() => this.#appendFrame(index, frame));
  }

  /**
   * Logs that hosts have left the current state, so that they do not reappear after a restart. Part of a numbered change.
   */
  appendLeft(view: ClusterView, rows: readonly number[], number: number): void {
    if (this.#failure === undefined) this.#guard(() => this.#writer.appendLeft(view, rows, number));
    else if (this.#opening !== undefined) this.#opening.pieces = undefined;
  }

  /** See RecordLog.flush. Also returns false while the disk fails. */
  flush(done: () => void): boolean {
    if (this.#failure !== undefined) return false;
    const waits = this.#log.flush(() => {
      this.#flushingSinceMs = undefined;
      done();
    });
    if (waits) this.#flushingSinceMs ??= this.#clock.monotonicMs();
    return waits;
  }

  /** Afterwards, everything logged survives a power failure. While the disk fails, it tries to log missed frames. */
  sync(): void {
    if (this.#failure !== undefined) {
      this.#guard(() => this.#recover(CATCH_UP_MS));
      return;
    }
    this.#guard(() => this.#syncLog());
  }

  /**
   * Writes further frames to a new segment, so that older segments can be deleted when it has the state. writeState writes
   * the state in pieces between frames, because at once it took 20 ms for 1,000 hosts.
   */
  endSegment(): void {
    if (this.#failure !== undefined || this.#writer.framesInSegment === 0) return;
    this.#guard(() => {
      this.#writeOpening(Number.POSITIVE_INFINITY);
      this.#openSegment();
    });
  }

  /** Continues writing the current state to the newest segment, if it is incomplete, for about this long. */
  writeState(forMs: number): void {
    if (this.#failure !== undefined) return;
    this.#guard(() => this.#writeOpening(this.#clock.monotonicMs() + forMs));
  }

  /** Frames up to this number are archived or no longer needed: deletes segments that contain no others. */
  cut(through: number): void {
    // Old segments can only be deleted when the new one has the complete state.
    this.writeState(Number.POSITIVE_INFINITY);
    const boundary = this.#boundaries.findLast(({ lastFrame }) => lastFrame <= through);
    if (boundary === undefined) return;
    this.sync();
    if (this.#failure !== undefined) return;
    try {
      this.#log.dropSegmentsBefore(boundary.segment + 1);
      this.#boundaries.splice(0, this.#boundaries.indexOf(boundary) + 1);
      this.#cutFault = "";
    } catch (error) {
      this.#cutFault = messageOf(error);
    }
  }

  /** Syncs and closes. Idempotent. */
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
      // Its frames and older segments are kept; the next segment contains the complete state.
      this.#opening = undefined;
      this.#failure = { sinceMs: this.#failure?.sinceMs ?? this.#clock.nowMs(), message: messageOf(error) };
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
      // It is unknown how much of this reached the disk.
      this.#loggedThrough = this.#syncedThrough;
      throw error;
    }
  }

  /** Writes missed frames for about this long, and ends the failure when none is left. */
  #recover(forMs: number): void {
    if (this.#clock.monotonicMs() < this.#catchUpAtMs) return;
    const untilMs = this.#clock.monotonicMs() + forMs;
    if (this.#opening === undefined) this.#openSegment();
    const opening = this.#opening as Opening;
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

  /** Deletes the incomplete segment: on a full disk, it would take the space that the archive needs. */
  #abandon({ lastFrame }: Opening): void {
    this.#catchUpAtMs = this.#clock.monotonicMs() + CATCH_UP_AGAIN_MS;
    this.#loggedThrough = lastFrame;
    this.#syncedThrough = lastFrame;
    this.#log.discardSegment();
  }

  /** @returns whether all missed frames have been written */
  #writeMissed(untilMs: number): boolean {
    for (;;) {
      const next = this.#state.nextFrame(this.#loggedThrough);
      if (next === undefined) return true;
      const before = this.#log.segmentBytes;
      this.#appendFrame(next.index, next.frame);
      this.#unsyncedBytes += this.#log.segmentBytes - before;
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
    this.#opening = { segment, lastFrame, pieces: undefined, stateBytes: 0 };
  }

  /** @returns whether the segment has the complete state */
  #writeOpening(untilMs: number): boolean {
    const opening = this.#opening;
    if (opening === undefined) return true;
    const before = this.#log.segmentBytes;
    opening.pieces ??= this.#writer.state(this.#state.views());
    let isWhole = false;
    do isWhole = opening.pieces.next().done === true;
    while (!isWhole && this.#clock.monotonicMs() < untilMs);
    opening.stateBytes += this.#log.segmentBytes - before;
    if (!isWhole) return false;
    this.#opening = undefined;
    this.#stateBytes = opening.stateBytes;
    this.#boundaries.push({ segment: opening.segment - 1, lastFrame: opening.lastFrame });
    return true;
  }
}
