import { randomUUID } from "node:crypto";
import type { IncidentStatus, SilenceStatus } from "../../../core/model/alerts/incident.js";
import { isOpen, type Note } from "../../../core/model/alerts/note.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { fetchControl } from "../../support/control-socket.js";
import type { SeededRandom } from "../../support/seeded-random.js";

/** How long to wait for a response. After a kill, another process may have taken over the port. */
const RESPONSE_TIMEOUT_MS = 10_000;

/**
 * Whether an item is expected to exist. The value is undefined if a request got no response, because the change may or
 * may not have been applied.
 */
type ExpectedState = boolean | undefined;

interface Change {
  readonly path: string;
  readonly body: object;
  /** The expected states of all items of this kind, keyed by unique name. */
  readonly all: Map<string, ExpectedState>;
  readonly key: string;
  readonly wanted: boolean;
  readonly requestId: string;
}

/**
 * Simulates users who create silences, acknowledge incidents, write notes and run commands while the collector is being
 * killed. Records the collector's responses.
 */
export class SimulatedUsers {
  /** Whether each silence is active, keyed by reason. */
  readonly silences = new Map<string, ExpectedState>();
  /** Whether each note is open, keyed by text. */
  readonly notes = new Map<string, ExpectedState>();
  /** Whether each incident is acknowledged. */
  readonly acknowledged = new Map<string, ExpectedState>();
  /** The requested commands, keyed by reason. */
  readonly runs = new Map<string, ExpectedState>();
  /** Number of responses so far. */
  responseCount = 0;
  readonly #random: SeededRandom;
  #changeCount = 0;
  /** A change that got no response and will be retried. */
  #pending: Change | undefined;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /**
   * Makes one change after another, until the collector no longer responds.
   * @param fetchState returns what the collector currently shows
   */
  async makeChanges(port: number, token: string, fetchState: () => Promise<CollectorState>): Promise<void> {
    const headers = { authorization: `Bearer ${token}`, "x-grate-user": "eva", "content-type": "application/json" };
    try {
      for (;;) {
        this.#pending ??= { ...this.#pickNextChange(await fetchState()), requestId: randomUUID() };
        const { path, body, all, key, wanted, requestId } = this.#pending;
        const before = all.get(key);
        all.set(key, undefined);
        const { ok } = await fetchControl(`http://127.0.0.1:${port}${path}`, {
          method: "POST",
          body: JSON.stringify(body),
          signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS),
          headers: { ...headers, "x-grate-request": requestId },
        });
        all.set(key, ok ? wanted : before);
        this.#pending = undefined;
        if (ok) this.responseCount++;
      }
    } catch {
      // The collector was killed.
    }
  }

  #pickNextChange({ silences, notes, incidents }: CollectorState): Omit<Change, "requestId"> {
    // Skip incidents whose notification has not been sent yet, because acknowledging them would suppress it.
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
      const why = `visit-${++this.#changeCount}`;
      return { all: this.runs, key: why, path: "/run", body: { command: "visit", hosts: ["n*"], why }, wanted: true };
    }
    const key = `reason ${++this.#changeCount}`;
    if (this.#random.chance(0.5)) return { all: this.notes, key, path: "/note", body: { text: key }, wanted: true };
    const body = { hosts: ["spare"], forMs: DAY_MS, why: key, isConfirmed: true };
    return { all: this.silences, key, path: "/silence", body, wanted: true };
  }

  /**
   * Compares the collector's state with its earlier responses, and returns any inconsistencies. Call this after each
   * restart.
   */
  findInconsistencies({ silences, notes, incidents }: CollectorState): string[] {
    const texts = notes.filter(isOpen).map(({ text }) => text);
    return [
      ...reconcile(
        this.silences,
        silences.map(({ why }) => why),
      ),
      ...reconcile(this.notes, texts),
      ...reconcile(
        this.acknowledged,
        incidents.flatMap(({ id, acknowledgement }) => (acknowledgement === undefined ? [] : [id])),
      ),
    ];
  }
}

/**
 * Updates the expected states to match the actual ones. Returns any duplicate items, and any items whose state
 * contradicts an earlier response.
 */
function reconcile(knownStates: Map<string, ExpectedState>, actual: readonly string[]): string[] {
  const problems = [...new Set(actual)]
    .filter((key) => actual.indexOf(key) !== actual.lastIndexOf(key))
    .map((key) => `${key} is there twice`);
  for (const [key, expected] of knownStates) {
    if (expected !== undefined && actual.includes(key) !== expected) problems.push(`${key}: expected ${expected}`);
    knownStates.set(key, actual.includes(key));
  }
  return problems;
}

export interface CollectorState {
  readonly silences: readonly SilenceStatus[];
  readonly notes: readonly Note[];
  /** The permanently firing incidents. Other incidents are excluded. */
  readonly incidents: readonly IncidentStatus[];
}
