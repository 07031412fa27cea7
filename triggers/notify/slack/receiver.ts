/** Sends messages to a Slack channel: as a bot, or through an incoming webhook, which cannot edit them. */

import { z } from "zod";
import { secret } from "../../../core/config/fields.js";
import { requestHeaders } from "../../../core/config/http.js";
import type { Secret } from "../../../core/config/read-secret.js";
import type { Notification } from "../../state/incident.js";
import { chatReceiver, textField } from "../chat.js";
import { type Fact, factsOf, headlineOf, type ReportFacts, type Site, sortReports } from "../facts.js";
import { OVER_COLOR, SEVERITY_COLORS } from "../html.js";
import { deliverEach, type HttpAnswer, readUrl, secretUrl, sendRequest } from "../http.js";
import { ownText } from "../own-text/fill-text.js";
import type { MakeReceiver, Receiver, ReceiverContext } from "../receiver.js";
import { closingLines, newsOf } from "../text.js";

/** More incidents would be hard to read in a chat. */
const REPORTS_MAX = 20;
const ALERTS_MAX = 10;

/** Mattermost cuts messages at 16,383 characters. */
const LETTER_LENGTH_MAX = 10_000;

interface SlackMessage {
  /** May be empty. */
  readonly text: string;
  readonly attachments: readonly object[];
}

export function slackMessage(notification: Notification, site: Site): SlackMessage {
  const { letter } = notification;
  const { included } = sortReports(notification);
  if (letter !== undefined) {
    const text = `*${plain(letter.subject)}*\n${plain(letter.body.slice(0, LETTER_LENGTH_MAX))}`;
    return { text, attachments: [] };
  }
  const notes = [
    ...(included.length !== 1 ? [headlineOf(notification)] : []),
    ...closingLines(notification, REPORTS_MAX),
  ];
  return {
    text: plain(notes.join("\n")),
    attachments: included.slice(0, REPORTS_MAX).map((report) => attachmentOf(factsOf(report, site))),
  };
}

/** The news, for the thread of an earlier message. */
export function slackNews(notification: Notification, site: Site): string {
  return plain(newsOf(notification, site).slice(0, LETTER_LENGTH_MAX));
}

function attachmentOf(report: ReportFacts): object {
  const { status, about, severity, isOver, sentence, notes, description, alerts, more, facts, advice, page } = report;
  const listed = alerts.slice(0, ALERTS_MAX).map(({ subject, state }) => `• ${plain(subject)}: ${plain(state)}`);
  const unlisted = more + alerts.length - listed.length;
  const lines = [
    ...[sentence, ...notes, description].filter((line) => line !== "").map(plain),
    ...listed,
    ...(unlisted > 0 ? [`and ${unlisted} more`] : []),
    ...advice.map(({ what, command, form }) => {
      const ways = [...(command === "" ? [] : [code(command)]), ...(form === "" ? [] : [plain(form)])];
      return [plain(what), ...(ways.length === 0 ? [] : [ways.join(" or ")])].join(": ");
    }),
  ];
  const title = plain(`${status}: ${about}`);
  return {
    color: isOver ? OVER_COLOR : SEVERITY_COLORS[severity],
    // Shown by phones before the message is opened.
    fallback: title,
    title,
    ...(page === "" ? {} : { title_link: page }),
    text: lines.join("\n"),
    fields: facts.map((fact) => ({ title: fact.name, value: textOf(fact), short: fact.value.length <= 40 })),
    mrkdwn_in: ["text", "fields"],
  };
}

function textOf({ value, isCode }: Fact): string {
  return isCode ? code(value) : plain(value);
}

/** Prevents names from the network from creating links or mentions: "@channel" would notify everybody. */
function plain(text: string): string {
  return escaped(text).replaceAll("@", "@\u200b").replaceAll("](", "]\u200b(");
}

function code(text: string): string {
  return `\`${escaped(text.replaceAll("`", "'"))}\``;
}

const escaped = (text: string) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");

export const slackSchema = z
  .strictObject({
    type: z.literal("slack").describe("Posts to Slack, or to an incoming webhook of Mattermost"),
    url: secretUrl("https://hooks.slack.com/services/T000/B000/XXXX")
      .optional()
      .describe(
        "The URL of an incoming webhook, best kept as a secret because anyone who knows it can post. With `token`: the URL of the API, by default https://slack.com/api",
      ),
    token: secret()
      .optional()
      .describe("Token of a bot with the scope chat:write, which keeps one message for each incident"),
    channel: z
      .string()
      .regex(/^[CDG][A-Z0-9]{5,30}$/, 'expected the ID of a channel such as "C0123456789", the end of its link')
      .optional()
      .describe("With `token`: the ID of a channel to which the bot was invited"),
    template: ownText(),
  })
  .superRefine(({ url, token, channel }, context) => {
    if ((token === undefined) !== (channel === undefined)) {
      context.addIssue({ code: "custom", message: "expected token and channel together" });
    } else if (url === undefined && token === undefined) {
      context.addIssue({ code: "custom", message: `expected the url of an incoming webhook, or token and channel` });
    }
  });

const API = "https://slack.com/api";

export const slackReceiver: MakeReceiver<typeof slackSchema> = ({ url = API, token, channel }, context) => {
  if (token !== undefined) return botReceiver({ url, token, channel }, context);
  return {
    recipients: ["channel"],
    isChat: true,
    deliver: (notification, recipients, signal) =>
      deliverEach(recipients, async () => {
        const body = JSON.stringify(slackMessage(notification, context.site));
        return sendRequest({ url: await readUrl(url), body }, context, signal);
      }),
  };
};

interface Bot {
  readonly url: string | Secret;
  readonly token: Secret;
  readonly channel: string | undefined;
}

function botReceiver({ url, token, channel }: Bot, context: ReceiverContext): Receiver {
  const call = async (method: string, content: object, signal: AbortSignal) => {
    const address = `${(await readUrl(url)).replace(/\/+$/, "")}/${method}`;
    const body = JSON.stringify({ channel, ...content });
    return outcomeOf(
      await sendRequest(
        { url: address, headers: await requestHeaders({ "bearer-token": token }), body },
        context,
        signal,
      ),
    );
  };
  return chatReceiver(
    {
      recipient: "channel",
      post: (notification, signal) => call("chat.postMessage", slackMessage(notification, context.site), signal),
      messageOf: (answer) => textField(answer, "ts"),
      update: (message, notification, signal) =>
        call("chat.update", { ts: message, ...slackMessage(notification, context.site) }, signal),
      reply: (message, notification, signal) => {
        const text = slackNews(notification, context.site);
        // By default, Slack notifies only those who follow a thread.
        const isUrgent = notification.reports.some(
          ({ severity, kind }) => severity === "critical" && kind !== "ended" && kind !== "acknowledged",
        );
        return call("chat.postMessage", { thread_ts: message, text, reply_broadcast: isUrgent }, signal);
      },
    },
    context,
  );
}

/** Errors that mean that Slack will never accept the message. */
const REJECTING = /^(msg_too_long|no_text|too_many_attachments|invalid_attachments)$/;
const BUSY = /^(internal_error|fatal_error|service_unavailable|request_timeout|ratelimited)$/;

/** Slack always answers with status 200, and names the error in the body. */
function outcomeOf(answer: HttpAnswer): HttpAnswer {
  if (answer.status !== 200 || textField(answer, "ts") !== undefined) return answer;
  const error = textField(answer, "error") ?? "";
  if (error === "" || BUSY.test(error)) return { ...answer, status: 503 };
  return { ...answer, status: REJECTING.test(error) ? 400 : 403 };
}
