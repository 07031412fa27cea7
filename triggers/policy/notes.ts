import { z } from "zod";
import { printableName } from "../../core/base/printable.js";
import { Rejection } from "../../core/base/rejection.js";
import { formatLocalTime } from "../../core/chart/time-zone.js";
import { KnownNames } from "../../core/config/known-names.js";
import { COSTLY_PATTERNS_MESSAGE, isCheapToMatch, singleLine } from "../../core/control-port/fields.js";
import { parseBody } from "../../core/control-port/parse-body.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { hostKey, withCluster } from "../../core/model/alerts/alert-location.js";
import {
  formatNoteSubject,
  isDrainReason,
  isOpen,
  NOTE_LENGTH_MAX,
  type Note,
  type NoteSubject,
} from "../../core/model/alerts/note.js";
import type { AlertStates } from "../state/alert-states.js";
import type { Subject } from "../state/alert-store.js";
import { compileAlertFilter, listFilterPatterns } from "../state/silence.js";
import { type Changes, NO_SUBJECT } from "./changes.js";
import { findCommonCluster } from "./report.js";

const NAME_LENGTH_MAX = 512;
/** Limits on the number of open notes. */
const PER_SUBJECT_MAX = 50;
const PER_USER_MAX = 500;
const TOTAL_MAX = 1_000;

/** Maximum number of matches listed in an error. */
const MATCHES_LISTED_MAX = 5;

/** A note that is closed this soon after its creation is treated as a mistake and deleted. */
const MISTAKE_WINDOW_MS = 60_000;
/** How long pages may continue to show a note as open after it has been closed. */
const STALE_MS = 10_000;

/** Allowed clock skew between users' machines and the server. */
const CLOCK_SKEW_MS = 60_000;

const name = () => z.string().max(NAME_LENGTH_MAX).default("");

const noteSchema = z.strictObject({
  cluster: name(),
  host: name(),
  incident: name(),
  text: singleLine(NOTE_LENGTH_MAX).min(1, "must not be empty"),
  /** If set, the note refers to this point in time (epoch ms) and is created as closed. */
  atMs: z.number().int().nonnegative().optional(),
});

const endSchema = z.strictObject({ id: z.string().min(1).max(NAME_LENGTH_MAX) });

export interface NotesOptions {
  readonly states: AlertStates;
  readonly changes: Changes;
  /** Returns the labels of every known host. */
  readonly hosts: () => Iterable<AlertLabels>;
  /** Returns the scheduler's drain reasons as notes. */
  readonly drainReasons: () => readonly Note[];
  /** An IANA time zone name. */
  readonly timezone: string;
  readonly nowMs: () => number;
}

/**
 * Manages users' notes about hosts, clusters, incidents and points in time, as well as the scheduler's drain reasons.
 */
export class Notes {
  readonly #options: NotesOptions;

  constructor(options: NotesOptions) {
    this.#options = options;
  }

  open(): Note[] {
    const { states, drainReasons } = this.#options;
    return [...states.openNotes.values(), ...drainReasons()];
  }

