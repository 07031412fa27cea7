/** Commands that people run, with the result on each host. Like everything in the journal, they are changed only by records. */
import type { HandRun, HandState } from "../../core/control-port/run-response.js";

/** The latest runs are kept, and older ones that are still in effect. */
const RUNS_MAX = 100;

/** Who ran a command by hand, and why. */
export interface Hand {
  /** HandRun.id */
  readonly run: string;
  /** Index of the job's host in HandRun.hosts. */
  readonly at: number;
  readonly by: string;
  readonly why: string;
}

export type HandRecord =
  /** A new run, or one whose end has changed. */
  | { readonly k: "hand-run"; readonly run: HandRun }
  | {
      readonly k: "hand-result";
      readonly run: string;
      readonly at: number;
      readonly state: HandState;
      readonly message: string;
    };

export class HandRuns {
  readonly #runs = new Map<string, HandRun & { readonly hosts: HandRun["hosts"][number][] }>();

  /** Newest last. */
  all(): HandRun[] {
    return [...this.#runs.values()];
  }

  get(id: string): HandRun | undefined {
    return this.#runs.get(id);
  }

  /** Whether a person has undone the run, or its time is up. */
  isOver(id: string, nowMs: number): boolean {
    const { untilMs = 0 } = this.#runs.get(id) ?? {};
    return untilMs > 0 && untilMs <= nowMs;
  }

  /** @param isInEffect tells whether the run with this id is still in effect */
  apply(record: HandRecord, isInEffect: (id: string) => boolean): void {
    if (record.k === "hand-result") {
      const { at, state, message } = record;
      const hosts = this.#runs.get(record.run)?.hosts;
      const host = hosts?.[at];
      if (hosts !== undefined && host !== undefined) hosts[at] = { ...host, state, message };
      return;
    }
    const { run } = record;
    this.#runs.set(run.id, { ...run, hosts: [...run.hosts] });
    for (const id of this.#runs.keys()) {
      if (this.#runs.size <= RUNS_MAX) break;
      if (id !== run.id && !isInEffect(id)) this.#runs.delete(id);
    }
  }

  clear(): void {
    this.#runs.clear();
  }

  *snapshot(): Generator<HandRecord> {
    for (const run of this.#runs.values()) yield { k: "hand-run", run };
  }
}
