import type { Clock, Timer } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { Rejection } from "../../core/base/rejection.js";
import type { AlertEvent, AlertEventKind } from "../../core/model/alerts/alert.js";
import { AlertStates } from "./alert-states.js";
import type { FiredAlert } from "./incident.js";
import { type OpenJournal, TransactionReader, TransactionWriter, type TriggerJournal } from "./journal.js";
import type { JournalRecord } from "./journal-records.js";

export interface JournalHealth {
  readonly ok: boolean;
  /** The reason why the journal cannot be written, or "" if it is writable. */
  readonly message: string;
}

/** The subject of an event. */
export type Subject = Pick<FiredAlert, "trigger" | "labels" | "added" | "severity"> & { readonly incident: string };

/** The journal is rewritten once it exceeds both this size and three times the size of its last snapshot. */
const COMPACTION_THRESHOLD_BYTES = 4 * 2 ** 20;

export interface AlertStoreOptions {
  readonly open: OpenJournal;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called after recordedSequence has increased. */
  readonly onRecorded?: () => void;
  readonly compactBytes?: number;
}

/** Delay before retrying a failed journal write. */
const RETRY_MS = 5_000;

/** Interval between syncs. As elsewhere in Grate, it limits how much data can be lost in a power failure. */
const SYNC_INTERVAL_MS = 1_000;

/**
 * The alert states together with their journal. Each change is written to the journal before it is acted on.
 *
 * If the journal cannot be written, evaluation continues. The store keeps everything in memory, reports the error, and
 * rewrites the journal as soon as the disk allows.
 */
export class AlertStore {
  readonly states = new AlertStates();
  /**
   * Whether journal replay encountered corrupt data. If so, commands that appear to be waiting may already have been
   * started.
   */
  damaged = false;
  /** Number of journal entries replayed at startup. */
  replayed = 0;
  /** Sequence number of the latest event that has been written to the journal. */
  recordedSequence = 0;

  readonly #options: Required<AlertStoreOptions>;
  #journal: TriggerJournal | undefined;
  #writer: TransactionWriter | undefined;
  #bytes = 0;
  #snapshotBytes = 0;
  #unsynced = false;
  #timer: Timer | undefined;
  #writeError = "";
  #retryAtMs = 0;

  constructor(options: AlertStoreOptions) {
    this.#options = { onRecorded: () => {}, compactBytes: COMPACTION_THRESHOLD_BYTES, ...options };
  }