  /** Lists all open notes, plus the most recent closed and point-in-time notes. */
  all(): Note[] {
    return [...this.open(), ...this.#options.states.closedNotes.values()];
  }

  /**
   * Validates a request and adds its note.
   * @throws Rejection
   */
  add(body: unknown, by: string, requestId?: string): { readonly note: Note } {
    const { states, changes, nowMs } = this.#options;
    const id = changes.apply("note", requestId, (transaction) => {
      const { text, atMs, ...target } = parseBody(noteSchema, body);
      if (atMs !== undefined && atMs > nowMs() + CLOCK_SKEW_MS) {
        throw new Rejection("invalid", "the time must be in the past; use maintenance to announce planned work");
      }
      const id = changes.generateId("n");
      const note = { id, ...this.#resolveSubject(target), text, by, atMs: atMs ?? nowMs(), closedMs: atMs ?? 0 };
      if (isOpen(note)) this.#checkLimits(note);
      transaction.add({ k: "note", note });
      const at = atMs === undefined ? undefined : new Date(atMs).toISOString();
      const message = `${by} added a note on ${printableName(formatNoteSubject(note))}: ${text}`;
      transaction.event("noted", this.#toEventSubject(note), message, { by, note: id, text, ...(at && { at }) });
      return id;
    });
    const note = states.openNotes.get(id) ?? states.closedNotes.get(id);
    if (note === undefined) throw new Rejection("conflict", "this note was added but has since been removed");
    return { note };
  }

  /**
   * Closes an open note. A note that was created moments ago or is already closed is deleted instead.
   * @throws Rejection
   */
  end(body: unknown, by: string, requestId?: string): { readonly ended: string } {
    const { states, changes, nowMs, timezone } = this.#options;
    const ended = changes.apply("note/end", requestId, (transaction) => {
      const { id } = parseBody(endSchema, body);
      if (isDrainReason({ id })) {
        throw new Rejection(
          "invalid",
          "this is the scheduler's reason for draining the host; it is cleared when the host is resumed",
        );
      }
      const note = states.openNotes.get(id) ?? states.closedNotes.get(id);
      if (note === undefined) throw new Rejection("conflict", `there is no note ${printableName(id)}`);
      const { atMs, closedMs, text } = note;
      if (closedMs > atMs && nowMs() - closedMs < STALE_MS) {
        throw new Rejection("conflict", `this note was closed at ${formatLocalTime(closedMs, nowMs(), timezone)}`);
      }
      const isRemoved = !isOpen(note) || nowMs() - atMs < MISTAKE_WINDOW_MS;
      if (isRemoved) transaction.add({ k: "note-removed", id });
      else transaction.add({ k: "note", note: { ...note, closedMs: nowMs() } });
      const message = `${by} ${isRemoved ? "removed" : "closed"} the note on ${printableName(formatNoteSubject(note))}: ${text}`;
      transaction.event("note-ended", this.#toEventSubject(note), message, {
        by,
        note: id,
        ...(isRemoved && { removed: "true" }),
      });
      return text;
    });
    return { ended };
  }

  /**
   * Resolves the subject of a note.
   * @throws Rejection if the names are unknown or ambiguous
   */
  #resolveSubject({ cluster, host, incident }: NoteSubject): NoteSubject {
    if (incident === "") return { ...this.#resolveLocation(cluster, host), incident };
    if (host !== "") throw new Rejection("invalid", "specify either a host or an incident, not both");
    const found = this.#options.states.incidents.get(incident);
    if (found === undefined) {
      throw new Rejection("conflict", `there is no incident ${printableName(incident)}; it may have ended`);
    }
    return { cluster: findCommonCluster([...found.firing.values()].map(({ labels }) => labels)), host, incident };
  }

  #resolveLocation(cluster: string, host: string): Pick<Note, "cluster" | "host"> {
    if (cluster === "" && host === "") return { cluster, host };
    if (!isCheapToMatch([cluster, host])) throw new Rejection("invalid", COSTLY_PATTERNS_MESSAGE);
    const filter = { ...(host !== "" && { hosts: [host] }), ...(cluster !== "" && { clusters: [cluster] }) };
    const known = [...this.#options.hosts()];
    const names = new KnownNames({}, known);
    const [problem] = listFilterPatterns(filter).flatMap((patterns) => names.findProblem(patterns) ?? []);
    if (problem !== undefined) throw new Rejection("invalid", problem);
    const isMatch = compileAlertFilter(filter);
    const locations = known
      .filter((labels) => isMatch({ trigger: "", labels }))
      .map((labels) => ({ cluster: labels["cluster"] ?? "", host: host === "" ? "" : (labels["host"] ?? "") }));
    const [location, other] = new Map(locations.map((entry) => [hostKey(entry), entry])).values();
    if (location !== undefined && other === undefined) return location;
    const found = locations
      .map((entry) => printableName(withCluster(entry.host, entry.cluster)))
      .slice(0, MATCHES_LISTED_MAX);
    throw new Rejection("invalid", `expected one host or cluster, but several match: ${found.join(", ")}`);
  }

  /** Returns the subject for the note's events. */
  #toEventSubject({ cluster, host, incident }: NoteSubject): Subject {
    const labels = { ...(cluster !== "" && { cluster }), ...(host !== "" && { host }) };
    const { trigger, severity } = this.#options.states.incidents.get(incident) ?? NO_SUBJECT;
    return { trigger, severity, labels, incident };
  }

  /**
   * Enforces the limits on open notes.
   * @throws Rejection if there are too many
   */
  #checkLimits(note: Note): void {
    const open = [...this.#options.states.openNotes.values()];
    const subject = formatNoteSubject(note);
    const isOnSubject = (entry: Note) => entry.cluster === note.cluster && formatNoteSubject(entry) === subject;
    const limits: [countMax: number, notes: Note[], what: string][] = [
      [PER_SUBJECT_MAX, open.filter(isOnSubject), ` on ${printableName(subject)}`],
      [PER_USER_MAX, open.filter(({ by }) => by === note.by), ` by ${note.by}`],
      [TOTAL_MAX, open, ""],
    ];
    const reachedLimit = limits.find(([countMax, { length }]) => length >= countMax);
    if (reachedLimit === undefined) return;
    throw new Rejection(
      "conflict",
      `there are ${reachedLimit[0]} open notes${reachedLimit[2]}, which is the limit; close some first`,
    );
  }
}
