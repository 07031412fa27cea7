/** Sends notifications by HTTP POST, to your own program or to one of many services. */

import { createHmac } from "node:crypto";
import { z } from "zod";
import { messageOf } from "../../../core/base/errors.js";
import { name, secret } from "../../../core/config/fields.js";
import { readValues, requestHeaders } from "../../../core/config/http.js";
import { readSecret } from "../../../core/config/read-secret.js";
import { parsedBy } from "../../definition/parsed-text.js";
import { parseTemplate, type Template } from "../../rules/template/template.js";
import { STRUCT, TemplateError } from "../../rules/template/value.js";
import type { Notification } from "../../state/incident.js";
import type { Site } from "../facts.js";
import { deliverEach, furtherHeaders, readUrl, secretUrl, sendRequest } from "../http.js";
import { notificationJson } from "../json.js";
import { LETTERS, SAMPLES, templateFields } from "../own-text/fill-text.js";
import type { MakeReceiver } from "../receiver.js";
import { notificationText } from "../text.js";

export const webhookSchema = z
  .strictObject({
    type: z.literal("webhook").describe("Posts JSON, or a body of your own, to a URL"),
    url: secretUrl("https://example.org/hook").describe("The URL to which each notification is posted"),
    secret: secret()
      .optional()
      .describe('Signs each request; made by "openssl rand -base64 32". Any library for Standard Webhooks checks it'),
    headers: furtherHeaders(),
    template: z
      .string()
      .min(1)
      .max(20_000)
      .transform(parsedBy(parseTemplate))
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
      .describe("Secrets that the body needs: {{ $.tokens.key | toJson }} in the template"),
    "per-incident": z
      .boolean("expected true or false")
      .default(false)
      .describe("One request for each incident, even if a notification is about several"),
  })
  .superRefine((config, context) => {
    if (config.template === undefined) return;
    const tokens = Object.fromEntries(Object.keys(config.tokens).map((token) => [token, "token"]));
    const samples = [...SAMPLES, ...LETTERS].filter(({ reports }) => !config["per-incident"] || reports.length < 2);
    try {
      for (const sample of samples) {
        for (const link of ["", "https://monitor.example"]) fillBody(config, sample, { timezone: "UTC", link }, tokens);
      }
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      context.addIssue({ code: "custom", path: ["template"], message: error.message });
    }
  });

export const webhookReceiver: MakeReceiver<typeof webhookSchema> = (config, context) => {
  const { url, secret, headers, "content-type": contentType } = config;
  const { site, logger, clock } = context;

  /**
   * If the template fails for a notification, it is tried again with the notification as plain text. If that fails too, the
   * documented JSON is sent.
   */
  const bodyOf = (notification: Notification, tokens: Readonly<Record<string, string>>): string => {
    try {
      return fillBody(config, notification, site, tokens);
    } catch (error) {
      const details = { error: messageOf(error), notification: notification.id };
      logger.warn(details, "the template of a webhook failed; a simpler body is sent");
    }
    try {
      const plain = { ...notification, reports: [], letter: notificationText(notification, site) };
      return fillBody(config, plain, site, tokens) || notificationJson(notification, site);
    } catch {
      return notificationJson(notification, site);
    }
  };

  return {
    // The rest of the address may be a secret, and recipients are visible to users.
    recipients: [typeof url === "string" ? new URL(url).host : "webhook"],
    isPerIncident: config["per-incident"],
    deliver: (notification, recipients, signal) =>
      deliverEach(recipients, async () => {
        const { id } = notification;
        const body = bodyOf(notification, await readValues(config.tokens, "the token"));
        if (body === "") return undefined;
        const message = { id, timeMs: clock.nowMs(), body };
        const signature =
          secret === undefined ? {} : signatureHeaders(message, await readSecret(secret, "the secret that signs"));
        const all = { ...(await requestHeaders({ headers })), "webhook-id": id, ...signature };
        return sendRequest({ url: await readUrl(url), headers: all, body, contentType }, context, signal);
      }),
  };
};

interface SignedMessage {
  readonly id: string;
  /** Time of sending, epoch ms, so that old messages can be rejected. */
  readonly timeMs: number;
  readonly body: string;
}

/**
 * Signs as defined by Standard Webhooks (standardwebhooks.com); most languages have a library that checks this.
 * @param secret base64, with or without the prefix "whsec_"
 * @returns the headers
 * @throws Error if the secret has another format
 */
function signatureHeaders({ id, timeMs, body }: SignedMessage, secret: string): Record<string, string> {
  const encoded = secret.replace(/^whsec_/, "");
  if (!/^[A-Za-z0-9+/]{22,}={0,2}$/.test(encoded)) {
    throw new Error('cannot sign: expected a secret as "openssl rand -base64 32" prints it');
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
 * @returns the documented JSON, or the result of the site's template; "" if nothing should be sent
 * @throws TemplateError
 */
function fillBody(
  { template, "content-type": contentType }: BodyConfig,
  notification: Notification,
  site: Site,
  tokens: Readonly<Record<string, string>>,
): string {
  if (template === undefined) return notificationJson(notification, site);
  const body = template
    .fillWith({ ...templateFields(notification, site), tokens: { ...tokens, [STRUCT]: true } })
    .trim();
  if (body === "" || !/\bjson\b/.test(contentType)) return body;
  try {
    JSON.parse(body);
  } catch (error) {
    throw new TemplateError(
      `the template does not produce JSON for some notifications: ${messageOf(error)}. Write texts as {{ .subject | toJson }}, without quotes around them`,
    );
  }
  return body;
}
