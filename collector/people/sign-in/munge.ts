import { existsSync } from "node:fs";
import { z } from "zod";
import type { Clock } from "../../../core/base/clock.js";
import type { Logger } from "../../../core/base/log.js";
import { setAndEvictOldest } from "../../../core/base/maps.js";
import { printableName } from "../../../core/base/printable.js";
import { Rejection } from "../../../core/base/rejection.js";
import type { Role } from "../../../core/model/people/people.js";
import { DEFAULT_PATH, type ProcessResult, type RunProcess } from "../../../core/process/process-runner.js";
import { Checks } from "./checks.js";
import type { SignInConfig } from "./config.js";
import type { SignInAttempt, SignInMethod } from "./method.js";
import { requireProtectedPath } from "./socket-path.js";

/** Maximum age of an accepted credential. This is munged's default TTL; users can request up to an hour. */
const CREDENTIAL_AGE_MAX_S = 300;
/** Maximum number of used credentials to track. This also limits the number of sign-ins per credential lifetime. */
const USED_CREDENTIALS_MAX = 10_000;
export const OUTPUT_BYTES_MAX = 4_096;

const bodySchema = z.object({ credential: z.string().regex(/^\s*MUNGE:[\w+/=]{1,3000}:\s*$/) });

export interface MungeOptions {
  readonly config: () => SignInConfig["munge"];
  /** The collector's user ID. Only this user can decode the credentials. */
  readonly uid: number;
  /** Returns the configured URLs of the web UI. */
  readonly pages: () => readonly string[];
  readonly run: RunProcess;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Signs in cluster users with munge. No password is needed, because `munge` on any login node attests the user's
 * identity. The credential contains the address of the web UI. Only the collector can decode the credential, so an
 * eavesdropper cannot replay it to Slurm.
 */
export class MungeSignIn implements SignInMethod {
  readonly isInTerminal = true;
  readonly #options: MungeOptions;
  readonly #checks: Checks;
  /**
   * Credentials that have already been accepted. They are tracked here because munged forgets them when it restarts.
   */
  readonly #used = new Map<string, true>();

  constructor(options: MungeOptions) {
    this.#options = options;
    this.#checks = new Checks("with munge", options.clock, options.logger);
  }

  /** Whether munged's socket exists. munged may start after the collector. */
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
    if (ageS > CREDENTIAL_AGE_MAX_S) throw createRejection(EXPIRED_MESSAGE);
    if (!isRestricted) throw createRejection(formatUnrestricted(this.#options.uid));
    // The client chooses the origin, so a site that was given a credential for its own address could send both.
    const pages = this.#options.pages();
    if (!pages.some((page) => isSameSite(page, origin))) {
      const expected = pages[0] === undefined ? "" : `; use ${new URL(pages[0]).origin}`;
      throw createRejection(
        `${printableName(origin)} is not the address in notifications.link or viewer.listen${expected}`,
      );
    }
    if (payload !== origin) {
      throw createRejection(
        `the munge credential is for ${printableName(payload) || "no address"}, expected ${origin}`,
      );
    }
    if (uid === 0)
      throw createRejection("root cannot sign in with munge; run grate sign-in on the collector's machine");
    if (name === UNKNOWN_NAME) throw createRejection(`the collector's machine has no user with UID ${uid}`);
    // Normalise the credential, because the same bytes can be encoded in several ways.
    const bytes = Buffer.from(data.credential.split(":")[1] ?? "", "base64").toString("base64");
    if (this.#used.has(bytes)) throw createRejection(REPLAYED_MESSAGE);
    setAndEvictOldest(this.#used, bytes, true, USED_CREDENTIALS_MAX);
    return name;
  }

  /**
   * Decodes a credential with unmunge.
   * @throws Rejection if munged rejects it, or another error if munged does not respond
   */
  async #decode(input: string, timeoutMs: number): Promise<DecodedCredential> {
    const { config, uid, run } = this.#options;
    const settings = config();
    if (settings === false) throw new Error("munge is disabled");
    requireProtectedPath(settings.socket);
    const result = await run({
      argv: ["unmunge", `--keys=${UNMUNGE_KEYS}`, `--socket=${settings.socket}`],
      env: { PATH: DEFAULT_PATH, LC_ALL: "C" },
      input,
      timeoutMs,
      dataBytesMax: OUTPUT_BYTES_MAX,
    }).result;
    return parseOutput(result, uid);
  }
}

/** These names all lead to a viewer on loopback. */
const LOOPBACK_NAME_PATTERN = /^http:\/\/(?:(?:grate\.)?localhost|\[::1\])(?=:|$)/;

function isSameSite(page: string, origin: string): boolean {
  const normalize = (text: string) => text.replace(LOOPBACK_NAME_PATTERN, "http://127.0.0.1");
  return normalize(new URL(page).origin) === normalize(origin);
}

const UNMUNGE_KEYS = "ENCODE_TIME,DECODE_TIME,UID,UID_RESTRICTION";
/** The placeholder that unmunge prints for a user ID that has no name. */
const UNKNOWN_NAME = "???";

const EXPIRED_MESSAGE = "the munge credential has expired; run the command again";
const REPLAYED_MESSAGE = "the munge credential has already been used; run the command again";
const formatUnrestricted = (uid: number) =>
  `the munge credential could be used by other users; create it with --restrict-uid=${uid}`;

interface DecodedCredential {
  readonly uid: number;
  readonly name: string;
  readonly ageS: number;
  readonly isRestricted: boolean;
  readonly payload: string;
}

function parseOutput(
  { exitCode = -1, stdout, stderr, error, timedOut }: ProcessResult,
  ownUid: number,
): DecodedCredential {
  // These are libmunge's exit codes; see munge.h.
  if (exitCode === 15) throw createRejection(EXPIRED_MESSAGE);
  if (exitCode === 16)
    throw createRejection("the munge credential is dated in the future; check the login node's clock");
  if (exitCode === 17) throw createRejection(REPLAYED_MESSAGE);
  if (exitCode === 18) throw createRejection(formatUnrestricted(ownUid));
  if (exitCode >= 8 && exitCode <= 14)
    throw createRejection("the munge credential was modified or comes from another cluster");
  const end = stdout.indexOf("\n\n");
  const lines = stdout.slice(0, end).split("\n");
  /** Parses a field, which consists of human-readable text followed by a number in parentheses. */
  const parseField = (key: string): readonly [text: string, number: number] | undefined => {
    const line = lines.find((candidate) => candidate.startsWith(`${key}:`)) ?? "";
    const [, text, number] = /^\w+:\s+(.*) \((\d+)\)$/.exec(line) ?? [];
    return text === undefined ? undefined : [text, Number(number)];
  };
  const [user, created, read] = ["UID", "ENCODE_TIME", "DECODE_TIME"].map(parseField);
  if (exitCode !== 0 || end < 0 || user === undefined || created === undefined || read === undefined) {
    throw new Error(timedOut ? "unmunge timed out" : error || stderr.trim() || "unexpected output from unmunge");
  }
  return {
    uid: user[1],
    name: user[0],
    ageS: read[1] - created[1],
    isRestricted: parseField("UID_RESTRICTION") !== undefined,
    payload: stdout.slice(end + 2).trim(),
  };
}

const createRejection = (reason: string) => new Rejection("unknown", reason);
