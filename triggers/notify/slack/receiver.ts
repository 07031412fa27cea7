/** Sends messages to a Slack channel, either as a bot or through an incoming webhook. Webhooks cannot edit messages. */

import { z } from "zod";
import { secret } from "../../../core/config/fields.js";
import { buildRequestHeaders } from "../../../core/config/http.js";
import type { Secret } from "../../../core/config/read-secret.js";
import type { Notification } from "../../state/incident.js";
import { createChatReceiver, getStringField } from "../chat.js";
import { createCustomTextSchema } from "../custom-text/fill-text.js";
import {
  describeReport,
  type Fact,
  formatAlertLine,
  formatHeadline,
  type ReportFacts,
  type Site,
  sortReports,
} from "../facts.js";
import { ENDED_COLOR, SEVERITY_COLORS } from "../html.js";
import { createSecretUrlSchema, deliverToEach, type HttpResponse, readUrl, sendRequest } from "../http.js";
import type { Receiver, ReceiverContext, ReceiverFactory } from "../receiver.js";
import { formatClosingLines, formatUpdate } from "../text.js";

/** Maximum number of incidents per message. A longer list would be hard to read in a chat. */
const REPORTS_MAX = 20;
const ALERTS_MAX = 10;

/** Maximum body length of a preformatted message. Mattermost truncates messages at 16,383 characters. */
const PLAIN_MESSAGE_LENGTH_MAX = 10_000;

interface SlackMessage {
  /** Text shown above the attachments. May be empty. */
  readonly text: string;
  readonly attachments: readonly object[];
}

/**
 * Builds a Slack message with one attachment per incident. Test messages, reports and custom templates are sent as text
 * only.
 */
export function buildSlackMessage(notification: Notification, site: Site): SlackMessage {
  const { letter: plainMessage } = notification;
  const { included } = sortReports(notification);
  if (plainMessage !== undefined) {
    const text = `*${escapeText(plainMessage.subject)}*\n${escapeText(plainMessage.body.slice(0, PLAIN_MESSAGE_LENGTH_MAX))}`;
    return { text, attachments: [] };
  }
  const notes = [
    ...(included.length !== 1 ? [formatHeadline(notification)] : []),
    ...formatClosingLines(notification, REPORTS_MAX),
  ];
  return {
    text: escapeText(notes.join("\n")),
    attachments: included.slice(0, REPORTS_MAX).map((report) => buildAttachment(describeReport(report, site))),
  };
}

/** Formats an update for the thread of an earlier message. */
export function formatSlackUpdate(notification: Notification, site: Site): string {
  return escapeText(formatUpdate(notification, site).slice(0, PLAIN_MESSAGE_LENGTH_MAX));
}

function buildAttachment(report: ReportFacts): object {
  const { status, about, severity, isOver, sentence, notes, description, alerts, more, facts, advice, page } = report;
  const listed = alerts.slice(0, ALERTS_MAX).map((alert) => `• ${escapeText(formatAlertLine(alert))}`);
  const unlisted = more + alerts.length - listed.length;
  const lines = [
    ...[sentence, ...notes, description].filter((line) => line !== "").map(escapeText),
    ...listed,
    ...(unlisted > 0 ? [`and ${unlisted} more`] : []),
    ...advice.map(({ what, command, form }) => {
      const alternatives = [
        ...(command === "" ? [] : [formatCode(command)]),
        ...(form === "" ? [] : [escapeText(form)]),
      ];
      return [escapeText(what), ...(alternatives.length === 0 ? [] : [alternatives.join(" or ")])].join(": ");
    }),
  ];
  const title = escapeText(`${status}: ${about}`);
  return {
    color: isOver ? ENDED_COLOR : SEVERITY_COLORS[severity],
    // Phones show the fallback text as the message preview.
    fallback: title,
    title,
    ...(page === "" ? {} : { title_link: page }),
    text: lines.join("\n"),
    fields: facts.map((fact) => ({ title: fact.name, value: formatFactValue(fact), short: fact.value.length <= 40 })),
    mrkdwn_in: ["text", "fields"],
  };
}

function formatFactValue({ value, isCode }: Fact): string {
  return isCode ? formatCode(value) : escapeText(value);
}

/**
 * Escapes text so that untrusted names cannot create links or mentions. For example, "@channel" would notify everyone.
 */
