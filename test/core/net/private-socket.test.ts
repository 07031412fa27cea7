import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import type { Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { connectToPrivateSocket, listenOnPrivateSocket } from "../../../core/net/private-socket.js";

const ADDRESS = { host: "127.0.0.1", port: 1 };

let runtime: string;
let directory: string;
const servers: Server[] = [];
beforeEach(() => {
  runtime = mkdtempSync(join(tmpdir(), "grate-server-"));
  directory = join(runtime, "grate-collector");
  vi.stubEnv("XDG_RUNTIME_DIR", runtime);
});
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
  vi.unstubAllEnvs();
  rmSync(runtime, { recursive: true });
});

async function open(directories = [directory]): Promise<Server | undefined> {
  const server = await listenOnPrivateSocket(ADDRESS, directories, (socket) => {
    // A client may disconnect immediately if it only checks whether the socket exists.
    socket.on("error", () => {});
    socket.end("hello");
  });
  if (server !== undefined) servers.push(server);
  return server;
}

test("a client locates the socket from the TCP address, using any local host name", async () => {
  await open();
  for (const host of ["127.0.0.1", "localhost", "0.0.0.0"]) {
    const socket = await connectToPrivateSocket({ ...ADDRESS, host });
    expect(String((await socket?.toArray())?.[0])).toBe("hello");
  }
  expect(await connectToPrivateSocket({ ...ADDRESS, port: 2 })).toBeUndefined();
});

test("a stale socket from a killed collector does not affect its successor or clients", async () => {
  await open();
  const server = servers.pop();
  // The second server replaces the socket of the first.
  await open();
  server?.close();
  await open();
  (await connectToPrivateSocket(ADDRESS))?.destroy();
  expect(servers).toHaveLength(2);
});

test("servers and clients ignore directories that other users can access", async () => {
  await open();
  chmodSync(directory, 0o750);
  (await connectToPrivateSocket(ADDRESS))?.destroy();
  expect(await open()).toBeDefined();
  chmodSync(directory, 0o755);
  expect(await connectToPrivateSocket(ADDRESS)).toBeUndefined();
  expect(await open()).toBeUndefined();
});
