/** Tests programs that listen on a Unix socket and are called by commands. */
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { createProcessRunner } from "../../../core/process/process-runner.js";
import { withSockets } from "../../../core/process/socket-runner.js";

const folder = mkdtempSync(join(tmpdir(), "grate-socket-"));
const path = join(folder, "root.sock");
afterAll(() => rmSync(folder, { recursive: true }));
let server: Server | undefined;
afterEach(() => {
  server?.close();
  server = undefined;
  rmSync(path, { force: true });
});

const listen = (handler: (socket: Socket, line: string) => void) =>
  new Promise<void>((resolve) => {
    server = createServer((socket) => {
      socket.on("error", () => {}).once("data", (data) => handler(socket, data.toString()));
    }).listen(path, resolve);
  });

const send = (timeoutMs = 10_000) =>
  withSockets(
    createProcessRunner(systemClock),
    systemClock,
  )({
    argv: [`unix:${path}`, "drain", "cn07"],
    env: { GRATE_USER: "op1", PATH: "/bin" },
    timeoutMs,
  });

test("a program receives one line of JSON, and responds with one line", async () => {
  let received = "";
  await listen((socket, line) => {
    received = line;
    socket.write('{"ok":true,');
    setImmediate(() => socket.end('"message":"drained\\u001b[2J"}\n'));
  });
  expect(await send().result).toMatchObject({ exitCode: 0, error: "", timedOut: false, stdout: "drained?[2J" });
  expect(received).toBe('{"arguments":["drain","cn07"],"environment":{"GRATE_USER":"op1"}}\n');
});

const NO_RESPONSE = 'it did not send a JSON response with the fields "ok" and "message"';

test.each<[string, string, string]>([
  ["a negative response", '{"ok":false,"message":"no such node"}\n', "no such node"],
  ["other JSON", "[]\n", NO_RESPONSE],
  ["invalid JSON", "ok\n", NO_RESPONSE],
  ["no response", "", NO_RESPONSE],
  ["an endless line", "x".repeat(100_000), NO_RESPONSE],
])("treats %s as a failure", async (_, response, stderr) => {
  await listen((socket) => socket.end(response));
  expect(await send().result).toMatchObject({ exitCode: 1, error: "", stdout: "", stderr });
});

test("times out a hanging program", async () => {
  await listen(() => {});
  expect(await send(50).result).toMatchObject({ timedOut: true });
});

test("a hanging program does not delay shutdown", async () => {
  await listen(() => running.terminate(0));
  const running = send();
  expect(await running.result).toMatchObject({ stopped: true });
});

test("reports that the program was not started if the socket is missing", async () => {
  expect(await send().result).toMatchObject({ exitCode: undefined, error: expect.stringContaining("ENOENT") });
});
