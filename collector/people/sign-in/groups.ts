/** Groups of the cluster's accounts, as this machine knows them. */

import pLimit from "p-limit";
import type { Clock } from "../../../core/base/clock.js";
import { keepNewest } from "../../../core/base/maps.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { DEFAULT_PATH, processRunner, type RunProcess } from "../../../core/process/process-runner.js";
import type { Groups } from "../groups.js";

/** A person who leaves a group loses its role within this time. */
export const FRESH_MS = 10_000;
/** If the directory does not answer, people keep their groups for this long. */
export const KEPT_MS = DAY_MS;
export const TIME_LIMIT_MS = 5_000;
export const LOOKUPS_AT_ONCE = 4;
const NAMES_MAX = 10_000;
/** 1,000 groups with long names. */
export const OUTPUT_BYTES_MAX = 65_536;

interface Answer {
  readonly groups: readonly string[];
  readonly atMs: number;
}

export class MachineGroups implements Groups {
  readonly #run: RunProcess;
  readonly #clock: Clock;
  readonly #turns = pLimit(LOOKUPS_AT_ONCE);
  readonly #known = new Map<string, { readonly askedMs: number; readonly answer: Promise<Answer> }>();

  constructor(clock: Clock, run = processRunner(clock)) {
    this.#clock = clock;
    this.#run = run;
  }

  async of(name: string): Promise<readonly string[]> {
    if (!isAccountName(name)) return [];
    const before = this.#known.get(name);
    const askedMs = this.#clock.monotonicMs();
    if (before !== undefined && askedMs - before.askedMs < FRESH_MS) return (await before.answer).groups;
    const answer = this.#ask(name, before?.answer);
    // Callers that await it handle the error.
    answer.catch(() => {});
    keepNewest(this.#known, name, { askedMs, answer }, NAMES_MAX);
    return (await answer).groups;
  }

  async #ask(name: string, before: Promise<Answer> | undefined): Promise<Answer> {
    try {
      const endMs = this.#clock.monotonicMs() + TIME_LIMIT_MS;
      const groups = await this.#turns(() => this.#lookUp(name, endMs - this.#clock.monotonicMs()));
      return { groups, atMs: this.#clock.monotonicMs() };
    } catch (error) {
      const last = await before?.catch(() => undefined);
      if (last !== undefined && this.#clock.monotonicMs() - last.atMs < KEPT_MS) return last;
      throw error;
    }
  }

  /** @throws if the machine cannot tell */
  async #lookUp(name: string, limitMs: number): Promise<readonly string[]> {
    if (limitMs <= 0) throw new Error("earlier calls of id have not ended");
    const { stdout, stderr, error, timedOut } = await this.#run({
      argv: ["id", "-Gnz", "--", name],
      env: { PATH: DEFAULT_PATH, LC_ALL: "C" },
      timeoutMs: limitMs,
      dataBytesMax: OUTPUT_BYTES_MAX,
    }).result;
    // A group without a name is reported as an error too, but the others are listed.
    if (stdout !== "") return stdout.split("\0").filter((group) => group !== "");
    // If the directory fails, the reason follows.
    if (/no such user\s*$/.test(stderr)) return [];
    throw new Error(timedOut ? "id has not ended in time" : error || stderr.trim());
  }
}

/** `id` treats a number as a user id: somebody called 0 would have root's groups. */
export function isAccountName(text: string): boolean {
  return /^(?!\+?\d+$)[^\p{C}\p{Zl}\p{Zp}:/]{1,100}$/u.test(text);
}
