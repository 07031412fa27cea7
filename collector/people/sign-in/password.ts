import { connect } from "node:net";
import { z } from "zod";
import type { Clock } from "../../../core/base/clock.js";
import type { Logger } from "../../../core/base/log.js";
import { Rejection } from "../../../core/base/rejection.js";
import { Checks, CheckTimeoutError } from "./checks.js";
import { isAccountName } from "./groups.js";
import type { SignInAttempt, SignInMethod } from "./method.js";
import { requireProtectedPath } from "./socket-path.js";

/** Grate's PAM service name, which is also the name of its file in /etc/pam.d. */
const PAM_SERVICE = "grate";
/** Maximum string length that saslauthd accepts. */
const STRING_BYTES_MAX = 255;
const RESPONSE_BYTES_MAX = 1_024;

const text = z.string().refine((value) => Buffer.byteLength(value) <= STRING_BYTES_MAX);
/**
 * Schema for the request body. Empty passwords are rejected because some directory services accept them for any user.
 * NULs are rejected because saslauthd reads strings only up to the first NUL.
 */
const bodySchema = z.object({ name: text.refine(isAccountName), password: text.regex(/^[^\0]+$/) });

export interface PasswordOptions {
  /** The socket on which saslauthd listens; undefined if none is configured. */
  readonly socket: () => string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Checks cluster user names and passwords with saslauthd, which calls PAM as root so that the collector needs no
 * privileges. A request consists of four strings, and the response is a single string, "OK ..." or "NO ...". Each
 * string is prefixed with its length.
 */
export class PasswordSignIn implements SignInMethod {
  readonly highestRole = "admin";
  readonly #options: PasswordOptions;
  readonly #checks: Checks;

  constructor(options: PasswordOptions) {
    this.#options = options;
    this.#checks = new Checks("with a password", options.clock, options.logger);
  }

  async verify({ body, from }: SignInAttempt): Promise<string> {
    const { data } = bodySchema.safeParse(body);
    // Unknown users get the same message, to prevent user name enumeration.
    const message = "incorrect user name or password";
    if (data === undefined) throw new Rejection("invalid", message);
    const response = await this.#checks.run(from, (limitMs) => this.#sendRequest(data, limitMs));
    if (!response.startsWith("OK")) throw new Rejection("unknown", message);
    return data.name;
  }

  /**
   * Sends a request to saslauthd and returns its response.
   * @throws if there is no complete response
   */
  async #sendRequest({ name, password }: z.output<typeof bodySchema>, limitMs: number): Promise<string> {
    const { socket: getSocketPath, clock } = this.#options;
    const path = getSocketPath();
    if (path === undefined) throw new Error("password sign-in is disabled");
    requireProtectedPath(path);
    const socket = connect({ path });
    const timer = clock.setTimer(() => socket.destroy(new CheckTimeoutError(`timed out waiting for ${path}`)), limitMs);
    try {
      socket.write(Buffer.concat([name, password, PAM_SERVICE, ""].map(withLength)));
      let response = Buffer.alloc(0);
      for await (const chunk of socket as AsyncIterable<Buffer>) {
        response = Buffer.concat([response, chunk]);
        const length = response.length < 2 ? RESPONSE_BYTES_MAX : response.readUInt16BE();
        if (response.length >= length + 2) return response.toString("latin1", 2, length + 2);
        if (response.length > RESPONSE_BYTES_MAX) break;
      }
      throw new Error(`${path} did not send a valid saslauthd response`);
    } finally {
      timer.cancel();
      socket.destroy();
    }
  }
}

function withLength(text: string): Buffer {
  const bytes = Buffer.from(text);
  const length = Buffer.alloc(2);
  length.writeUInt16BE(bytes.length);
  return Buffer.concat([length, bytes]);
}
