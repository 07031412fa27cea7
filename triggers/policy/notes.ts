/** Notes that people write about hosts, clusters, incidents and points in time, and the scheduler's reasons for drains. */
import { z } from "zod";
import { printableName } from "../../core/base/printable.js";
import { Rejection } from "../../core/base/rejection.js";
import { clockText } from "../../core/chart/time-zone.js";
import { KnownNames } from "../../core/config/known-names.js";
import { lineOf } from "../../core/control-port/fields.js";
import { parsedBody } from "../../core/control-port/parsed-body.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { hostKey, withCluster } from "../../core/model/alerts/alert-place.js";
import {
  isDrainReason,
  isOpen,
  NOTE_LENGTH_MAX,
  type Note,
  type NoteSubject,
  noteSubject,
} from "../../core/model/alerts/note.js";
import type { AlertStates } from "../state/alert-states.js";
import type { Subject } from "../state/alert-store.js";
import { alertTest, patternsOf } from "../state/silence.js";
import { type Changes, NOBODY } from "./changes.js";
import { clusterOf } from "./report.js";

const NAME_LENGTH_MAX = 512;
/** Limits for open notes. */
const ON_SUBJECT_MAX = 50;
const BY_ONE_MAX = 500;
const ALL_MAX = 1_000;

/** How many matches an error lists. */
const NAMED_MAX = 5;

/** A note ended within this time was a mistake. */
const MISTAKE_MS = 60_000;
/** How long pages may still show a closed note as open. */
const STALE_MS = 10_000;

/** Allowed difference between the clocks of people's machines and the server. */
const SKEW_MS = 60_000;

const name = () => z.string().max(NAME_LENGTH_MAX).default("");

const noteSchema = z.strictObject({
  cluster: name(),
  host: name(),
  incident: name(),
  text: lineOf(NOTE_LENGTH_MAX).min(1, "expected a text"),
  /** Epoch ms: the note is about this point in time, and closed from the start. */
  atMs: z.number().int().nonnegative().optional(),
});

const endSchema = z.strictObject({ id: z.string().min(1).max(NAME_LENGTH_MAX) });

export interface NotesOptions {
  readonly states: AlertStates;
  readonly changes: Changes;
  /** Labels of every known host. */
  readonly hosts: () => Iterable<AlertLabels>;
  /** The scheduler's reasons for drained hosts, as notes. */
  readonly drainReasons: () => readonly Note[];
  /** From the IANA database. */
  readonly timezone: string;
  readonly nowMs: () => number;
}

export class Notes {
  readonly #options: NotesOptions;

  constructor(options: NotesOptions) {
    this.#options = options;
  }

  open(): Note[] {
    const { states, drainReasons } = this.#options;
    return [...states.openNotes.values(), ...drainReasons()];
  }

