import type { ManualRun, ManualRunState } from "../../core/control-port/run-response.js";

/** Number of recent runs to retain. Older runs are retained while they are still in effect. */
const RUNS_MAX = 100;

/** Who ran a command manually, and why. */
export interface ManualOrigin {
  /** The ManualRun.id. */
  readonly run: string;
  /** Index of the job's host in ManualRun.hosts. */
  readonly at: number;
  readonly by: string;
  readonly why: string;
}

export type ManualRunRecord =
  /** Records a new run, or a change to a run's end time. */
  | { readonly k: "hand-run"; readonly run: ManualRun }
  | {
      readonly k: "hand-result";
      readonly run: string;
      readonly at: number;
      readonly state: ManualRunState;
      readonly message: string;
    };

/**
 * Tracks the commands that users ran manually, with the result on each host. Like all journaled state, it is changed
 * only by records.
 */
export class ManualRunLog {
  readonly #runs = new Map<string, ManualRun & { readonly hosts: ManualRun["hosts"][number][] }>();

  /** Returns all runs, newest last. */
  all(): ManualRun[] {
    return [...this.#runs.values()];
  }

  get(id: string): ManualRun | undefined {
    return this.#runs.get(id);
  }

  /** Whether the run has expired or been undone by a user. */
  isOver(id: string, nowMs: number): boolean {
    const { untilMs = 0 } = this.#runs.get(id) ?? {};
    return untilMs > 0 && untilMs <= nowMs;
  }

  /**
   * Applies a journal record and drops the oldest runs beyond the limit.
   * @param isInEffect returns whether the run with this id is still in effect
   */
  apply(record: ManualRunRecord, isInEffect: (id: string) => boolean): void {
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

  *snapshot(): Generator<ManualRunRecord> {
    for (const run of this.#runs.values()) yield { k: "hand-run", run };
  }
}
