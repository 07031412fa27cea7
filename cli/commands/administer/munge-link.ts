/** Asks the pages of a collector on another machine for a link that signs in the current user, whose name munge proves. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError, messageOf } from "../../../core/base/errors.js";
import { meSchema } from "../../../core/control-port/people-response.js";
import { openRequest, readBody } from "../../../core/net/outgoing.js";
import { DEFAULT_PATH, processRunner } from "../../../core/process/process-runner.js";

export const TIME_LIMIT_MS = 15_000;
export const ANSWER_BYTES_MAX = 65_536;

/**
 * @param address of the pages: "https://grate.example.org"
 * @returns the pages' answer, a text for the user
 * @throws GrateError
 */
export async function mungeLink(address: string): Promise<string> {
  const pages = address.replace(/\/*$/, "/");
  if (!URL.canParse(pages)) throw new GrateError(`"${address}" is not an address such as https://grate.example.org`);
  const { mungeUid } = meSchema.parse(JSON.parse(await ask(`${pages}api/v1/me`)));
  if (mungeUid === undefined) throw new GrateError(`${pages} does not sign people in with munge`);
  const credential = await munge(mungeUid, new URL(pages).origin);
  return ask(`${pages}api/v1/sign-in/munge`, credential);
}

async function munge(uid: number, origin: string): Promise<string> {
  const job = {
    argv: ["munge", `--restrict-uid=${uid}`, `--string=${origin}`],
    env: { PATH: DEFAULT_PATH },
    timeoutMs: TIME_LIMIT_MS,
  };
  const { exitCode, stdout, stderr, error } = await processRunner(systemClock)(job).result;
  if (exitCode === 0) return stdout;
  throw new GrateError(`cannot create a munge credential: ${error || stderr.trim() || "munge does not answer"}`);
}

/** @param body sent by POST; absent: GET */
async function ask(url: string, body?: string): Promise<string> {
  const method = body === undefined ? "GET" : "POST";
  const headers = body === undefined ? {} : { "content-type": "application/x-www-form-urlencoded" };
  try {
    const request = openRequest(url, { method, headers, agent: false, signal: AbortSignal.timeout(TIME_LIMIT_MS) });
    request.end(body);
    const [response] = (await once(request, "response")) as [IncomingMessage];
    const text = (await readBody(response, ANSWER_BYTES_MAX)).bytes.toString("utf8");
    if (response.statusCode === 200) return text;
    const isProblem = response.headers["content-type"]?.startsWith("application/problem+json") === true;
    throw new Error(isProblem ? JSON.parse(text).detail : `status ${response.statusCode}`);
  } catch (error) {
    throw new GrateError(`${new URL(url).origin}: ${messageOf(error)}`);
  }
}