  /** Restores the state from the journal. Call begin() before anything else. @throws if the journal cannot be opened */
  open(): void {
    const reader = new TransactionReader((entry) => {
      this.replayed++;
      this.states.apply(entry);
    });
    const { log, report } = this.#options.open((type, payload) => {
      this.#bytes += payload.length;
      reader.push(type, payload);
    });
    this.#journal = log;
    this.#writer = new TransactionWriter(log);
    this.damaged = report.faults.length > 0 || reader.malformed > 0;
    if (this.damaged) {
      this.#options.logger.warn(
        { faults: report.faults, malformed: reader.malformed },
        "part of the alert journal is unreadable",
      );
    }
  }

  /** Prepares the journal for writing, and rewrites it if it is incomplete. */
  begin(): void {
    if (this.replayed === 0 || this.damaged) this.#rewrite();
    else this.#markRecorded();
  }

  /** Ensures that new events get sequence numbers above `sequence`, the highest number already in the archive. */
  advanceSequence(sequence: number): void {
    this.states.sequence = Math.max(this.states.sequence, sequence);
  }

  health(): JournalHealth {
    return { ok: this.#writeError === "", message: this.#writeError };
  }

  /**
   * Updates the alert states first and then the journal, so that decisions take effect even if the disk is unwritable.
   * @returns whether the changes were written to the journal
   */
  transact(build: (transaction: Transaction) => void): boolean {
    const transaction = new Transaction(this.states, this.#options.clock.nowMs(), true);
    try {
      build(transaction);
    } finally {
      // These entries have already been applied to the state, so a journal rewrite will include them.
      if (this.#writeError !== "") this.#retry();
      else if (this.#append(transaction.entries)) this.#compactIfLarge();
    }
    return this.#writeError === "";
  }

  /**
   * Writes and syncs the journal before updating the alert states. If the write fails, the states are left unchanged.
   * @returns whether the changes were written to the journal
   */
  transactDurably(build: (transaction: Transaction) => void): boolean {
    if (this.#writeError !== "") this.#retry();
    if (this.#writeError !== "" || this.#writer === undefined) return false;
    const transaction = new Transaction(this.states, this.#options.clock.nowMs(), false);
    build(transaction);
    if (!this.#append(transaction.entries) || !this.#sync()) return false;
    for (const entry of transaction.entries) this.states.apply(entry);
    this.#markRecorded();
    this.#compactIfLarge();
    return true;
  }

  /**
   * Applies a user's change durably.
   * @throws Rejection if the change could not be written to the journal
   */
  change(build: (transaction: Transaction) => void): void {
    if (this.transactDurably(build)) return;
    const reason = this.#writeError || "try again in a moment";
    throw new Rejection("unavailable", `nothing was changed: the journal cannot be written: ${reason}`);
  }

  close(): void {
    // This is the last chance to persist state that exists only in memory.
    if (this.#writeError !== "") this.#rewrite();
    try {
      this.#journal?.close();
    } catch (error) {
      this.#options.logger.error({ error: getErrorMessage(error) }, "cannot close the alert journal");
    }
    this.#journal = undefined;
    this.#writer = undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #append(entries: readonly JournalRecord[]): boolean {
    if (this.#writer === undefined) return false;
    if (entries.length === 0) return true;
    try {
      this.#bytes += this.#writer.write(entries);
    } catch (error) {
      this.#fail(error);
      return false;
    }
    this.#unsynced = true;
    this.#armTimer();
    this.#markRecorded();
    return true;
  }

  #compactIfLarge(): void {
    if (this.#bytes > Math.max(this.#options.compactBytes, 3 * this.#snapshotBytes)) this.#rewrite();
  }

  #retry(): void {
    if (this.#options.clock.monotonicMs() >= this.#retryAtMs) this.#rewrite();
  }

  /** Starts a new segment with a snapshot, and deletes the older ones. */
  #rewrite(): void {
    const journal = this.#journal;
    if (journal === undefined || this.#writer === undefined) return;
    try {
      const segment = journal.startSegment();
      this.#snapshotBytes = this.#writer.write(this.states.snapshot());
      this.#bytes = this.#snapshotBytes;
      journal.dropSegmentsBefore(segment);
    } catch (error) {
      // The previous segments are still intact, and an incomplete new one is ignored.
      this.#fail(error);
      return;
    }
    if (this.#writeError !== "") this.#options.logger.info("alert journal writable again");
    this.#writeError = "";
    this.#unsynced = true;
    this.#armTimer();
    this.#markRecorded();
  }

  /** Syncs the journal and returns whether everything is on disk. */
  #sync(): boolean {
    if (!this.#unsynced) return true;
    this.#unsynced = false;
    try {
      this.#journal?.sync();
      return true;
    } catch (error) {
      this.#fail(error);
      return false;
    }
  }

  /** Syncs in the background. No caller is waiting for this sync, so the data is flushed on another thread first. */
  #syncLater(): void {
    const done = () => {
      if (this.#journal !== undefined && this.#writeError === "") this.#sync();
    };
    if (!this.#unsynced || this.#journal?.flush?.(done) === true) return;
    this.#sync();
  }

  #fail(error: unknown): void {
    if (this.#writeError === "") {
      this.#options.logger.error(
        { error: getErrorMessage(error) },
        "alert journal not writable; evaluation continues, commands are suspended",
      );
    }
    this.#writeError = getErrorMessage(error) || "unknown error";
    this.#retryAtMs = this.#options.clock.monotonicMs() + RETRY_MS;
    this.#armTimer();
  }

  #markRecorded(): void {
    this.recordedSequence = this.states.sequence;
    this.#options.onRecorded();
  }

  /** Starts the timer if there is something to sync or retry. This avoids wakeups while the engine is idle. */
  #armTimer(): void {
    this.#timer ??= this.#options.clock.setTimer(() => {
      this.#timer = undefined;
      if (this.#writeError !== "") this.#retry();
      else this.#syncLater();
      if (this.#writeError !== "") this.#armTimer();
    }, SYNC_INTERVAL_MS);
  }
}

/** Collects related changes so that they can be applied together. */
export class Transaction {
  readonly entries: JournalRecord[] = [];
  /** Current time on the engine's clock, in epoch ms. */
  readonly nowMs: number;
  /** The alert states, including the changes added so far. */
  readonly states: AlertStates;
  readonly #shouldApply: boolean;
  #sequence: number;

  constructor(states: AlertStates, nowMs: number, apply: boolean) {
    this.states = states;
    this.nowMs = nowMs;
    this.#shouldApply = apply;
    this.#sequence = states.sequence;
  }

  /** Sequence number of the next event. */
  get nextSequence(): number {
    return this.#sequence + 1;
  }

  add(entry: JournalRecord): void {
    this.entries.push(entry);
    if (this.#shouldApply) this.states.apply(entry);
  }

  event(kind: AlertEventKind, subject: Subject, message: string, details: AlertEvent["details"]): void {
    const { trigger, labels, added, severity, incident } = subject;
    const sequence = ++this.#sequence;
    const subjectFields = { trigger, labels, ...(added && { added }), severity, incident };
    this.add({ k: "event", event: { sequence, timeMs: this.nowMs, kind, ...subjectFields, message, details } });
  }
}
