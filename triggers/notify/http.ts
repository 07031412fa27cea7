/** Shared by receivers with an HTTP address: configuration fields, requests, and what answers mean for a delivery. */

import type { ClientRequest, IncomingMessage } from "node:http";
import { type PeerCertificate, TLSSocket } from "node:tls";
import { z } from "zod";
import { withAbort } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";
import { secret } from "../../core/config/fields.js";
import { httpHeaders, httpUrl, isHttpUrl } from "../../core/config/http.js";
import { readSecret, type Secret } from "../../core/config/read-secret.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { openRequest, readBody } from "../../core/net/outgoing.js";
import { type Delivery, NOTHING_SENT, type ReceiverContext, type Undelivered } from "./receiver.js";

/** For addresses that are secrets, because anyone who knows them can post there. */
export const secretUrl = (example: string) => z.union([secret(), httpUrl(example)]);

const OWN_HEADERS = /^(content-(type|length)|host|connection|transfer-encoding|webhook-.*)$/i;

/** Headers sent with each notification. */
export const furtherHeaders = () =>
  httpHeaders(OWN_HEADERS).describe(
    'Additional HTTP headers. Give a value such as the "Bearer ..." of Authorization as a secret',
  );

export interface HttpRequest {
  readonly method?: "POST" | "PUT" | "GET";
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Default: application/json */
  readonly contentType?: string;
  /** Limit for the answer; the rest is not read. */
  readonly answerBytesMax?: number;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  /** Possibly cut off. */
  readonly text: string;
}

/** For the whole request, from the first byte sent to the last one received. */
export const REQUEST_TIMEOUT_MS = 15_000;

/** Answers only report success or an error, but chats repeat the whole message. */
export const ANSWER_BYTES_MAX = 128 * 1_024;

/**
 * Sends one request on its own connection, within a deadline. It uses node:http instead of fetch, which does not report its
 * progress: `grate notify-test` shows it.
 * @throws Error with a message of one line if there is no answer
 */
export async function sendRequest(
  request: HttpRequest,
  { clock, onStep }: Pick<ReceiverContext, "clock" | "onStep">,
  signal: AbortSignal,
): Promise<HttpAnswer> {
  const late = new Error(`no answer within ${REQUEST_TIMEOUT_MS / 1_000} s`);
  const limits = { timeoutMs: REQUEST_TIMEOUT_MS, late, stopped: new Error("Grate is shutting down"), signal };
  try {
    return await withAbort(clock, limits, async (ending) => {
      const answer = await open(request, onStep, ending.signal);
      onStep?.(`answered ${answer.statusCode} ${answer.statusMessage}`);
      // The text is only for messages, so an incomplete answer still counts.
      const text = await readBody(answer, request.answerBytesMax ?? ANSWER_BYTES_MAX).then(
        ({ bytes }) => bytes.toString("utf8"),
        () => "",
      );
      return { status: answer.statusCode ?? 0, headers: answer.headers, text };
    });
  } catch (error) {
    throw new Error(`${new URL(request.url).host}: ${messageOf(error)}`);
  }
}

/** @throws Error if the secret cannot be read or is not a URL */
export async function readUrl(url: string | Secret): Promise<string> {
  const address = typeof url === "string" ? url : await readSecret(url, "the URL of the webhook");
  if (!isHttpUrl(address)) throw new Error("expected the secret to be the URL of a webhook");
  return address;
}

function open(
  { method = "POST", url, headers, body = "", contentType = "application/json" }: HttpRequest,
  onStep: ReceiverContext["onStep"],
  signal: AbortSignal,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const options = {
      method,
      headers: {
        ...headers,
        ...(method !== "GET" && { "content-type": contentType, "content-length": Buffer.byteLength(body) }),
        "user-agent": "grate",
      },
      // Notifications are rare: a connection kept open would usually be closed by the next one.
      agent: false,
      signal,
    };
    const request = openRequest(url, options);
    request.on("response", resolve);
    request.on("error", reject);
    if (onStep !== undefined) reportConnection(request, onStep);
    request.end(body);
  });
}

