import pLimit from "p-limit";
import type { Clock } from "../../../core/base/clock.js";
import { setAndEvictOldest } from "../../../core/base/maps.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { createProcessRunner, DEFAULT_PATH, type RunProcess } from "../../../core/process/process-runner.js";
import type { Groups } from "../groups.js";

/** How long cached groups are considered fresh. A user who leaves a group loses the group's role within this time. */
export const CACHE_TTL_MS = 10_000;
/** How long cached groups remain in use while the directory service is not responding. */
export const STALE_MS_MAX = DAY_MS;
export const TIME_LIMIT_MS = 5_000;
export const CONCURRENT_LOOKUPS_MAX = 4;
const NAMES_MAX = 10_000;
/** Output limit for `id`, enough for 1,000 groups with long names. */
export const OUTPUT_BYTES_MAX = 65_536;

interface LookupResult {
  readonly groups: readonly string[];
  readonly atMs: number;
}

/** Looks up and caches the groups of cluster accounts, using `id` on this machine. */
export class MachineGroups implements Groups {
  readonly #run: RunProcess;
  readonly #clock: Clock;
  readonly #limit = pLimit(CONCURRENT_LOOKUPS_MAX);
  readonly #cache = new Map<string, { readonly requestedMs: number; readonly result: Promise<LookupResult> }>();

  constructor(clock: Clock, run = createProcessRunner(clock)) {
    this.#clock = clock;
    this.#run = run;
  }

  async of(name: string): Promise<readonly string[]> {
    if (!isAccountName(name)) return [];
    const previous = this.#cache.get(name);
    const requestedMs = this.#clock.monotonicMs();
    if (previous !== undefined && requestedMs - previous.requestedMs < CACHE_TTL_MS)
      return (await previous.result).groups;
    const result = this.#refresh(name, previous?.result);
    // Errors are handled by the callers that await the result.
    result.catch(() => {});
    setAndEvictOldest(this.#cache, name, { requestedMs, result }, NAMES_MAX);
    return (await result).groups;
  }

  async #refresh(name: string, previous: Promise<LookupResult> | undefined): Promise<LookupResult> {
    try {
      const deadlineMs = this.#clock.monotonicMs() + TIME_LIMIT_MS;
      const groups = await this.#limit(() => this.#lookUp(name, deadlineMs - this.#clock.monotonicMs()));
      return { groups, atMs: this.#clock.monotonicMs() };
    } catch (error) {
      const last = await previous?.catch(() => undefined);
      if (last !== undefined && this.#clock.monotonicMs() - last.atMs < STALE_MS_MAX) return last;
      throw error;
    }
  }

  /**
   * Runs `id` to list an account's groups.
   * @throws if the lookup fails
   */
  async #lookUp(name: string, limitMs: number): Promise<readonly string[]> {
    if (limitMs <= 0) throw new Error("earlier calls to id have not finished");
    const { stdout, stderr, error, timedOut } = await this.#run({
      argv: ["id", "-Gnz", "--", name],
      env: { PATH: DEFAULT_PATH, LC_ALL: "C" },
      timeoutMs: limitMs,
      dataBytesMax: OUTPUT_BYTES_MAX,
    }).result;
    // `id` also fails if a group has no name, but it still lists the other groups.
    if (stdout !== "") return stdout.split("\0").filter((group) => group !== "");
    // Match only at the end of the message, because `id` appends a reason if the directory service failed.
    if (/no such user\s*$/.test(stderr)) return [];
    throw new Error(timedOut ? "id timed out" : error || stderr.trim());
  }
}

/**
 * Whether the string is a valid account name. Numeric names are rejected because `id` treats them as user IDs, so a
 * user named 0 would get root's groups.
 */
export function isAccountName(text: string): boolean {
  return /^(?!\+?\d+$)[^\p{C}\p{Zl}\p{Zp}:/]{1,100}$/u.test(text);
}
