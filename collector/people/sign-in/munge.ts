/**
 * Signs in users of clusters with munge. `munge` on any login node states who runs it, so they need no password. The credential
 * contains the address of these pages, and only the collector can decode it: others that see it could otherwise present it to
 * Slurm.
 */
import { existsSync } from "node:fs";
import { z } from "zod";
import type { Clock } from "../../../core/base/clock.js";
import type { Logger } from "../../../core/base/log.js";
import { keepNewest } from "../../../core/base/maps.js";
import { printableName } from "../../../core/base/printable.js";
import { Rejection } from "../../../core/base/rejection.js";
import type { Role } from "../../../core/model/people/people.js";
import { DEFAULT_PATH, type ProcessResult, type RunProcess } from "../../../core/process/process-runner.js";
import { Checks } from "./checks.js";
import type { SignInConfig } from "./config.js";
import type { SignInAttempt, SignInMethod } from "./method.js";

/** munged's default. Users can request up to an hour. */
const VALID_S = 300;
/** Sign-ins within that time. */
const USED_MAX = 10_000;
export const OUTPUT_BYTES_MAX = 4_096;

const bodySchema = z.object({ credential: z.string().regex(/^\s*MUNGE:[\w+/=]{1,3000}:\s*$/) });

export interface MungeOptions {
  readonly config: () => SignInConfig["munge"];
  /** Our own user id, the only one that can decode credentials. */
  readonly uid: number;
  readonly run: RunProcess;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class MungeSignIn implements SignInMethod {
  readonly isInTerminal = true;
  readonly #options: MungeOptions;
  readonly #checks: Checks;
  /** Those that were accepted. munged forgets them when it restarts. */
  readonly #used = new Map<string, true>();

  constructor(options: MungeOptions) {
    this.#options = options;
    this.#checks = new Checks("with munge", options.clock, options.logger);
  }

  /** munged may start after us. */
  get isAvailable(): boolean {
    const config = this.#options.config();
    return config !== false && existsSync(config.socket);
  }

  get highestRole(): Role {
    const config = this.#options.config();
    return config !== false && config.roles ? "admin" : "user";
  }

  async verify({ body, from, origin }: SignInAttempt): Promise<string> {
    const { data } = bodySchema.safeParse(body);
    if (data === undefined) throw new Rejection("invalid", "expected a credential as printed by munge");
    const credential = await this.#checks.run(from, (limitMs) => this.#decode(data.credential, limitMs));
    const { uid, name, ageS, isRestricted, payload } = credential;
    if (ageS > VALID_S) throw wrong(EXPIRED);
    if (!isRestricted) throw wrong(unrestricted(this.#options.uid));
    if (payload !== origin) {
      throw wrong(`the munge credential is for ${printableName(payload) || "no address"}, expected ${origin}`);
    }
    if (uid === 0) throw wrong("root cannot sign in with munge; run grate sign-in on the collector's machine");
    if (name === UNKNOWN_NAME) throw wrong(`the collector's machine has no user with the id ${uid}`);
    // The same bytes can be written in several ways.
    const bytes = Buffer.from(data.credential.split(":")[1] ?? "", "base64").toString("base64");
    if (this.#used.has(bytes)) throw wrong(REPLAYED);
    keepNewest(this.#used, bytes, true, USED_MAX);
    return name;
  }

  /** @throws Rejection if munged rejects it, another error if munged does not answer */
  async #decode(input: string, timeoutMs: number): Promise<Decoded> {
    const { config, uid, run } = this.#options;
    const settings = config();
    if (settings === false) throw new Error("munge is disabled");
    const result = await run({
      argv: ["unmunge", `--keys=${KEYS}`, `--socket=${settings.socket}`],
      env: { PATH: DEFAULT_PATH, LC_ALL: "C" },
      input,
      timeoutMs,
      dataBytesMax: OUTPUT_BYTES_MAX,
    }).result;
    return decoded(result, uid);
  }
}

const KEYS = "ENCODE_TIME,DECODE_TIME,UID,UID_RESTRICTION";
/** What unmunge prints for an id without a name. */
const UNKNOWN_NAME = "???";

const EXPIRED = "the munge credential has expired; run the command again";
const REPLAYED = "the munge credential has been used already; run the command again";
const unrestricted = (uid: number) => `others could use the munge credential too; create it with --restrict-uid=${uid}`;

interface Decoded {
  readonly uid: number;
  readonly name: string;
  readonly ageS: number;
  readonly isRestricted: boolean;
  readonly payload: string;
}

function decoded({ exitCode = -1, stdout, stderr, error, timedOut }: ProcessResult, ownUid: number): Decoded {
  // Exit codes are those of libmunge, see munge.h.
  if (exitCode === 15) throw wrong(EXPIRED);
  if (exitCode === 16) throw wrong("the munge credential is from the future; is the clock of the login node wrong?");
  if (exitCode === 17) throw wrong(REPLAYED);
  if (exitCode === 18) throw wrong(unrestricted(ownUid));
  if (exitCode >= 8 && exitCode <= 14) throw wrong("the munge credential was modified, or comes from another cluster");
  const end = stdout.indexOf("\n\n");
  const lines = stdout.slice(0, end).split("\n");
  /** Each value has a text for people, and its number in brackets. */
  const fieldOf = (key: string): readonly [text: string, number: number] | undefined => {
    const line = lines.find((one) => one.startsWith(`${key}:`)) ?? "";
    const [, text, number] = /^\w+:\s+(.*) \((\d+)\)$/.exec(line) ?? [];
    return text === undefined ? undefined : [text, Number(number)];
  };
  const [user, created, read] = ["UID", "ENCODE_TIME", "DECODE_TIME"].map(fieldOf);
  if (exitCode !== 0 || end < 0 || user === undefined || created === undefined || read === undefined) {
    throw new Error(
      timedOut ? "unmunge has not ended in time" : error || stderr.trim() || "unmunge prints something else",
    );
  }
  return {
    uid: user[1],
    name: user[0],
    ageS: read[1] - created[1],
    isRestricted: fieldOf("UID_RESTRICTION") !== undefined,
    payload: stdout.slice(end + 2).trim(),
  };
}

const wrong = (reason: string) => new Rejection("unknown", reason);
