import type { Clock } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import { getOrInsert } from "../../../core/base/maps.js";
import type { JobPrivacy } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { RunCommand } from "../reader.js";

const INTERVAL_MS = HOUR_MS;
const RETRY_MS = 5 * 60_000;
/** The command that lists account coordinators. --parsable2 omits the trailing separator. */
const COORDINATORS_COMMAND = [
  "sacctmgr",
  "--noheader",
  "--parsable2",
  "show",
  "account",
  "withcoord",
  "format=account,coord",
];

/** The settings that apply until Slurm has responded: jobs are shown only to their owners. */
const DEFAULT_PRIVACY: JobPrivacy = Object.freeze({ isPrivate: true, coordinators: new Map() });

/**
 * Tracks Slurm's PrivateData setting, which restricts jobs to their owners, and the account coordinators. Both rarely
 * change.
 */
export class Privacy {
  /** A user-facing description of the problem; "" if Slurm is responding. */
  warning = "";
  readonly #runCommand: RunCommand;
  readonly #clock: Clock;
  #cached = DEFAULT_PRIVACY;
  /** When the next query is due, in monotonic ms. */
  #nextMs = Number.NEGATIVE_INFINITY;

  constructor(runCommand: RunCommand, clock: Clock) {
    this.#runCommand = runCommand;
    this.#clock = clock;
  }

  /**
   * Returns the settings, refreshing them first if a refresh is due. Never rejects; the last response remains valid
   * until the next one arrives.
   */
  async read(signal: AbortSignal): Promise<JobPrivacy> {
    if (this.#clock.monotonicMs() < this.#nextMs) return this.#cached;
    let pauseMs = INTERVAL_MS;
    this.warning = "";
    try {
      const settings = parseSettings(await this.#runCommand(["scontrol", "show", "config"], signal));
      const isPrivate = (settings.get("privatedata") ?? "")
        .split(",")
        .some((category) => category === "jobs" || category === "all");
      this.#cached = { ...this.#cached, isPrivate };
      const hasAccounts = settings.get("accountingstoragetype")?.endsWith("/slurmdbd") === true;
      const coordinators = hasAccounts
        ? parseCoordinators(await this.#runCommand(COORDINATORS_COMMAND, signal))
        : new Map();
      this.#cached = { isPrivate, coordinators };
    } catch (error) {
      pauseMs = RETRY_MS;
      this.warning = `cannot determine who may see which jobs: ${getErrorMessage(error)}`;
    }
    this.#nextMs = this.#clock.monotonicMs() + pauseMs;
    return this.#cached;
  }
}

/**
 * Parses one setting per line, such as "PrivateData = jobs,usage".
 * @returns names and values in lower case
 */
export function parseSettings(text: string): ReadonlyMap<string, string> {
  const lines = text.matchAll(/^(\w+) *= *(.*?) *$/gm);
  return new Map(Array.from(lines, ([, name = "", value = ""]) => [name.toLowerCase(), value.toLowerCase()]));
}

/**
 * Parses one line per account, such as "physics|user1,user2".
 * @returns the accounts that each user coordinates
 */
export function parseCoordinators(text: string): ReadonlyMap<string, readonly string[]> {
  const accounts = new Map<string, string[]>();
  for (const line of text.split("\n")) {
    const [account = "", users = ""] = line.trim().split("|");
    for (const user of users.split(",").filter((name) => name !== "")) {
      getOrInsert(accounts, user, () => []).push(account);
    }
  }
  return accounts;
}
