/**
 * In a chat, each incident is a single message, with later updates in its thread. The fake servers respond like the
 * real ones.
 */
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { receiversSchema } from "../../../triggers/config.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { type ReceivedRequest, startHttpServer, type TestHttpServer } from "../../support/http-server.js";
import { Harness, NO_DELAYS } from "../support/harness.js";
import { createNotification, createTestReceiver, deliver, ended, fired, HOSTILE, item } from "./notifications.js";

beforeAll(() => void vi.stubEnv("TOKEN", "abc"));
afterAll(() => void vi.unstubAllEnvs());

interface Message {
  text: string;
  readonly replies: string[];
}

/** The messages that users see, keyed by message ID. */
class FakeChatRoom {
  readonly messages = new Map<string, Message>();
  #count = 0;

  post(text: string): string {
    const id = `m${++this.#count}`;
    this.messages.set(id, { text, replies: [] });
    return id;
  }

  /** Adds a reply to a message's thread. Returns undefined if the message does not exist. */
  reply(id: string, text: string): string | undefined {
    const message = this.messages.get(id);
    message?.replies.push(text);
    return message && `${id}-reply`;
  }

  update(id: string, text: string): string | undefined {
    const message = this.messages.get(id);
    if (message === undefined) return undefined;
    message.text = text;
    return id;
  }

  /** First lines of messages and replies: ["FIRING on a", ["acknowledged by eva"]] */
  get lines(): [string, string[]][] {
    const getFirstLine = (text: string) => text.split("\n", 1)[0] as string;
    return [...this.messages.values()].map(({ text, replies }) => [getFirstLine(text), replies.map(getFirstLine)]);
  }
}

interface Content {
  readonly text: string;
  readonly attachments: readonly { readonly title: string }[];
}
const getVisibleText = ({ text, attachments }: Content) => [...attachments.map(({ title }) => title), text].join("\n");

interface ChatSample {
  readonly config: object;
  /** Handles a request, and returns the status and body of the response. */
  readonly respond: (room: FakeChatRoom, request: ReceivedRequest) => readonly [number, object];
}

const CHATS: Readonly<Record<string, ChatSample>> = {
  slack: {
    config: { type: "slack", token: { env: "TOKEN" }, channel: "C0123456789" },
    respond: (room, { path, body }) => {
      const { channel, ts, thread_ts: thread, text, attachments = [] } = JSON.parse(body);
      if (channel !== "C0123456789") return [200, { ok: false, error: "channel_not_found" }];
      const shown = getVisibleText({ text, attachments });
      const isNew = path === "/chat.postMessage" && thread === undefined;
      const id = isNew ? room.post(shown) : thread ? room.reply(thread, shown) : room.update(ts, shown);
      return [200, id === undefined ? { ok: false, error: "message_not_found" } : { ok: true, ts: id }];
    },
  },
  mattermost: {
    config: { type: "mattermost", token: { env: "TOKEN" }, channel: "a1".repeat(13) },
    respond: (room, { method, path, body }) => {
      const { channel_id: channel, root_id: root, message, props } = JSON.parse(body);
      const shown = getVisibleText({ text: message, attachments: props?.attachments ?? [] });
      const patched = /^\/api\/v4\/posts\/([^/]+)\/patch$/.exec(path)?.[1];
      if (method === "PUT" && patched) return room.update(patched, shown) ? [200, { id: patched }] : [403, {}];
      if (path !== "/api/v4/posts" || channel !== "a1".repeat(13)) return [404, {}];
      const id = root ? room.reply(root, shown) : room.post(shown);
      return id === undefined ? [400, {}] : [201, { id }];
    },
  },
  matrix: {
    config: { type: "matrix", token: { env: "TOKEN" }, room: "!ops:khab.example" },
    respond: (room, { body }) => {
      const { body: text, "m.new_content": changed, "m.relates_to": relation } = JSON.parse(body);
      if (relation === undefined) return [200, { event_id: room.post(text) }];
      const { rel_type: type, event_id: root } = relation;
      const id = type === "m.replace" ? room.update(root, changed.body) : room.reply(root, text);
      return id === undefined ? [400, { errcode: "M_UNKNOWN" }] : [200, { event_id: id }];
    },
  },
};