  /** Open notes, and the newest of those that are closed or about a point in time. */
  all(): Note[] {
    return [...this.open(), ...this.#options.states.closedNotes.values()];
  }

  /** @throws Rejection */
  add(body: unknown, by: string, requestId?: string): { readonly note: Note } {
    const { states, changes, nowMs } = this.#options;
    const id = changes.make("note", requestId, (transaction) => {
      const { text, atMs, ...about } = parsedBody(noteSchema, body);
      if (atMs !== undefined && atMs > nowMs() + SKEW_MS) {
        throw new Rejection("invalid", "expected a time that has passed; planned work is announced as maintenance");
      }
      const id = changes.newId("n");
      const note = { id, ...this.#placeOf(about), text, by, atMs: atMs ?? nowMs(), closedMs: atMs ?? 0 };
      if (isOpen(note)) this.#checkRoom(note);
      transaction.add({ k: "note", note });
      const at = atMs === undefined ? undefined : new Date(atMs).toISOString();
      const message = `${by} noted on ${printableName(noteSubject(note))}: ${text}`;
      transaction.event("noted", this.#subjectOf(note), message, { by, note: id, text, ...(at && { at }) });
      return id;
    });
    const note = states.openNotes.get(id) ?? states.closedNotes.get(id);
    if (note === undefined) throw new Rejection("conflict", "this note was added, and has been removed since");
    return { note };
  }

  /** Closes an open note; removes it if it was a mistake or is already closed. @throws Rejection */
  end(body: unknown, by: string, requestId?: string): { readonly ended: string } {
    const { states, changes, nowMs, timezone } = this.#options;
    const ended = changes.make("note/end", requestId, (transaction) => {
      const { id } = parsedBody(endSchema, body);
      if (isDrainReason({ id })) {
        throw new Rejection(
          "invalid",
          "this is the scheduler's reason for draining the host, and ends when it is resumed",
        );
      }
      const note = states.openNotes.get(id) ?? states.closedNotes.get(id);
      if (note === undefined) throw new Rejection("conflict", `there is no note ${printableName(id)}`);
      const { atMs, closedMs, text } = note;
      if (closedMs > atMs && nowMs() - closedMs < STALE_MS) {
        throw new Rejection("conflict", `this note was closed at ${clockText(closedMs, nowMs(), timezone)}`);
      }
      const isRemoved = !isOpen(note) || nowMs() - atMs < MISTAKE_MS;
      if (isRemoved) transaction.add({ k: "note-removed", id });
      else transaction.add({ k: "note", note: { ...note, closedMs: nowMs() } });
      const message = `${by} ${isRemoved ? "removed" : "closed"} the note on ${printableName(noteSubject(note))}: ${text}`;
      transaction.event("note-ended", this.#subjectOf(note), message, {
        by,
        note: id,
        ...(isRemoved && { removed: "true" }),
      });
      return text;
    });
    return { ended };
  }

  /** @throws Rejection if the names match nothing or more than one thing */
  #placeOf({ cluster, host, incident }: NoteSubject): NoteSubject {
    if (incident === "") return { ...this.#knownPlace(cluster, host), incident };
    if (host !== "") throw new Rejection("invalid", "expected a host or an incident, not both");
    const found = this.#options.states.incidents.get(incident);
    if (found === undefined) {
      throw new Rejection("conflict", `there is no incident ${printableName(incident)}; it may be over`);
    }
    return { cluster: clusterOf([...found.firing.values()].map(({ labels }) => labels)), host, incident };
  }

  #knownPlace(cluster: string, host: string): Pick<Note, "cluster" | "host"> {
    if (cluster === "" && host === "") return { cluster, host };
    const filter = { ...(host !== "" && { hosts: [host] }), ...(cluster !== "" && { clusters: [cluster] }) };
    const known = [...this.#options.hosts()];
    const names = new KnownNames({}, known);
    const [fault] = patternsOf(filter).flatMap((patterns) => names.fault(patterns) ?? []);
    if (fault !== undefined) throw new Rejection("invalid", fault);
    const isMeant = alertTest(filter);
    const places = known
      .filter((labels) => isMeant({ trigger: "", labels }))
      .map((labels) => ({ cluster: labels["cluster"] ?? "", host: host === "" ? "" : (labels["host"] ?? "") }));
    const [place, other] = new Map(places.map((one) => [hostKey(one), one])).values();
    if (place !== undefined && other === undefined) return place;
    const found = places.map((one) => printableName(withCluster(one.host, one.cluster))).slice(0, NAMED_MAX);
    throw new Rejection("invalid", `expected one host or cluster, but several match: ${found.join(", ")}`);
  }

  /** Subject of the note's events. */
  #subjectOf({ cluster, host, incident }: NoteSubject): Subject {
    const labels = { ...(cluster !== "" && { cluster }), ...(host !== "" && { host }) };
    const { trigger, severity } = this.#options.states.incidents.get(incident) ?? NOBODY;
    return { trigger, severity, labels, incident };
  }

  /** @throws Rejection if there are too many open notes */
  #checkRoom(note: Note): void {
    const open = [...this.#options.states.openNotes.values()];
    const subject = noteSubject(note);
    const isOnSubject = (one: Note) => one.cluster === note.cluster && noteSubject(one) === subject;
    const limits: [countMax: number, notes: Note[], what: string][] = [
      [ON_SUBJECT_MAX, open.filter(isOnSubject), ` on ${printableName(subject)}`],
      [BY_ONE_MAX, open.filter(({ by }) => by === note.by), ` by ${note.by}`],
      [ALL_MAX, open, ""],
    ];
    const full = limits.find(([countMax, { length }]) => length >= countMax);
    if (full === undefined) return;
    throw new Rejection("conflict", `there are ${full[0]} open notes${full[2]}, which is the limit; close some first`);
  }
}
