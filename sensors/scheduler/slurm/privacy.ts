/** Whether Slurm shows jobs only to their users (PrivateData), and who coordinates which accounts. Both rarely change. */

import type { Clock } from "../../../core/base/clock.js";
import { messageOf } from "../../../core/base/errors.js";
import { getOrInsert } from "../../../core/base/maps.js";
import type { JobPrivacy } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { Ask } from "../reader.js";

const EVERY_MS = HOUR_MS;
const RETRY_MS = 5 * 60_000;
/** --parsable2 leaves out the separator at the end. */
const COORDINATORS = ["sacctmgr", "--noheader", "--parsable2", "show", "account", "withcoord", "format=account,coord"];

/** Until Slurm has answered, jobs are shown only to their users. */
const UNKNOWN: JobPrivacy = Object.freeze({ isPrivate: true, coordinators: new Map() });

export class Privacy {
  /** What is wrong, for users; "" while Slurm answers. */
  warning = "";
  readonly #ask: Ask;
  readonly #clock: Clock;
  #known = UNKNOWN;
  /** Monotonic. */
  #nextMs = Number.NEGATIVE_INFINITY;

  constructor(ask: Ask, clock: Clock) {
    this.#ask = ask;
    this.#clock = clock;
  }

  /** Never rejects; the last answer stays valid until the next one. */
  async read(signal: AbortSignal): Promise<JobPrivacy> {
    if (this.#clock.monotonicMs() < this.#nextMs) return this.#known;
    let pauseMs = EVERY_MS;
    this.warning = "";
    try {
      const settings = parseSettings(await this.#ask(["scontrol", "show", "config"], signal));
      const isPrivate = (settings.get("privatedata") ?? "")
        .split(",")
        .some((what) => what === "jobs" || what === "all");
      this.#known = { ...this.#known, isPrivate };
      const hasAccounts = settings.get("accountingstoragetype")?.endsWith("/slurmdbd") === true;
      const coordinators = hasAccounts ? parseCoordinators(await this.#ask(COORDINATORS, signal)) : new Map();
      this.#known = { isPrivate, coordinators };
    } catch (error) {
      pauseMs = RETRY_MS;
      this.warning = `cannot determine who may see which jobs: ${messageOf(error)}`;
    }
    this.#nextMs = this.#clock.monotonicMs() + pauseMs;
    return this.#known;
  }
}

/** @param text "PrivateData             = jobs,usage", one setting per line @returns names and values in lower case */
export function parseSettings(text: string): ReadonlyMap<string, string> {
  const lines = text.matchAll(/^(\w+) *= *(.*?) *$/gm);
  return new Map(Array.from(lines, ([, name = "", value = ""]) => [name.toLowerCase(), value.toLowerCase()]));
}

/** @param text "physics|user1,user2", a line for each account @returns accounts by person */
export function parseCoordinators(text: string): ReadonlyMap<string, readonly string[]> {
  const accounts = new Map<string, string[]>();
  for (const line of text.split("\n")) {
    const [account = "", people = ""] = line.trim().split("|");
    for (const person of people.split(",").filter((name) => name !== "")) {
      getOrInsert(accounts, person, () => []).push(account);
    }
  }
  return accounts;
}