async function startChatServer({ respond }: ChatSample): Promise<TestHttpServer & { room: FakeChatRoom }> {
  const room = new FakeChatRoom();
  const server = await startHttpServer((response, request) => {
    const [status, body] = request.headers.authorization === "Bearer abc" ? respond(room, request) : [401, {}];
    response.writeHead(status).end(JSON.stringify(body));
  });
  return { ...server, room };
}

describe.each(Object.entries(CHATS))("%s", (_type, chat) => {
  const growing = createNotification({ kind: "growing", joined: { count: 1, place: "node5" }, count: 2 });

  async function setUp() {
    const { room, url, received } = await startChatServer(chat);
    const messages = new Map<string, string>();
    const receiver = createTestReceiver({ ...chat.config, url }, { messages });
    const announce = async (notification: Notification) => {
      expect(await deliver(receiver, notification)).toMatchObject({ rejected: [], deferred: [] });
    };
    return { room, received, messages, announce };
  }

  test("edits a single message per incident and posts later updates in its thread", async () => {
    const { room, announce } = await setUp();
    await announce(fired);
    expect(room.lines).toEqual([[expect.stringContaining("FIRING critical: cpu-too-hot on node3"), []]]);
    await announce(growing);
    await announce(
      createNotification({ kind: "command", problems: [{ command: "drain", hosts: "node3", reason: "no" }] }),
    );
    expect(room.lines[0]?.[0]).toContain("FIRING ON MORE critical");
    await announce(createNotification(ended));
    const replies = [/^FIRING ON MORE critical/, /^COMMAND FAILED critical/, /^RESOLVED critical/];
    expect(room.lines).toEqual([
      [expect.stringContaining("RESOLVED critical"), replies.map((reply) => expect.stringMatching(reply))],
    ]);
  });

  test("posts a separate message for each incident in a digest, and for each preformatted message", async () => {
    const { room, announce } = await setUp();
    await announce(createNotification({ incident: "a", place: "a" }, { incident: "b", place: "b" }));
    await announce(createNotification({ ...ended, incident: "b", place: "b" }));
    await announce({ ...createNotification(), letter: { subject: "The week", body: "Nothing happened." } });
    expect(room.lines).toEqual([
      [expect.stringContaining("FIRING critical: cpu-too-hot on a"), []],
      [expect.stringContaining("RESOLVED"), [expect.stringContaining("RESOLVED")]],
      [expect.stringContaining("The week"), []],
    ]);
  });

  test("posts a new message if the original was deleted", async () => {
    const { room, messages, announce } = await setUp();
    await announce(fired);
    room.messages.clear();
    await announce(growing);
    expect(room.lines).toEqual([[expect.stringContaining("FIRING ON MORE"), []]]);
    expect([...messages]).toEqual([["1f-9a3b", "m2"]]);
  });

  test("untrusted names cannot trigger mentions in thread replies", async () => {
    const { received, announce } = await setUp();
    await announce(fired);
    await announce(createNotification({ place: HOSTILE, items: [{ ...item, evidence: HOSTILE }, item], count: 2 }));
    for (const { body } of received) {
      const isMatrix = "m.mentions" in JSON.parse(body);
      expect(isMatrix || !/@\w|\]\(/.test(body)).toBe(true);
    }
  });

  test("keeps using the incident's message after a brief server outage", async () => {
    let status = 200;
    const room = new FakeChatRoom();
    const server = await startHttpServer((response, request) => {
      const [answered, body] = status === 200 ? chat.respond(room, request) : [status, {}];
      response.writeHead(answered).end(JSON.stringify(body));
    });
    const receiver = createTestReceiver({ ...chat.config, url: server.url }, { messages: new Map() });
    await deliver(receiver);
    for (status of [429, 503]) expect((await deliver(receiver, growing)).deferred.length).toBe(1);
    status = 200;
    await deliver(receiver, growing);
    expect(room.lines).toEqual([[expect.stringContaining("FIRING ON MORE"), [expect.any(String)]]]);
  });

  test("shows who acknowledged an incident, unless the acknowledgement is undone immediately", async () => {
    const { room, url } = await startChatServer(chat);
    const h = await Harness.started({
      triggers: [{ name: "hot", when: "x > 70", notify: ["chat"] }],
      notifications: NO_DELAYS,
      config: { receivers: receiversSchema.parse({ chat: { ...chat.config, url } }) },
    });
    await h.frame(0, { node1: 90 });
    const waitUntilSent = (times: number) =>
      vi.waitFor(() => expect(h.events.filter((event) => event === "notification-sent hot node1")).toHaveLength(times));
    await waitUntilSent(1);
    const { operations } = h.alerting.reporting;
    const [{ id: incident, version } = { id: "", version: 0 }] = h.alerting.reporting.incidents();
    operations.acknowledge({ incident, version, note: "not this one" }, "op1");
    operations.withdrawAcknowledgement({ incident }, "op1");
    await h.frame(60, { node1: 90 });
    operations.acknowledge({ incident, version, note: "fan ordered" }, "op1");
    // Advance only slightly past the due time, because the server responds in real time while the virtual clock is
    // stopped.
    await h.frame(71, { node1: 90 });
    await waitUntilSent(2);
    await h.frame(180, { node1: 90 });
    const notified = ["acknowledged by op1: fan ordered"];
    expect(room.lines).toEqual([[expect.stringContaining("ACKNOWLEDGED warning: hot on node1"), notified]]);
    operations.withdrawAcknowledgement({ incident }, "op1");
    await waitUntilSent(3);
    expect(room.lines).toEqual([
      [expect.stringContaining("STILL FIRING warning: hot on node1"), [...notified, "no longer acknowledged"]],
    ]);
    await h.alerting.stop();
  });

  test("remembers the incident's message after a crash", async () => {
    const { room, url } = await startChatServer(chat);
    const h = await Harness.started({
      triggers: [{ name: "hot", when: "x > 70", notify: ["chat"] }],
      notifications: NO_DELAYS,
      config: { receivers: receiversSchema.parse({ chat: { ...chat.config, url } }) },
    });
    await h.frame(0, { node1: 90 });
    await vi.waitFor(() => expect(h.events).toContain("notification-sent hot node1"));
    const after = await h.crashAndRestart();
    await after.frame(1, { node1: 20 });
    await vi.waitFor(() => expect(room.lines[0]?.[1]).toHaveLength(1));
    expect(room.lines).toEqual([[expect.stringContaining("RESOLVED"), [expect.stringContaining("RESOLVED")]]]);
    await after.alerting.stop();
  });
});