function reportConnection(request: ClientRequest, onStep: (step: string) => void): void {
  request.once("socket", (socket) => {
    socket.once("lookup", (error, address, _family, host) => {
      if (!error && address !== host) onStep(`${host} is ${address}`);
    });
    socket.once("connect", () => onStep(`connected to ${socket.remoteAddress} port ${socket.remotePort}`));
    if (!(socket instanceof TLSSocket)) return;
    socket.once("secureConnect", () => {
      onStep(`encrypted with ${socket.getProtocol()}, ${describeCertificate(socket.getPeerCertificate())}`);
    });
  });
}

const REASON_LENGTH_MAX = 300;

/** If a server asks for a longer pause, the next attempt is still made after an hour. */
const RETRY_AFTER_MAX_MS = HOUR_MS;

/**
 * The notification itself is invalid, so trying again is useless. Other errors, such as a wrong address or token, can be fixed,
 * and the notification waits until then.
 */
const REJECTING = new Set([400, 413, 422]);

/** Often caused by a fault in the other program that only this notification triggers. */
const SERVER_ERROR = 500;

/**
 * Sends to all recipients at the same time, so that one that hangs does not delay the others.
 * @param send returns undefined if there is nothing to send
 */
export async function deliverEach(
  recipients: readonly string[],
  send: (recipient: string) => Promise<HttpAnswer | undefined>,
): Promise<Delivery> {
  const delivery = { delivered: [] as string[], rejected: [] as Undelivered[], deferred: [] as Undelivered[] };
  let serverErrors = 0;
  await Promise.all(
    recipients.map(async (recipient) => {
      try {
        const answer = await send(recipient);
        if (answer === undefined) return;
        if (answer.status >= 200 && answer.status < 300) delivery.delivered.push(recipient);
        else if (REJECTING.has(answer.status)) delivery.rejected.push({ recipient, reason: reasonOf(answer) });
        else delivery.deferred.push({ recipient, reason: reasonOf(answer), ...retryAfter(answer) });
        if (answer.status === SERVER_ERROR) serverErrors++;
      } catch (error) {
        delivery.deferred.push({ recipient, reason: printable(messageOf(error), REASON_LENGTH_MAX) });
      }
    }),
  );
  if (Object.values(delivery).every(({ length }) => length === 0)) return NOTHING_SENT;
  const isNotificationRejected = serverErrors > 0 && serverErrors === delivery.deferred.length;
  return isNotificationRejected ? { ...delivery, isNotificationRejected } : delivery;
}

function reasonOf({ status, headers, text }: HttpAnswer): string {
  const detail =
    status >= 300 && status < 400 && headers.location ? `it has moved to ${headers.location}` : text.trim();
  return printable(
    `it answered ${status}${detail === "" ? "" : `: ${detail.replaceAll(/\s+/g, " ")}`}`,
    REASON_LENGTH_MAX,
  );
}

/** Supports only a number of seconds; the date that the standard also allows is not used in practice. */
function retryAfter({ headers }: HttpAnswer): Pick<Undelivered, "retryAfterMs"> {
  const seconds = headers["retry-after"] ?? "";
  return /^\d{1,9}$/.test(seconds) ? { retryAfterMs: Math.min(Number(seconds) * 1_000, RETRY_AFTER_MAX_MS) } : {};
}

/** @returns "certificate of mail.example.org by Example CA, valid until 2027-01-31" */
export function describeCertificate({ subject, issuer, valid_to: validTo }: PeerCertificate): string {
  const until = Number.isNaN(Date.parse(validTo)) ? validTo : new Date(Date.parse(validTo)).toISOString().slice(0, 10);
  return `certificate of ${nameOf(subject)} by ${nameOf(issuer)}, valid until ${until}`;
}

function nameOf(holder: PeerCertificate["subject"] | undefined): string {
  return String(holder?.CN ?? holder?.O ?? "nobody");
}
