/**
 * Code shared by HTTP receivers: configuration fields, requests, and the mapping from responses to delivery results.
 */

import type { ClientRequest, IncomingMessage } from "node:http";
import { type PeerCertificate, TLSSocket } from "node:tls";
import { z } from "zod";
import { withAbort } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";
import { secret } from "../../core/config/fields.js";
import { httpHeaders, httpUrl, isHttpUrl } from "../../core/config/http.js";
import { readSecret, type Secret } from "../../core/config/read-secret.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { openRequest, readBody } from "../../core/net/outgoing.js";
import { formatFailureReason } from "./failure-reason.js";
import { type Delivery, NOTHING_SENT, type ReceiverContext, type Undelivered } from "./receiver.js";
import { getStepListener, type StepListener } from "./steps.js";

/** Creates the schema for a URL that may be given as a secret, because anyone who knows the URL can post to it. */
export const createSecretUrlSchema = (example: string) => z.union([secret(), httpUrl(example)]);

const RESERVED_HEADERS = /^(content-(type|length)|host|connection|transfer-encoding|webhook-.*)$/i;

/** Creates the schema for additional headers sent with each notification. */
export const createExtraHeadersSchema = () =>
  httpHeaders(RESERVED_HEADERS).describe(
    'Additional HTTP headers. Use a secret for sensitive values such as the "Bearer ..." in Authorization',
  );

export interface HttpRequest {
  readonly method?: "POST" | "PUT" | "GET";
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Defaults to application/json. */
  readonly contentType?: string;
  /** Maximum number of response bytes to read. The rest is ignored. */
  readonly responseBytesMax?: number;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  /** The body, possibly truncated. */
  readonly text: string;
}

/** Total timeout for a request, including sending it and reading the response. */
export const REQUEST_TIMEOUT_MS = 15_000;

/**
 * Default response size limit. Most responses only report success or an error, but chat servers echo the whole message.
 */
export const RESPONSE_BYTES_MAX = 128 * 1_024;

/**
 * Sends one request on a dedicated connection, with a timeout. It uses node:http because fetch does not report the
 * progress events that `grate notify-test` displays.
 * @throws Error with a one-line message if there is no response
 */
export async function sendRequest(
  request: HttpRequest,
  { clock }: Pick<ReceiverContext, "clock">,
  signal: AbortSignal,
): Promise<HttpResponse> {
  const onStep = getStepListener(signal);
  const timeoutError = new Error(`no response within ${REQUEST_TIMEOUT_MS / 1_000} s`);
  const limits = {
    timeoutMs: REQUEST_TIMEOUT_MS,
    late: timeoutError,
    stopped: new Error("Grate is shutting down"),
    signal,
  };
  try {
    return await withAbort(clock, limits, async (controller) => {
      const response = await open(request, onStep, controller.signal);
      onStep?.(`received ${response.statusCode} ${response.statusMessage}`);
      // The response body is only used in messages, so an incomplete response is acceptable.
      const text = await readBody(response, request.responseBytesMax ?? RESPONSE_BYTES_MAX).then(
        ({ bytes }) => bytes.toString("utf8"),
        () => "",
      );
      return { status: response.statusCode ?? 0, headers: response.headers, text };
    });
  } catch (error) {
    throw new Error(`${new URL(request.url).host}: ${getErrorMessage(error)}`);
  }
}

/**
 * Resolves a URL that may be given as a secret.
 * @throws Error if the secret cannot be read or is not a URL
 */
export async function readUrl(url: string | Secret): Promise<string> {
  const address = typeof url === "string" ? url : await readSecret(url, "the webhook URL");
  if (!isHttpUrl(address)) throw new Error("the secret must contain a webhook URL");
  return address;
}

