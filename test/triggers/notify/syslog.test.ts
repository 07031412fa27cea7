import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, test } from "vitest";
import { VirtualClock } from "../../support/virtual-clock.js";
import { createNotification, createTestReceiver, deliver, fired, item } from "./notifications.js";

test.each([
  ["tcp://127.0.0.1:1", "connect ECONNREFUSED"],
  ["/nowhere/log", "logger exited with code 1"],
])("treats %s as a temporary error", async (server, reason) => {
  const { deferred } = await deliver(createTestReceiver({ type: "syslog", server }));
  expect(deferred[0]?.reason).toContain(reason);
});

test("times out after 15 s with a temporary error if the server does not read", async () => {
  const server = createServer({ allowHalfOpen: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const clock = new VirtualClock();
  const { port } = server.address() as AddressInfo;
  const delivery = deliver(createTestReceiver({ type: "syslog", server: `tcp://127.0.0.1:${port}` }, { clock }));
  const [socket] = await once(server, "connection");
  await clock.advance(15_000);
  expect((await delivery).deferred[0]?.reason).toContain("did not accept the message within 15 s");
  socket.destroy();
  server.close();
});

test.each(["loghost", "udp://", "http://x", "udp://x:0"])("rejects %s", (server) => {
  expect(() => createTestReceiver({ type: "syslog", server })).toThrow("udp://loghost:514");
});

test("logs a line for a preformatted message", async () => {
  const steps: string[] = [];
  const receiver = createTestReceiver({ type: "syslog", server: "udp://127.0.0.1:9" });
  await deliver(receiver, { ...fired, letter: { subject: "The week", body: "..." } }, steps);
  expect(steps).toEqual(["sent; UDP does not confirm delivery"]);
});

test("logs a line for each alert without pacing", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const items = ["node1", "node2"].map((host) => ({ ...item, labels: { cluster: "khab", host } }));
  const receiver = createTestReceiver({ type: "syslog", server: `tcp://127.0.0.1:${port}`, pacing: false });
  const delivery = deliver(receiver, { ...createNotification({ items, count: 2 }), isUnpaced: true });
  const [socket] = await once(server, "connection");
  const text = Buffer.concat(await socket.toArray()).toString();
  await delivery;
  server.close();
  expect(text.match(/FIRING [^[]*/g)).toEqual(
    ["node1", "node2"].map((host) => `FIRING critical: cpu-too-hot on ${host} (khab); cpu_temp = 85 Celsius `),
  );
});
