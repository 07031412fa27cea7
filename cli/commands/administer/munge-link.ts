import { once } from "node:events";
import type { IncomingMessage, RequestOptions } from "node:http";
import { connect } from "node:net";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError, getErrorMessage } from "../../../core/base/errors.js";
import { meSchema } from "../../../core/control-port/people-response.js";
import { isLocalOrigin } from "../../../core/net/browser-guard.js";
import { openRequest, readBody } from "../../../core/net/outgoing.js";
import { checkLoopbackListener } from "../../../core/net/port-owner.js";
import { createProcessRunner, DEFAULT_PATH } from "../../../core/process/process-runner.js";

export const TIME_LIMIT_MS = 15_000;
export const RESPONSE_BYTES_MAX = 65_536;

/**
 * Requests a sign-in link for the current user from a remote collector's web server, authenticating with munge.
 * @param address URL of the web UI, such as "https://grate.example.org"
 * @returns the server's response, which is a message for the user
 * @throws GrateError
 */
export async function requestMungeLink(address: string): Promise<string> {
  const baseUrl = address.replace(/\/*$/, "/");
  if (!URL.canParse(baseUrl))
    throw new GrateError(`"${address}" is not a valid URL, expected a URL such as https://grate.example.org`);
  const { mungeUid } = meSchema.parse(JSON.parse(await fetchText(`${baseUrl}api/v1/me`)));
  if (mungeUid === undefined) throw new GrateError(`${baseUrl} does not support signing in with munge`);
  const credential = await createCredential(mungeUid, new URL(baseUrl).origin);
  return fetchText(`${baseUrl}api/v1/sign-in/munge`, credential);
}

async function createCredential(uid: number, origin: string): Promise<string> {
  const job = {
    argv: ["munge", `--restrict-uid=${uid}`, `--string=${origin}`],
    env: { PATH: DEFAULT_PATH },
    timeoutMs: TIME_LIMIT_MS,
  };
  const { exitCode, stdout, stderr, error } = await createProcessRunner(systemClock)(job).result;
  if (exitCode === 0) return stdout;
  throw new GrateError(`cannot create a munge credential: ${error || stderr.trim() || "munge is not responding"}`);
}

/**
 * Returns the options for connecting to a server that has proved its identity, through its certificate or through the
 * owner of its loopback port. An impostor could have the credential issued for any user ID, and then replay it.
 * @throws if there is no such proof
 */
function getConnectionOptions(url: string): RequestOptions {
  const { protocol, hostname, port } = new URL(url);
  if (protocol === "https:") return { agent: false };
  if (!isLocalOrigin(url)) throw new Error("signing in requires HTTPS, except on this machine");
  const address = { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port || 80) };
  const { host, problem } = checkLoopbackListener(address);
  if (problem !== "") throw new Error(problem);
  return { createConnection: () => connect({ host, port: address.port }) };
}

/**
 * Sends an HTTP request and returns the response body.
 * @param body if given, it is sent in a POST request; otherwise, a GET request is made
 */
async function fetchText(url: string, body?: string): Promise<string> {
  const method = body === undefined ? "GET" : "POST";
  const headers = body === undefined ? {} : { "content-type": "application/x-www-form-urlencoded" };
  try {
    const request = openRequest(url, {
      method,
      headers,
      signal: AbortSignal.timeout(TIME_LIMIT_MS),
      ...getConnectionOptions(url),
    });
    request.end(body);
    const [response] = (await once(request, "response")) as [IncomingMessage];
    const text = (await readBody(response, RESPONSE_BYTES_MAX)).bytes.toString("utf8");
    if (response.statusCode === 200) return text;
    const isProblem = response.headers["content-type"]?.startsWith("application/problem+json") === true;
    throw new Error(isProblem ? JSON.parse(text).detail : `status ${response.statusCode}`);
  } catch (error) {
    throw new GrateError(`${new URL(url).origin}: ${getErrorMessage(error)}`);
  }
}
