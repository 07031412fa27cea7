import pLimit from "p-limit";
import type { Clock } from "../../core/base/clock.js";
import { setAndEvictOldest } from "../../core/base/maps.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { createProcessRunner, DEFAULT_PATH } from "../../core/process/process-runner.js";

const CACHE_TTL_MS = HOUR_MS;
/** Retry delay if the directory service does not respond. */
const RETRY_MS = 60_000;
const UIDS_MAX = 10_000;
export const TIME_LIMIT_MS = 3_000;
/** Output limit for `getent`, enough for a few dozen lines with long user descriptions. */
export const OUTPUT_BYTES_MAX = 65_536;

/** Resolves user IDs to account names with `getent` on this machine, and caches them. */
export class UserNames {
  readonly #run: ReturnType<typeof createProcessRunner>;
  readonly #clock: Clock;
  readonly #limit = pLimit(1);
  readonly #cache = new Map<number, { readonly name: string; readonly untilMs: number }>();

  constructor(clock: Clock, run = createProcessRunner(clock)) {
    this.#clock = clock;
    this.#run = run;
  }

  /**
   * Returns a function that maps each of the given IDs to its account name, or to the ID itself if it has no name.
   * Never rejects.
   */
  async resolve(uids: Iterable<number>): Promise<(uid: number) => string> {
    const wanted = new Set(uids);
    await this.#limit(async () => {
      const nowMs = this.#clock.monotonicMs();
      const missing = [...wanted].filter((uid) => nowMs >= (this.#cache.get(uid)?.untilMs ?? 0));
      if (missing.length > 0) await this.#lookUp(missing);
    });
    return (uid) => this.#cache.get(uid)?.name ?? String(uid);
  }

  async #lookUp(uids: readonly number[]): Promise<void> {
    const { stdout, exitCode } = await this.#run({
      argv: ["getent", "passwd", ...uids.map(String)],
      env: { PATH: DEFAULT_PATH, LC_ALL: "C" },
      timeoutMs: TIME_LIMIT_MS,
      dataBytesMax: OUTPUT_BYTES_MAX,
    }).result;
    // Exit code 2 means that some of the IDs have no name.
    const hasResponded = exitCode === 0 || exitCode === 2;
    const untilMs = this.#clock.monotonicMs() + (hasResponded ? CACHE_TTL_MS : RETRY_MS);
    const names = new Map(stdout.split("\n").map((line) => [line.split(":")[2], line.split(":")[0]]));
    for (const uid of uids) {
      const name = names.get(String(uid)) ?? this.#cache.get(uid)?.name ?? String(uid);
      setAndEvictOldest(this.#cache, uid, { name, untilMs }, UIDS_MAX);
    }
  }
}
