/** Sends messages to a Mattermost channel as a bot. */

import { z } from "zod";
import { secret } from "../../../core/config/fields.js";
import { httpUrl, requestHeaders } from "../../../core/config/http.js";
import { chatReceiver, textField } from "../chat.js";
import { type HttpRequest, sendRequest } from "../http.js";
import { ownText } from "../own-text/fill-text.js";
import type { MakeReceiver } from "../receiver.js";
import { slackMessage, slackNews } from "../slack/receiver.js";

export const mattermostSchema = z.strictObject({
  type: z.literal("mattermost").describe("Posts to Mattermost as a bot"),
  url: httpUrl("https://chat.example.org").describe("The URL of the server"),
  channel: z
    .string()
    .regex(/^[a-z0-9]{26}$/, 'expected the ID of a channel, 26 letters and digits, shown in "View Info"')
    .describe('The ID of the channel, shown in "View Info"'),
  token: secret().describe("Access token of a bot that is a member of the channel"),
  template: ownText(),
});

/** Removes Slack's entities: Mattermost escapes text itself, and would show them in code. */
function unescaped(text: string): string {
  return text.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&");
}

export const mattermostReceiver: MakeReceiver<typeof mattermostSchema> = ({ url, channel, token }, context) => {
  const { site } = context;
  const posts = `${url.replace(/\/+$/, "")}/api/v4/posts`;
  const send = async (request: Pick<HttpRequest, "method" | "url">, body: object, signal: AbortSignal) =>
    sendRequest(
      { ...request, headers: await requestHeaders({ "bearer-token": token }), body: unescaped(JSON.stringify(body)) },
      context,
      signal,
    );
  const create = (body: object, signal: AbortSignal) => send({ url: posts }, { channel_id: channel, ...body }, signal);
  const contentOf = ({ text, attachments }: ReturnType<typeof slackMessage>) => ({
    message: text,
    props: { attachments },
  });
  return chatReceiver(
    {
      recipient: "channel",
      post: (notification, signal) => create(contentOf(slackMessage(notification, site)), signal),
      messageOf: (answer) => textField(answer, "id"),
      update: (message, notification, signal) =>
        send(
          { method: "PUT", url: `${posts}/${encodeURIComponent(message)}/patch` },
          contentOf(slackMessage(notification, site)),
          signal,
        ),
      reply: (message, notification, signal) =>
        create({ root_id: message, message: slackNews(notification, site) }, signal),
    },
    context,
  );
};
