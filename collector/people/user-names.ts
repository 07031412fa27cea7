/** Names of the cluster's accounts by their numbers, as this machine knows them. */

import pLimit from "p-limit";
import type { Clock } from "../../core/base/clock.js";
import { keepNewest } from "../../core/base/maps.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { DEFAULT_PATH, processRunner } from "../../core/process/process-runner.js";

const KEPT_MS = HOUR_MS;
/** If the directory does not answer. */
const RETRY_MS = 60_000;
const NUMBERS_MAX = 10_000;
export const TIME_LIMIT_MS = 3_000;
/** Some ten lines, with long descriptions of people. */
export const OUTPUT_BYTES_MAX = 65_536;

export class UserNames {
  readonly #run: ReturnType<typeof processRunner>;
  readonly #clock: Clock;
  readonly #turns = pLimit(1);
  readonly #known = new Map<number, { readonly name: string; readonly untilMs: number }>();

  constructor(clock: Clock, run = processRunner(clock)) {
    this.#clock = clock;
    this.#run = run;
  }

  /** @returns for each number the name, or the number itself if there is none. Never rejects. */
  async of(uids: Iterable<number>): Promise<(uid: number) => string> {
    const wanted = new Set(uids);
    await this.#turns(async () => {
      const nowMs = this.#clock.monotonicMs();
      const missing = [...wanted].filter((uid) => nowMs >= (this.#known.get(uid)?.untilMs ?? 0));
      if (missing.length > 0) await this.#lookUp(missing);
    });
    return (uid) => this.#known.get(uid)?.name ?? String(uid);
  }

  async #lookUp(uids: readonly number[]): Promise<void> {
    const { stdout, exitCode } = await this.#run({
      argv: ["getent", "passwd", ...uids.map(String)],
      env: { PATH: DEFAULT_PATH, LC_ALL: "C" },
      timeoutMs: TIME_LIMIT_MS,
      dataBytesMax: OUTPUT_BYTES_MAX,
    }).result;
    // 2: some of them have no name.
    const hasAnswered = exitCode === 0 || exitCode === 2;
    const untilMs = this.#clock.monotonicMs() + (hasAnswered ? KEPT_MS : RETRY_MS);
    const names = new Map(stdout.split("\n").map((line) => [line.split(":")[2], line.split(":")[0]]));
    for (const uid of uids) {
      const name = names.get(String(uid)) ?? this.#known.get(uid)?.name ?? String(uid);
      keepNewest(this.#known, uid, { name, untilMs }, NUMBERS_MAX);
    }
  }
}