test.each([
  [{ ok: false, error: "not_in_channel" }, "deferred"],
  [{ ok: false, error: "msg_too_long" }, "rejected"],
  [{ ok: false, error: "internal_error" }, "deferred"],
  [{}, "deferred"],
])("handles a Slack 200 response with %j: %s", async (body, outcome) => {
  const { url } = await startHttpServer((response) => response.end(JSON.stringify(body)));
  const delivery = await deliver(createTestReceiver({ ...CHATS["slack"]?.config, url }));
  expect(delivery[outcome as "deferred"][0]?.reason).toContain(JSON.stringify(body));
});

test("Slack also shows critical updates in the channel", async () => {
  const { url, received } = await startChatServer(CHATS["slack"] as ChatSample);
  const receiver = createTestReceiver({ ...CHATS["slack"]?.config, url }, { messages: new Map() });
  for (const changes of [{}, { kind: "reminder" }, ended, { severity: "warning" }] as const) {
    await deliver(receiver, createNotification(changes));
  }
  const replies = received.map(({ body }) => JSON.parse(body)).filter((body) => "thread_ts" in body);
  expect(replies.map((reply) => reply.reply_broadcast)).toEqual([true, false, false]);
});

test.each([
  [{ token: { env: "T" } }, "token and channel must be set together"],
  [{ token: { env: "T" }, channel: "#ops" }, "expected a channel ID"],
  [{}, "either url (an incoming webhook) or token and channel are required"],
])("rejects a Slack receiver configured with %j", (config, message) => {
  expect(() => createTestReceiver({ type: "slack", ...config })).toThrow(message);
});
