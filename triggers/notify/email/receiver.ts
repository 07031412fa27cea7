import { checkServerIdentity, type PeerCertificate } from "node:tls";
import { format } from "node:util";
import { getErrorMessage } from "../../../core/base/errors.js";
import { readSecret } from "../../../core/config/read-secret.js";
import { formatFailureReason } from "../failure-reason.js";
import { describeCertificate } from "../http.js";
import type { Delivery, Receiver, ReceiverContext, Undelivered } from "../receiver.js";
import { getStepListener, type StepListener } from "../steps.js";
import type { EmailConfig } from "./config.js";
import { buildMail } from "./mail.js";

/** Connection timeout. A local relay responds within milliseconds, and a remote relay within seconds. */
const CONNECT_TIMEOUT_MS = 15_000;
/** Socket inactivity timeout. RFC 5321 allows a server several minutes to respond after the end of the data. */
const SOCKET_TIMEOUT_MS = 120_000;

/**
 * Creates a receiver that sends email through an SMTP server, using a new connection for each notification. Connections
 * are not kept open, because emails are rare and the first email after a server restart would fail.
 */
export function createEmailReceiver(config: EmailConfig, context: ReceiverContext): Receiver {
  const { logger } = context;
  // nodemailer uses 3 MB of heap, so it is loaded only if an email receiver is configured. Loading cannot be deferred
  // until the first email, because an upgrade may have moved the files by then.
  const mailer = import("nodemailer");
  mailer.catch(() => {});
  return {
    recipients: config.to,
    async deliver(notification, recipients, signal) {
      const onStep = getStepListener(signal);
      try {
        const { createTransport } = await mailer;
        const transport = createTransport({
          ...(await buildTransportOptions(config, onStep)),
          ...createLoggingOptions(onStep),
        });
        const mail = await buildMail(notification, config, recipients, context);
        const info = await transport.sendMail({ ...mail, signal });
        return classifyRecipients(recipients, info.rejectedErrors ?? []);
      } catch (error) {
        logger.debug({ error: getErrorMessage(error), notification: notification.id }, "mail was not accepted");
        return deferAll(recipients, error);
      }
    },
  };
}

async function buildTransportOptions(config: EmailConfig, onStep: StepListener | undefined) {
  const { host, port, secure } = config.smtp;
  const tls = config.tls ?? (secure || config.user !== undefined ? "verified" : "opportunistic");
  return {
    host,
    port,
    secure,
    requireTLS: tls === "verified" && !secure,
    opportunisticTLS: tls === "opportunistic",
    ignoreTLS: tls === "never",
    // As is common between mail servers, use encryption even if the certificate cannot be verified.
    tls: { rejectUnauthorized: tls === "verified", ...createCertificateReportOptions(onStep) },
    ...(config.helo === undefined ? {} : { name: config.helo }),
    connectionTimeout: CONNECT_TIMEOUT_MS,
    dnsTimeout: CONNECT_TIMEOUT_MS,
    greetingTimeout: CONNECT_TIMEOUT_MS,
    socketTimeout: SOCKET_TIMEOUT_MS,
    disableFileAccess: true,
    disableUrlAccess: true,
    ...(config.user === undefined || config.password === undefined
      ? {}
      : {
          auth: { user: config.user, pass: await readSecret(config.password, "the mail server password") },
          forceAuth: true,
        }),
  };
}

interface SmtpError {
  readonly code?: string | undefined;
  readonly responseCode?: number | undefined;
  readonly recipient?: string | undefined;
  readonly rejectedErrors?: readonly SmtpError[] | undefined;
}

/**
 * Classifies the recipients after the server accepted the email for only some of them. `errors` describes the
 * recipients that failed.
 */
function classifyRecipients(recipients: readonly string[], errors: readonly SmtpError[]): Delivery {
  const failures = new Map(errors.map((error) => [error.recipient ?? "", error]));
  const delivery = { delivered: [] as string[], rejected: [] as Undelivered[], deferred: [] as Undelivered[] };
  for (const recipient of recipients) {
    const error = failures.get(recipient);
    if (error === undefined) delivery.delivered.push(recipient);
    else (isPermanent(error) ? delivery.rejected : delivery.deferred).push({ recipient, reason: formatReason(error) });
  }
  return delivery;
}

/**
 * Defers all recipients after the email could not be delivered to anyone. Even permanent errors may be caused by the
 * connection settings (a rejected host name, a missing account, a certificate), so the email is retried until they are
 * fixed.
 */
function deferAll(recipients: readonly string[], error: unknown): Delivery {
  const smtpError = typeof error === "object" && error !== null ? (error as SmtpError) : {};
  const byRecipient = new Map(
    (smtpError.rejectedErrors ?? []).map((rejection) => [rejection.recipient ?? "", rejection]),
  );
  const deferred = recipients.map((recipient) => ({
    recipient,
    reason: formatReason(byRecipient.get(recipient) ?? error),
  }));
  return {
    delivered: [],
    rejected: [],
    deferred,
    isNotificationRejected: smtpError.code === "EMESSAGE" && isPermanent(smtpError),
  };
}

function isPermanent({ responseCode = 0 }: SmtpError): boolean {
  return responseCode >= 500 && responseCode < 600;
}

function formatReason(error: unknown): string {
  return formatFailureReason(error, "the mail server");
}

/**
 * Prefixes for the nodemailer log entries shown when testing a receiver. The entries cover both sides of the SMTP
 * conversation and omit secrets.
 */
const LOG_PREFIXES: Readonly<Record<string, string>> = { dns: "", network: "", smtp: "", client: "> ", server: "< " };

/** Returns transport options that forward nodemailer's log to onStep. The result is empty if onStep is not set. */
function createLoggingOptions(onStep: StepListener | undefined) {
  if (onStep === undefined) return {};
  const log = (entry?: unknown, message = "", ...values: readonly unknown[]) => {
    const prefix = LOG_PREFIXES[(entry as { tnx?: string } | undefined)?.tnx ?? ""];
    if (prefix === undefined) return;
    for (const line of format(message, ...values).split(/\r?\n/)) onStep(`${prefix}${line}`);
  };
  return { debug: true, logger: { trace: log, debug: log, info: log, warn: log, error: log, fatal: log } };
}

/**
 * Returns TLS options that report the server's certificate to onStep. This works only for certificates from a trusted
 * authority. If an untrusted certificate is rejected, the error message describes it instead.
 */
function createCertificateReportOptions(onStep: StepListener | undefined) {
  if (onStep === undefined) return {};
  return {
    checkServerIdentity(host: string, certificate: PeerCertificate) {
      onStep(describeCertificate(certificate));
      return checkServerIdentity(host, certificate);
    },
  };
}
