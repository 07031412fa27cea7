/** Sends messages to a Matrix room. */

import { z } from "zod";
import { secret } from "../../../core/config/fields.js";
import { httpUrl, requestHeaders } from "../../../core/config/http.js";
import type { Notification } from "../../state/incident.js";
import { chatReceiver, textField } from "../chat.js";
import { alertLines, factsOf, headlineOf, type ReportFacts, type Site, sortReports } from "../facts.js";
import { escapeHtml, OVER_COLOR, SEVERITY_COLORS } from "../html.js";
import { sendRequest } from "../http.js";
import { ownText } from "../own-text/fill-text.js";
import type { MakeReceiver } from "../receiver.js";
import { closingLines, newsOf, notificationText } from "../text.js";

export const matrixSchema = z.strictObject({
  type: z.literal("matrix").describe("Posts to a Matrix room"),
  url: httpUrl("https://matrix.example.org").describe("The URL of the homeserver"),
  room: z
    .string()
    .max(255)
    .regex(/^![^\s/]+$/, 'expected the internal ID of a room such as "!abcdef:example.org"')
    .describe('The internal ID of the room, such as "!abcdef:example.org"'),
  token: secret().describe("Access token of a user who has joined the room"),
  template: ownText(),
});

export const matrixReceiver: MakeReceiver<typeof matrixSchema> = ({ url, room, token }, context) => {
  const { site } = context;
  /** @param id lets the server recognize a message that it already has */
  const send = async (id: string, content: object, signal: AbortSignal) => {
    const path = `_matrix/client/v3/rooms/${encodeURIComponent(room)}/send/m.room.message/${encodeURIComponent(id)}`;
    const request = {
      method: "PUT",
      url: `${url.replace(/\/+$/, "")}/${path}`,
      headers: await requestHeaders({ "bearer-token": token }),
    } as const;
    return sendRequest({ ...request, body: JSON.stringify(content) }, context, signal);
  };
  return chatReceiver(
    {
      recipient: room,
      post: (notification, signal) => send(notification.id, matrixMessage(notification, site), signal),
      messageOf: (answer) => textField(answer, "event_id"),
      update: (message, notification, signal) =>
        send(`${notification.id}-update`, matrixUpdate(message, notification, site), signal),
      reply: (message, notification, signal) =>
        send(`${notification.id}-reply`, matrixReply(message, notification, site), signal),
    },
    context,
  );
};

/** An event is limited to 65,536 bytes, and a character can take four. */
const TEXT_LENGTH_MAX = 7_000;

const ALERTS_MAX = 10;

interface Content {
  readonly msgtype: "m.text";
  readonly body: string;
  readonly "m.mentions": object;
  readonly format?: string;
  readonly formatted_body?: string;
}

export function matrixMessage(notification: Notification, site: Site): Content {
  const { subject, body } = notificationText(notification, site);
  const reports = sortReports(notification).included.map((report) => htmlOf(factsOf(report, site)));
  const closing = reports.length === 0 ? [] : closingLines(notification).map((line) => `<p>${escapeHtml(line)}</p>`);
  const html = [...reports, ...closing].join("<hr>");
  return {
    ...textContent(`${subject}\n\n${body}`),
    // No HTML is better than a truncated tag.
    ...(html === "" || html.length > TEXT_LENGTH_MAX ? {} : { format: "org.matrix.custom.html", formatted_body: html }),
  };
}

/** Content that replaces an earlier message. */
function matrixUpdate(message: string, notification: Notification, site: Site): object {
  return {
    // For programs that cannot show edits. An event has no room for the whole text twice.
    ...textContent(`* ${headlineOf(notification)}`),
    "m.new_content": matrixMessage(notification, site),
    "m.relates_to": { rel_type: "m.replace", event_id: message },
  };
}

/** The news, as a reply in a message's thread. */
function matrixReply(message: string, notification: Notification, site: Site): object {
  return {
    ...textContent(newsOf(notification, site)),
    "m.relates_to": {
      rel_type: "m.thread",
      event_id: message,
      is_falling_back: true,
      "m.in_reply_to": { event_id: message },
    },
  };
}

function textContent(text: string): Content {
  // Without this field, a host called "@room" would notify everybody.
  return { msgtype: "m.text", body: text.slice(0, TEXT_LENGTH_MAX), "m.mentions": {} };
}

function htmlOf(report: ReportFacts): string {
  const { status, about, severity, isOver, sentence, notes, description, facts, advice, page } = report;
  const color = isOver ? OVER_COLOR : SEVERITY_COLORS[severity];
  const title = page === "" ? escapeHtml(about) : `<a href="${escapeHtml(page)}">${escapeHtml(about)}</a>`;
  const paragraphs = [
    [`<strong><font color="${color}">${escapeHtml(status)}</font></strong> ${title}`],
    [sentence, ...notes, description].filter((line) => line !== "").map(escapeHtml),
    alertLines(report, ALERTS_MAX).map(escapeHtml),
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
