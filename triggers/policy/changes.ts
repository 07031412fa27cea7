import { randomUUID } from "node:crypto";
import type { AlertStore, Subject, Transaction } from "../state/alert-store.js";

export interface ChangesOptions {
  readonly store: AlertStore;
  /** An id that is unique to this run of the collector. */
  readonly run: string;
  /** Called after each change. */
  readonly changed: () => void;
}

/**
 * Applies user-initiated changes. Each change is synced to the journal before it takes effect, and requests are
 * idempotent.
 */
export class Changes {
  readonly #options: ChangesOptions;
  #idCounter = 0;

  constructor(options: ChangesOptions) {
    this.#options = options;
  }

  /**
   * Generates a unique id.
   * @param kind a single letter that is used as the prefix
   */
  generateId(kind: string): string {
    return `${kind}${(++this.#idCounter).toString(36)}-${this.#options.run}`;
  }

  /**
   * Applies a change at most once per request.
   * @param action identifies the request together with requestId; a request without an id is never treated as a
   *   duplicate
   * @param build adds the change to the transaction or throws a Rejection; not called for a duplicate request
   * @returns the result of `build`, even for a duplicate request
   * @throws Rejection if the change was not applied
   */
  apply(action: string, requestId = randomUUID() as string, build: (transaction: Transaction) => string): string {
    const { store, changed } = this.#options;
    const id = `${action} ${requestId}`;
    const previous = store.states.requests.get(id);
    if (previous !== undefined) return previous.result;
    let result = "";
    store.change((transaction) => {
      result = build(transaction);
      transaction.add({ k: "request", request: { id, result } });
    });
    changed();
    return result;
  }
}

/** Placeholder subject for events that are not related to a trigger. */
export const NO_SUBJECT: Subject = { trigger: "", labels: {}, severity: "info", incident: "" };