function escapeText(text: string): string {
  return escapeEntities(text).replaceAll("@", "@\u200b").replaceAll("](", "]\u200b(");
}

function formatCode(text: string): string {
  return `\`${escapeEntities(text.replaceAll("`", "'"))}\``;
}

const escapeEntities = (text: string) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");

export const slackSchema = z
  .strictObject({
    type: z.literal("slack").describe("Posts to Slack, or to a Mattermost incoming webhook"),
    url: createSecretUrlSchema("https://hooks.slack.com/services/T000/B000/XXXX")
      .optional()
      .describe(
        "The URL of an incoming webhook, best kept as a secret because anyone who knows it can post. With `token`: the URL of the API, by default https://slack.com/api",
      ),
    token: secret()
      .optional()
      .describe("Bot token with the chat:write scope; the bot maintains one message per incident"),
    channel: z
      .string()
      .regex(
        /^[CDG][A-Z0-9]{5,30}$/,
        'expected a channel ID such as "C0123456789", found at the end of the channel URL',
      )
      .optional()
      .describe("With `token`: the ID of a channel that the bot has been invited to"),
    template: createCustomTextSchema(),
  })
  .superRefine(({ url, token, channel }, context) => {
    if ((token === undefined) !== (channel === undefined)) {
      context.addIssue({ code: "custom", message: "token and channel must be set together" });
    } else if (url === undefined && token === undefined) {
      context.addIssue({
        code: "custom",
        message: "either url (an incoming webhook) or token and channel are required",
      });
    }
  });

const API = "https://slack.com/api";

/** Creates a Slack receiver that posts as a bot if a token is configured, otherwise through an incoming webhook. */
export const createSlackReceiver: ReceiverFactory<typeof slackSchema> = ({ url = API, token, channel }, context) => {
  if (token !== undefined) return createBotReceiver({ url, token, channel }, context);
  return {
    recipients: ["channel"],
    isChat: true,
    deliver: (notification, recipients, signal) =>
      deliverToEach(recipients, async () => {
        const body = JSON.stringify(buildSlackMessage(notification, context.site));
        return sendRequest({ url: await readUrl(url), body }, context, signal);
      }),
  };
};

interface Bot {
  readonly url: string | Secret;
  readonly token: Secret;
  readonly channel: string | undefined;
}

function createBotReceiver({ url, token, channel }: Bot, context: ReceiverContext): Receiver {
  const callApi = async (method: string, content: object, signal: AbortSignal) => {
    const address = `${(await readUrl(url)).replace(/\/+$/, "")}/${method}`;
    const body = JSON.stringify({ channel, ...content });
    return normalizeStatus(
      await sendRequest(
        { url: address, headers: await buildRequestHeaders({ "bearer-token": token }), body },
        context,
        signal,
      ),
    );
  };
  return createChatReceiver(
    {
      recipient: "channel",
      post: (notification, signal) =>
        callApi("chat.postMessage", buildSlackMessage(notification, context.site), signal),
      getMessageId: (response) => getStringField(response, "ts"),
      update: (message, notification, signal) =>
        callApi("chat.update", { ts: message, ...buildSlackMessage(notification, context.site) }, signal),
      reply: (message, notification, signal) => {
        const text = formatSlackUpdate(notification, context.site);
        // By default, Slack notifies only the thread's followers, so urgent replies are broadcast to the channel.
        const isUrgent = notification.reports.some(
          ({ severity, kind }) => severity === "critical" && kind !== "ended" && kind !== "acknowledged",
        );
        return callApi("chat.postMessage", { thread_ts: message, text, reply_broadcast: isUrgent }, signal);
      },
    },
    context,
  );
}

/** Errors indicating that Slack will never accept the message. */
const PERMANENT_ERRORS = /^(msg_too_long|no_text|too_many_attachments|invalid_attachments)$/;
const TRANSIENT_ERRORS = /^(internal_error|fatal_error|service_unavailable|request_timeout|ratelimited)$/;

/** Maps a Slack error to an HTTP status. Slack always responds with status 200 and reports errors in the body. */
function normalizeStatus(response: HttpResponse): HttpResponse {
  if (response.status !== 200 || getStringField(response, "ts") !== undefined) return response;
  const error = getStringField(response, "error") ?? "";
  if (error === "" || TRANSIENT_ERRORS.test(error)) return { ...response, status: 503 };
  return { ...response, status: PERMANENT_ERRORS.test(error) ? 400 : 403 };
}
