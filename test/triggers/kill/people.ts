/** People who silence, acknowledge, write notes and run commands while the collector is killed, and remember its answers. */

import { randomUUID } from "node:crypto";
import type { IncidentStatus, SilenceStatus } from "../../../core/model/alerts/incident.js";
import { isOpen, type Note } from "../../../core/model/alerts/note.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { SeededRandom } from "../../support/seeded-random.js";

/** Another program may be using the port by now. */
const ANSWER_LIMIT_MS = 10_000;

/** undefined: there was no answer, so the change may or may not have happened. */
type Known = boolean | undefined;

interface Change {
  readonly path: string;
  readonly body: object;
  /** Items of this kind, by unique name. */
  readonly all: Map<string, Known>;
  readonly key: string;
  readonly wanted: boolean;
  readonly requestId: string;
}

export class People {
  /** By reason: whether the silence is in force. */
  readonly silences = new Map<string, Known>();
  /** By text: whether the note is open. */
  readonly notes = new Map<string, Known>();
  /** By incident: whether it is acknowledged. */
  readonly acknowledged = new Map<string, Known>();
  /** By reason: commands that they have requested. */
  readonly runs = new Map<string, Known>();
  /** Number of answers so far. */
  answers = 0;
  readonly #random: SeededRandom;
  #made = 0;
  /** A change without an answer, which is requested again. */
  #pending: Change | undefined;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /**
   * Makes one change after another, until the collector no longer answers.
   * @param look returns what the collector currently shows
   */
  async work(port: number, token: string, look: () => Promise<Shown>): Promise<void> {
    const headers = { authorization: `Bearer ${token}`, "x-grate-user": "eva", "content-type": "application/json" };
    try {
      for (;;) {
        this.#pending ??= { ...this.#next(await look()), requestId: randomUUID() };
        const { path, body, all, key, wanted, requestId } = this.#pending;
        const before = all.get(key);
        all.set(key, undefined);
        const { ok } = await fetch(`http://127.0.0.1:${port}${path}`, {
          method: "POST",
          body: JSON.stringify(body),
          signal: AbortSignal.timeout(ANSWER_LIMIT_MS),
          headers: { ...headers, "x-grate-request": requestId },
        });
        all.set(key, ok ? wanted : before);
        this.#pending = undefined;
        if (ok) this.answers++;
      }
    } catch {
      // The collector was killed.
    }
  }

  #next({ silences, notes, incidents }: Shown): Omit<Change, "requestId"> {
    // Nobody would be notified of incidents that are acknowledged before that.
    const incident = this.#random.pick(incidents.filter(({ notified }) => notified.length > 0));
    if (incident !== undefined && this.#random.chance(0.3)) {
      const { id, version, acknowledgement } = incident;
      const about = { all: this.acknowledged, key: id };
      return acknowledgement === undefined
        ? { ...about, path: "/acknowledge", body: { incident: id, version }, wanted: true }
        : { ...about, path: "/acknowledge/end", body: { incident: id }, wanted: false };
    }
    const note = this.#random.pick(notes.filter(isOpen));
    if (note !== undefined && this.#random.chance(0.2)) {
      return { all: this.notes, key: note.text, path: "/note/end", body: { id: note.id }, wanted: false };
    }
    const silence = this.#random.pick(silences);
    if (silence !== undefined && this.#random.chance(0.2)) {
      return { all: this.silences, key: silence.why, path: "/silence/end", body: { id: silence.id }, wanted: false };
    }
    if (this.#random.chance(0.3)) {
      const why = `visit-${++this.#made}`;
      return { all: this.runs, key: why, path: "/run", body: { command: "visit", hosts: ["n*"], why }, wanted: true };
    }
    const key = `reason ${++this.#made}`;
    if (this.#random.chance(0.5)) return { all: this.notes, key, path: "/note", body: { text: key }, wanted: true };
    const body = { hosts: ["spare"], forMs: DAY_MS, why: key, isConfirmed: true };
    return { all: this.silences, key, path: "/silence", body, wanted: true };
  }

  /** Call this after a start. @returns what contradicts earlier answers */
  compare({ silences, notes, incidents }: Shown): string[] {
    const texts = notes.filter(isOpen).map(({ text }) => text);
    return [
      ...compared(
        this.silences,
        silences.map(({ why }) => why),
      ),
      ...compared(this.notes, texts),
      ...compared(
        this.acknowledged,
        incidents.flatMap(({ id, acknowledgement }) => (acknowledgement === undefined ? [] : [id])),
      ),
    ];
  }
}

/** Adopts the current state. @returns what contradicts earlier answers, and duplicates */
function compared(known: Map<string, Known>, there: readonly string[]): string[] {
  const faults = [...new Set(there)]
    .filter((key) => there.indexOf(key) !== there.lastIndexOf(key))
    .map((key) => `${key} is there twice`);
  for (const [key, expected] of known) {
    if (expected !== undefined && there.includes(key) !== expected) faults.push(`${key}: expected ${expected}`);
    known.set(key, there.includes(key));
  }
  return faults;
}

export interface Shown {
  readonly silences: readonly SilenceStatus[];
  readonly notes: readonly Note[];
  /** Only incidents that never clear. */
  readonly incidents: readonly IncidentStatus[];
}
