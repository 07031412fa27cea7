/** Tests how `grate start` detects a gmond, and which configuration it writes. */
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { isGmondAt, writeEmbeddedConfiguration } from "../../../app/process/embedded.js";
import { systemClock } from "../../../core/base/clock.js";
import { GrateError } from "../../../core/base/errors.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const DOCUMENT = readFileSync("test/fixtures/ganglia-3.7.2/gmond-8649.xml");

let server: Server | undefined;
const sockets = new Set<Socket>();
afterEach(() => {
  for (const socket of sockets) socket.destroy();
  sockets.clear();
  server?.close();
  server = undefined;
});

async function serve(respond: (socket: Socket) => void) {
  const listener = createServer((socket) => {
    sockets.add(socket.on("error", () => {}));
    respond(socket);
  });
  server = listener;
  await new Promise<void>((resolve) => listener.listen(0, "127.0.0.1", resolve));
  return { host: "127.0.0.1", port: (listener.address() as AddressInfo).port };
}

test.each<[string, (socket: Socket) => void, boolean]>([
  ["a gmond", (socket) => socket.end(DOCUMENT), true],
  ["a gmond that stops after its first lines", (socket) => socket.write(DOCUMENT.subarray(0, 100)), true],
  ["a web server", (socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n"), false],
  ["another kind of XML", (socket) => socket.end(`<?xml version="1.0"?>${" ".repeat(5_000)}`), false],
  ["a server that closes immediately", (socket) => socket.end(), false],
  ["a server that resets the connection", (socket) => socket.resetAndDestroy(), false],
])("detects whether the server is a gmond: %s (case %#)", async (_, respond, expected) => {
  expect(await isGmondAt(await serve(respond), systemClock)).toBe(expected);
});

test("does not detect a gmond when nothing is listening", async () => {
  const address = await serve(() => {});
  await new Promise((resolve) => server?.close(resolve));
  expect(await isGmondAt(address, systemClock)).toBe(false);
});

test("gives up on a server that never sends anything", async () => {
  const clock = new VirtualClock();
  let onConnect: () => void = () => {};
  const whenConnected = new Promise<void>((resolve) => {
    onConnect = resolve;
  });
  const isGmond = isGmondAt(await serve(() => onConnect()), clock);
  await whenConnected;
  await clock.advance(1_500);
  expect(await isGmond).toBe(false);
  expect(clock.pendingTimers).toBe(0);
});

test.each([
  [true, "ganglia-xml"],
  [false, "sensor"],
])("writes a valid file (gmond present: %s) with a source of type %s", (gmond, type) => {
  const directory = mkdtempSync(join(tmpdir(), "grate-embedded-"));
  try {
    const file = writeEmbeddedConfiguration(directory, gmond);
    writeEmbeddedConfiguration(directory, gmond);
    expect(loadConfiguration(file).config.sources.map((source) => source.type)).toEqual([type]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("reports an unwritable directory in a one-line error", () => {
  expect(() => writeEmbeddedConfiguration("/proc/nowhere", true)).toThrow(GrateError);
});
