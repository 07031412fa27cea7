/** Sends notifications by HTTP POST to a custom endpoint or a third-party service. */

import { createHmac } from "node:crypto";
import { z } from "zod";
import { getErrorMessage } from "../../../core/base/errors.js";
import { name, secret } from "../../../core/config/fields.js";
import { buildRequestHeaders, readValues } from "../../../core/config/http.js";
import { readSecret } from "../../../core/config/read-secret.js";
import { createParseTransform } from "../../definition/parsed-text.js";
import { parseTemplate, type Template } from "../../rules/template/template.js";
import { STRUCT, TemplateError } from "../../rules/template/value.js";
import type { Notification } from "../../state/incident.js";
import { getTemplateFields, INCIDENT_SAMPLES, PLAIN_MESSAGE_SAMPLES } from "../custom-text/fill-text.js";
import type { Site } from "../facts.js";
import { createExtraHeadersSchema, createSecretUrlSchema, deliverToEach, readUrl, sendRequest } from "../http.js";
import { serializeNotification } from "../json.js";
import { createPacingSchema, type ReceiverFactory } from "../receiver.js";
import { formatNotification } from "../text.js";

export const webhookSchema = z
  .strictObject({
    type: z.literal("webhook").describe("Posts JSON, or a custom body, to a URL"),
    url: createSecretUrlSchema("https://example.org/hook").describe("The URL to which each notification is posted"),
    secret: secret()
      .optional()
      .describe(
        'Secret used to sign each request; generate it with "openssl rand -base64 32". Any Standard Webhooks library can verify the signature',
      ),
    headers: createExtraHeadersSchema(),
    template: z
      .string()
      .min(1)
      .max(20_000)
      .transform(createParseTransform(parseTemplate))
      .optional()
      .describe('The body, for example { "text": {{ .subject | toJson }} }; by default the whole notification as JSON'),
    "content-type": z
      .string()
      .regex(/^[\w.+-]+\/[\w.+-]+(; ?charset=[\w-]+)?$/, "expected a media type such as text/plain")
      .default("application/json")
      .describe("Media type of the body; if it is JSON, the template's output is checked before it is sent"),
    tokens: z
      .record(name(), secret())
      .default({})
      .describe("Secrets for use in the body template, referenced as {{ $.tokens.key | toJson }}"),
    "per-incident": z
      .boolean("expected true or false")
      .default(false)
      .describe("Sends a separate request for each incident when a notification covers several incidents"),
    pacing: createPacingSchema(),
  })
  .superRefine((config, context) => {
    if (config.template === undefined) return;
    const tokens = Object.fromEntries(Object.keys(config.tokens).map((token) => [token, "token"]));
    const samples = [...INCIDENT_SAMPLES, ...PLAIN_MESSAGE_SAMPLES].filter(
      ({ reports }) => !config["per-incident"] || reports.length < 2,
    );
    try {
      for (const sample of samples) {
        for (const link of ["", "https://monitor.example"])
          renderBody(config, sample, { timezone: "UTC", link }, tokens);
      }
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      context.addIssue({ code: "custom", path: ["template"], message: error.message });
    }
  });

/** Creates a receiver that posts each notification to a URL. Requests are signed if a secret is configured. */
export const createWebhookReceiver: ReceiverFactory<typeof webhookSchema> = (config, context) => {
  const { url, secret, headers, "content-type": contentType } = config;
  const { site, logger, clock } = context;

  /**
   * Builds the request body. If the template fails to render, it is retried with a plain-text version of the
   * notification. If that also fails, the default JSON payload is sent.
   */
  const buildBody = (notification: Notification, tokens: Readonly<Record<string, string>>): string => {
    try {
      return renderBody(config, notification, site, tokens);
    } catch (error) {
      const details = { error: getErrorMessage(error), notification: notification.id };
      logger.warn(details, "webhook template failed; sending a simpler body");
    }
    try {
      const plain = { ...notification, reports: [], letter: formatNotification(notification, site) };
      return renderBody(config, plain, site, tokens) || serializeNotification(notification, site);
    } catch {
      return serializeNotification(notification, site);
    }
  };

  return {
    // Use only the host, because recipients are visible to users and the rest of the URL may be secret.
    recipients: [typeof url === "string" ? new URL(url).host : "webhook"],
    isPerIncident: config["per-incident"],
    deliver: (notification, recipients, signal) =>
      deliverToEach(recipients, async () => {
        const { id } = notification;
        const body = buildBody(notification, await readValues(config.tokens, "the token"));
        if (body === "") return undefined;
        const message = { id, timeMs: clock.nowMs(), body };
        const signature =
          secret === undefined ? {} : createSignatureHeaders(message, await readSecret(secret, "the signing secret"));
        const allHeaders = { ...(await buildRequestHeaders({ headers })), "webhook-id": id, ...signature };
        return sendRequest({ url: await readUrl(url), headers: allHeaders, body, contentType }, context, signal);
      }),
  };
};

interface SignedMessage {
  readonly id: string;
  /** Send time in epoch ms, which lets the recipient reject old messages. */
  readonly timeMs: number;
  readonly body: string;
}

/**
 * Returns the signature headers defined by Standard Webhooks (standardwebhooks.com). Verification libraries exist for
 * most languages.
 * @param secret a base64 string, with or without the "whsec_" prefix
 * @throws Error if the secret is malformed
 */
function createSignatureHeaders({ id, timeMs, body }: SignedMessage, secret: string): Record<string, string> {
  const encoded = secret.replace(/^whsec_/, "");
  if (!/^[A-Za-z0-9+/]{22,}={0,2}$/.test(encoded)) {
    throw new Error('cannot sign the request: the secret must have the format produced by "openssl rand -base64 32"');
  }
  const timestamp = String(Math.floor(timeMs / 1_000));
  const signature = createHmac("sha256", Buffer.from(encoded, "base64")).update(`${id}.${timestamp}.${body}`);
  return { "webhook-timestamp": timestamp, "webhook-signature": `v1,${signature.digest("base64")}` };
}

interface BodyConfig {
  readonly template?: Template | undefined;
  readonly "content-type": string;
}

/**
 * Renders the site's template, or the default JSON payload if no template is configured. Returns "" if nothing should
 * be sent.
 * @throws TemplateError
 */
function renderBody(
  { template, "content-type": contentType }: BodyConfig,
  notification: Notification,
  site: Site,
  tokens: Readonly<Record<string, string>>,
): string {
  if (template === undefined) return serializeNotification(notification, site);
  const body = template
    .fillWith({ ...getTemplateFields(notification, site), tokens: { ...tokens, [STRUCT]: true } })
    .trim();
  if (body === "" || !/\bjson\b/.test(contentType)) return body;
  try {
    JSON.parse(body);
  } catch (error) {
    throw new TemplateError(
      `the template does not produce JSON for some notifications: ${getErrorMessage(error)}. Write strings as {{ .subject | toJson }}, without quotes around them`,
    );
  }
  return body;
}
