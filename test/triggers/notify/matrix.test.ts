import { expect, test, vi } from "vitest";
import { buildMatrixMessage } from "../../../triggers/notify/matrix/receiver.js";
import { respondWith, startHttpServer } from "../../support/http-server.js";
import { createNotification, createTestReceiver, deliver, fired, HOSTILE, item, SITE } from "./notifications.js";

const ROOM = "!ops:khab.example";

test("sends each message with an ID that the server can use to detect duplicates", async () => {
  const server = await startHttpServer();
  vi.stubEnv("MATRIX_TOKEN", "abc");
  const receiver = createTestReceiver({ type: "matrix", url: server.url, room: ROOM, token: { env: "MATRIX_TOKEN" } });
  expect(await deliver(receiver)).toMatchObject({ delivered: [ROOM] });
  vi.unstubAllEnvs();
  expect(server.received[0]).toMatchObject({
    method: "PUT",
    path: `/_matrix/client/v3/rooms/!ops%3Akhab.example/send/m.room.message/${fired.id}`,
    headers: { authorization: "Bearer abc" },
  });
  expect(JSON.parse(server.received[0]?.body ?? "")).toEqual({
    msgtype: "m.text",
    body: expect.stringMatching(/^\[grate\] FIRING critical: cpu-too-hot on node3 \(khab\)\n\ncpu-too-hot is firing/),
    "m.mentions": {},
    format: "org.matrix.custom.html",
    formatted_body: expect.stringContaining("<br>Condition: cpu_temp over 70 °C for 1m"),
  });
});

test("escapes untrusted names", () => {
  const labels = { cluster: HOSTILE, host: HOSTILE };
  const message = buildMatrixMessage(createNotification({ place: HOSTILE, items: [{ ...item, labels }] }), SITE);
  expect(JSON.stringify(message)).toContain("&lt;b&gt;&amp;");
  expect((message as { formatted_body: string }).formatted_body).not.toContain("<b>");
});

test("falls back to plain text when a message is too long for HTML", () => {
  const message = buildMatrixMessage(createNotification(...Array(40).fill({})), SITE);
  expect(message).toEqual({ msgtype: "m.text", body: expect.any(String), "m.mentions": {} });
  expect((message as { body: string }).body.length).toBe(7_000);
});

test("returns a temporary error if the user has not joined the room yet", async () => {
  const server = await startHttpServer(respondWith(403, '{"errcode":"M_FORBIDDEN","error":"not in room"}'));
  const token = { file: "/proc/sys/kernel/ostype" };
  const { deferred } = await deliver(createTestReceiver({ type: "matrix", url: server.url, room: ROOM, token }));
  expect(deferred[0]?.reason).toContain("not in room");
});

test("rejects a room alias in place of a room ID", () => {
  const config = { type: "matrix", url: "https://m.example", room: "#ops:m.example", token: { file: "/t" } };
  expect(() => createTestReceiver(config)).toThrow("expected an internal room ID");
});
