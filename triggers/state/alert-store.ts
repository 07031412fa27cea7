/**
 * The alert states together with their journal: each change is written to the
 * journal before anything is done about it.
 *
 * If the journal cannot be written, evaluation continues. The store keeps everything in memory, reports the fault, and writes
 * it all again as soon as the disk allows.
 */
import type { Clock, Timer } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { Rejection } from "../../core/base/rejection.js";
import type { AlertEvent, AlertEventKind } from "../../core/model/alerts/alert.js";
import { AlertStates } from "./alert-states.js";
import type { FiredAlert } from "./incident.js";
import { type OpenJournal, TransactionReader, TransactionWriter, type TriggerJournal } from "./journal.js";
import type { JournalRecord } from "./journal-records.js";

export interface JournalHealth {
  readonly ok: boolean;
  /** Why the journal cannot be written; "" if it can. */
  readonly message: string;
}

/** What an event is about. */
export type Subject = Pick<FiredAlert, "trigger" | "labels" | "added" | "severity"> & { readonly incident: string };

/** The journal is rewritten once it is larger than this, and than three times its last snapshot. */
const COMPACT_BYTES = 4 * 2 ** 20;

export interface AlertStoreOptions {
  readonly open: OpenJournal;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called after recordedSequence has grown. */
  readonly onRecorded?: () => void;
  readonly compactBytes?: number;
}

/** Time between attempts to write a journal after an error. */
const RETRY_MS = 5_000;

/** Limits what a power cut can destroy, as everywhere in Grate. */
const SYNC_MS = 1_000;

export class AlertStore {
  readonly states = new AlertStates();
  /** Whether replay found unreadable parts. Waiting commands may have been started then. */
  damaged = false;
  /** Number of entries found by replay. */
  replayed = 0;
  /** Events up to this sequence are in the journal. */
  recordedSequence = 0;

  readonly #options: Required<AlertStoreOptions>;
  #journal: TriggerJournal | undefined;
  #writer: TransactionWriter | undefined;
  #bytes = 0;
  #snapshotBytes = 0;
  #unsynced = false;
  #timer: Timer | undefined;
  #fault = "";
  #retryAtMs = 0;

  constructor(options: AlertStoreOptions) {
    this.#options = { onRecorded: () => {}, compactBytes: COMPACT_BYTES, ...options };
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

  /** Makes the journal ready for writing; an incomplete one is rewritten. */
  begin(): void {
    if (this.replayed === 0 || this.damaged) this.#rewrite();
    else this.#recorded();
  }

  /** Later events get greater numbers than this, because the archive already contains events up to it. */
  numberAfter(sequence: number): void {
    this.states.sequence = Math.max(this.states.sequence, sequence);
  }

  health(): JournalHealth {
    return { ok: this.#fault === "", message: this.#fault };
  }

  /**
   * Changes the alert states first, then the journal: decisions are valid even if the disk cannot be written.
   * @returns whether the changes are in the journal
   */
  transact(build: (transaction: Transaction) => void): boolean {
    const transaction = new Transaction(this.states, this.#options.clock.nowMs(), true);
    try {
      build(transaction);
    } finally {
      // If a rewrite is due, it includes these entries, because they have already been applied.
      if (this.#fault !== "") this.#retry();
      else if (this.#append(transaction.entries)) this.#compactIfLarge();
    }
    return this.#fault === "";
  }

  /**
   * Writes and syncs the journal first. If that fails, nothing has changed.
   * @returns whether the changes are in the journal
   */
  transactDurably(build: (transaction: Transaction) => void): boolean {
    if (this.#fault !== "") this.#retry();
    if (this.#fault !== "" || this.#writer === undefined) return false;
    const transaction = new Transaction(this.states, this.#options.clock.nowMs(), false);
    build(transaction);
    if (!this.#append(transaction.entries) || !this.#sync()) return false;
    for (const entry of transaction.entries) this.states.apply(entry);
    this.#recorded();
    this.#compactIfLarge();
    return true;
  }

  /** For changes by people. @throws Rejection if the change is not in the journal */
  change(build: (transaction: Transaction) => void): void {
    if (this.transactDurably(build)) return;
    const reason = this.#fault || "try again in a moment";
    throw new Rejection("unavailable", `nothing was changed: the journal cannot be written: ${reason}`);
  }

  close(): void {
    // The last chance to save what is only in memory.
    if (this.#fault !== "") this.#rewrite();
    try {
      this.#journal?.close();
    } catch (error) {
      this.#options.logger.error({ error: messageOf(error) }, "closing the journal of the triggers failed");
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
    this.#arm();
    this.#recorded();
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
    if (this.#fault !== "") this.#options.logger.info("alert journal writable again");
    this.#fault = "";
    this.#unsynced = true;
    this.#arm();
    this.#recorded();
  }

  /** @returns whether everything is on disk */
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

  /** Nobody waits for this sync, so the disk first works in another thread. */
  #syncLater(): void {
    const done = () => {
      if (this.#journal !== undefined && this.#fault === "") this.#sync();
    };
    if (!this.#unsynced || this.#journal?.flush?.(done) === true) return;
    this.#sync();
  }

  #fail(error: unknown): void {
    if (this.#fault === "") {
      this.#options.logger.error(
        { error: messageOf(error) },
        "alert journal not writable; evaluation continues, commands are suspended",
      );
    }
    this.#fault = messageOf(error) || "it failed without a reason";
    this.#retryAtMs = this.#options.clock.monotonicMs() + RETRY_MS;
    this.#arm();
  }

  #recorded(): void {
    this.recordedSequence = this.states.sequence;
    this.#options.onRecorded();
  }

  /** The timer runs only if there is something to sync or retry, so that an idle engine causes no wakeups. */
  #arm(): void {
    this.#timer ??= this.#options.clock.setTimer(() => {
      this.#timer = undefined;
      if (this.#fault !== "") this.#retry();
      else this.#syncLater();
      if (this.#fault !== "") this.#arm();
    }, SYNC_MS);
  }
}

/** Collects changes that belong together. */
export class Transaction {
  readonly entries: JournalRecord[] = [];
  /** Engine clock, epoch ms. */
  readonly nowMs: number;
  /** Includes the changes added so far. */
  readonly states: AlertStates;
  readonly #apply: boolean;
  #sequence: number;

  constructor(states: AlertStates, nowMs: number, apply: boolean) {
    this.states = states;
    this.nowMs = nowMs;
    this.#apply = apply;
    this.#sequence = states.sequence;
  }

  /** Number that the next event will have. */
  get nextSequence(): number {
    return this.#sequence + 1;
  }

  add(entry: JournalRecord): void {
    this.entries.push(entry);
    if (this.#apply) this.states.apply(entry);
  }

  event(kind: AlertEventKind, subject: Subject, message: string, details: AlertEvent["details"]): void {
    const { trigger, labels, added, severity, incident } = subject;
    const sequence = ++this.#sequence;
    const about = { trigger, labels, ...(added && { added }), severity, incident };
    this.add({ k: "event", event: { sequence, timeMs: this.nowMs, kind, ...about, message, details } });
  }
}
