/** Sends messages to a Mattermost channel as a bot. */

import { z } from "zod";
import { secret } from "../../../core/config/fields.js";
import { buildRequestHeaders, httpUrl } from "../../../core/config/http.js";
import { createChatReceiver, getStringField } from "../chat.js";
import { createCustomTextSchema } from "../custom-text/fill-text.js";
import { type HttpRequest, sendRequest } from "../http.js";
import type { ReceiverFactory } from "../receiver.js";
import { buildSlackMessage, formatSlackUpdate } from "../slack/receiver.js";

export const mattermostSchema = z.strictObject({
  type: z.literal("mattermost").describe("Posts to Mattermost as a bot"),
  url: httpUrl("https://chat.example.org").describe("Mattermost server URL"),
  channel: z
    .string()
    .regex(/^[a-z0-9]{26}$/, 'expected a channel ID (26 letters and digits), as shown in "View Info"')
    .describe('Channel ID, as shown in "View Info"'),
  token: secret().describe("Access token of a bot that is a member of the channel"),
  template: createCustomTextSchema(),
});

/**
 * Decodes the HTML entities that Slack formatting uses. Mattermost does its own escaping and would display the entities
 * literally in code spans.
 */
function decodeEntities(text: string): string {
  return text.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&");
}

/** Creates a receiver that posts one Mattermost message per incident and keeps it up to date. */
export const createMattermostReceiver: ReceiverFactory<typeof mattermostSchema> = (
  { url, channel, token },
  context,
) => {
  const { site } = context;
  const posts = `${url.replace(/\/+$/, "")}/api/v4/posts`;
  const send = async (request: Pick<HttpRequest, "method" | "url">, body: object, signal: AbortSignal) =>
    sendRequest(
      {
        ...request,
        headers: await buildRequestHeaders({ "bearer-token": token }),
        body: decodeEntities(JSON.stringify(body)),
      },
      context,
      signal,
    );
  const create = (body: object, signal: AbortSignal) => send({ url: posts }, { channel_id: channel, ...body }, signal);
  const toContent = ({ text, attachments }: ReturnType<typeof buildSlackMessage>) => ({
    message: text,
    props: { attachments },
  });
  return createChatReceiver(
    {
      recipient: "channel",
      post: (notification, signal) => create(toContent(buildSlackMessage(notification, site)), signal),
      getMessageId: (response) => getStringField(response, "id"),
      update: (message, notification, signal) =>
        send(
          { method: "PUT", url: `${posts}/${encodeURIComponent(message)}/patch` },
          toContent(buildSlackMessage(notification, site)),
          signal,
        ),
      reply: (message, notification, signal) =>
        create({ root_id: message, message: formatSlackUpdate(notification, site) }, signal),
    },
    context,
  );
};
