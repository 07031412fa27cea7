/** Sends messages to a Matrix room. */

import { z } from "zod";
import { secret } from "../../../core/config/fields.js";
import { buildRequestHeaders, httpUrl } from "../../../core/config/http.js";
import type { Notification } from "../../state/incident.js";
import { createChatReceiver, getStringField } from "../chat.js";
import { createCustomTextSchema } from "../custom-text/fill-text.js";
import {
  describeReport,
  formatAlertLines,
  formatHeadline,
  type ReportFacts,
  type Site,
  sortReports,
} from "../facts.js";
import { ENDED_COLOR, escapeHtml, SEVERITY_COLORS } from "../html.js";
import { sendRequest } from "../http.js";
import type { ReceiverFactory } from "../receiver.js";
import { formatClosingLines, formatNotification, formatUpdate } from "../text.js";

export const matrixSchema = z.strictObject({
  type: z.literal("matrix").describe("Posts to a Matrix room"),
  url: httpUrl("https://matrix.example.org").describe("Homeserver URL"),
  room: z
    .string()
    .max(255)
    .regex(/^![^\s/]+$/, 'expected an internal room ID such as "!abcdef:example.org"')
    .describe('Internal room ID, such as "!abcdef:example.org"'),
  token: secret().describe("Access token of a user who has joined the room"),
  template: createCustomTextSchema(),
});

/** Creates a receiver that posts one Matrix message per incident and keeps it up to date. */
export const createMatrixReceiver: ReceiverFactory<typeof matrixSchema> = ({ url, room, token }, context) => {
  const { site } = context;
  /**
   * Sends an event to the room.
   * @param id transaction ID, which lets the server deduplicate retried messages
   */
  const send = async (id: string, content: object, signal: AbortSignal) => {
    const path = `_matrix/client/v3/rooms/${encodeURIComponent(room)}/send/m.room.message/${encodeURIComponent(id)}`;
    const request = {
      method: "PUT",
      url: `${url.replace(/\/+$/, "")}/${path}`,
      headers: await buildRequestHeaders({ "bearer-token": token }),
    } as const;
    return sendRequest({ ...request, body: JSON.stringify(content) }, context, signal);
  };
  return createChatReceiver(
    {
      recipient: room,
      post: (notification, signal) => send(notification.id, buildMatrixMessage(notification, site), signal),
      getMessageId: (response) => getStringField(response, "event_id"),
      update: (message, notification, signal) =>
        send(`${notification.id}-update`, buildMatrixUpdate(message, notification, site), signal),
      reply: (message, notification, signal) =>
        send(`${notification.id}-reply`, buildMatrixReply(message, notification, site), signal),
    },
    context,
  );
};

/** Maximum text length. An event is limited to 65,536 bytes, and a character can take up to four bytes. */
const TEXT_LENGTH_MAX = 7_000;

const ALERTS_MAX = 10;

interface Content {
  readonly msgtype: "m.text";
  readonly body: string;
  readonly "m.mentions": object;
  readonly format?: string;
  readonly formatted_body?: string;
}

/** Builds the content of a Matrix message: plain text, plus HTML if it fits. */
export function buildMatrixMessage(notification: Notification, site: Site): Content {
  const { subject, body } = formatNotification(notification, site);
  const reports = sortReports(notification).included.map((report) => renderHtml(describeReport(report, site)));
  const closing =
    reports.length === 0 ? [] : formatClosingLines(notification).map((line) => `<p>${escapeHtml(line)}</p>`);
  const html = [...reports, ...closing].join("<hr>");
  return {
    ...toTextContent(`${subject}\n\n${body}`),
    // Omit oversized HTML, because truncating it could split a tag.
    ...(html === "" || html.length > TEXT_LENGTH_MAX ? {} : { format: "org.matrix.custom.html", formatted_body: html }),
  };
}

/** Builds the content that replaces an earlier message. */
function buildMatrixUpdate(message: string, notification: Notification, site: Site): object {
  return {
    // This is the fallback for clients that cannot show edits. The event size limit does not allow including the full
    // text twice.
    ...toTextContent(`* ${formatHeadline(notification)}`),
    "m.new_content": buildMatrixMessage(notification, site),
    "m.relates_to": { rel_type: "m.replace", event_id: message },
  };
}

/** Builds an update as a reply in a message's thread. */
function buildMatrixReply(message: string, notification: Notification, site: Site): object {
  return {
    ...toTextContent(formatUpdate(notification, site)),
    "m.relates_to": {
      rel_type: "m.thread",
      event_id: message,
      is_falling_back: true,
      "m.in_reply_to": { event_id: message },
    },
  };
}

function toTextContent(text: string): Content {
  // Without this field, a host named "@room" would notify everyone in the room.
  return { msgtype: "m.text", body: text.slice(0, TEXT_LENGTH_MAX), "m.mentions": {} };
}

function renderHtml(report: ReportFacts): string {
  const { status, about, severity, isOver, sentence, notes, description, facts, advice, page } = report;
  const color = isOver ? ENDED_COLOR : SEVERITY_COLORS[severity];
  const title = page === "" ? escapeHtml(about) : `<a href="${escapeHtml(page)}">${escapeHtml(about)}</a>`;
  const paragraphs = [
    [`<strong><font color="${color}">${escapeHtml(status)}</font></strong> ${title}`],
    [sentence, ...notes, description].filter((line) => line !== "").map(escapeHtml),
    formatAlertLines(report, ALERTS_MAX).map(escapeHtml),
    facts.map(
      ({ name, value, isCode }) => `${name}: ${isCode ? `<code>${escapeHtml(value)}</code>` : escapeHtml(value)}`,
    ),
    advice.map(
      ({ what, command, form }) =>
        (form === "" ? escapeHtml(what) : `<a href="${escapeHtml(form)}">${escapeHtml(what)}</a>`) +
        (command === "" ? "" : `: <code>${escapeHtml(command)}</code>`),
    ),
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => `<p>${lines.join("<br>")}</p>`)
    .join("");
}