function open(
  { method = "POST", url, headers, body = "", contentType = "application/json" }: HttpRequest,
  onStep: StepListener | undefined,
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
      // Notifications are rare, so a kept-alive connection would usually be closed before the next one.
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

function reportConnection(request: ClientRequest, onStep: StepListener): void {
  request.once("socket", (socket) => {
    socket.once("lookup", (error, address, _family, host) => {
      if (!error && address !== host) onStep(`${host} resolved to ${address}`);
    });
    socket.once("connect", () => onStep(`connected to ${socket.remoteAddress} port ${socket.remotePort}`));
    if (!(socket instanceof TLSSocket)) return;
    socket.once("secureConnect", () => {
      onStep(`encrypted with ${socket.getProtocol()}, ${describeCertificate(socket.getPeerCertificate())}`);
    });
  });
}

const REASON_LENGTH_MAX = 300;

/** Upper limit for Retry-After. Longer delays requested by a server are capped at this value. */
const RETRY_AFTER_MAX_MS = HOUR_MS;

/**
 * Status codes indicating that the notification itself is invalid and should not be retried. Other errors, such as a
 * wrong URL or token, can be fixed, so the notification stays queued.
 */
const REJECTION_STATUSES = new Set([400, 413, 422]);

/** HTTP status 500. It often indicates a server bug that is triggered by one particular notification. */
const SERVER_ERROR = 500;

/**
 * Sends to all recipients concurrently, so that an unresponsive recipient does not delay the others.
 * @param send sends to one recipient; returns undefined if there is nothing to send
 */
export async function deliverToEach(
  recipients: readonly string[],
  send: (recipient: string) => Promise<HttpResponse | undefined>,
): Promise<Delivery> {
  const delivery = { delivered: [] as string[], rejected: [] as Undelivered[], deferred: [] as Undelivered[] };
  let serverErrors = 0;
  await Promise.all(
    recipients.map(async (recipient) => {
      try {
        const response = await send(recipient);
        if (response === undefined) return;
        if (response.status >= 200 && response.status < 300) delivery.delivered.push(recipient);
        else if (REJECTION_STATUSES.has(response.status))
          delivery.rejected.push({ recipient, reason: formatReason(response) });
        else delivery.deferred.push({ recipient, reason: formatReason(response), ...parseRetryAfter(response) });
        if (response.status === SERVER_ERROR) serverErrors++;
      } catch (error) {
        delivery.deferred.push({ recipient, reason: formatFailureReason(error) });
      }
    }),
  );
  if (Object.values(delivery).every(({ length }) => length === 0)) return NOTHING_SENT;
  const isNotificationRejected = serverErrors > 0 && serverErrors === delivery.deferred.length;
  return isNotificationRejected ? { ...delivery, isNotificationRejected } : delivery;
}

function formatReason({ status, headers, text }: HttpResponse): string {
  const detail = status >= 300 && status < 400 && headers.location ? `redirected to ${headers.location}` : text.trim();
  return printable(
    `server returned HTTP ${status}${detail === "" ? "" : `: ${detail.replaceAll(/\s+/g, " ")}`}`,
    REASON_LENGTH_MAX,
  );
}

/** Parses the Retry-After header. Only a delay in seconds is supported; the HTTP date form is not used in practice. */
function parseRetryAfter({ headers }: HttpResponse): Pick<Undelivered, "retryAfterMs"> {
  const seconds = headers["retry-after"] ?? "";
  return /^\d{1,9}$/.test(seconds) ? { retryAfterMs: Math.min(Number(seconds) * 1_000, RETRY_AFTER_MAX_MS) } : {};
}

/** Describes a certificate: "certificate of mail.example.org by Example CA, valid until 2027-01-31". */
export function describeCertificate({ subject, issuer, valid_to: validTo }: PeerCertificate): string {
  const until = Number.isNaN(Date.parse(validTo)) ? validTo : new Date(Date.parse(validTo)).toISOString().slice(0, 10);
  return `certificate for ${getHolderName(subject)} issued by ${getHolderName(issuer)}, valid until ${until}`;
}

function getHolderName(holder: PeerCertificate["subject"] | undefined): string {
  return String(holder?.CN ?? holder?.O ?? "nobody");
}
