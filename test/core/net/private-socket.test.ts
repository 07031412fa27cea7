import { once } from "node:events";
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import type { Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import {
  connectToPrivateSocket,
  listenOnPrivateSockets,
  removeStaleSockets,
} from "../../../core/net/private-socket.js";

const ADDRESS = { host: "127.0.0.250", port: 1 };
const OTHER_UID = 12_345;

let root: string;
let stateDir: string;
let sockets: string;
let tokenFile: string;
const servers: Server[] = [];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "grate-socket-"));
  // The path is far too long for a socket address.
  stateDir = join(root, "s".repeat(200));
  sockets = join(stateDir, "sockets");
  tokenFile = join(stateDir, "control.token");
  mkdirSync(stateDir);
  writeFileSync(tokenFile, "");
  vi.stubEnv("XDG_RUNTIME_DIR", root);
});
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

async function listen(address = ADDRESS): Promise<Server[]> {
  const opened = await listenOnPrivateSockets(address, stateDir, (socket) => socket.on("error", () => {}).end("hello"));
  servers.push(...opened);
  return opened;
}

async function listenInStateDirOnly(): Promise<void> {
  const [, inRuntimeDirectory] = await listen();
  inRuntimeDirectory?.close();
}

async function readGreeting(address: Parameters<typeof connectToPrivateSocket>[0]): Promise<string | undefined> {
  return (await (await connectToPrivateSocket(address))?.toArray())?.join("");
}

test("a client locates the socket from the TCP address, using any local host name", async () => {
  await listen({ host: "::", port: 2 });
  for (const host of ["127.0.0.1", "localhost", "0.0.0.0", "::1"])
    expect(await readGreeting({ host, port: 2 })).toBe("hello");
  expect(await readGreeting({ host: "127.0.0.1", port: 3 })).toBeUndefined();
});

test("a client with a token locates the socket in the state directory, however long its path is", async () => {
  await listenInStateDirOnly();
  expect(await readGreeting(ADDRESS)).toBeUndefined();
  expect(await readGreeting({ ...ADDRESS, tokenFile })).toBe("hello");
});

test("a collector replaces the socket of its predecessor, and removes its own when it stops", async () => {
  await listen();
  expect(await listen()).toHaveLength(2);
  expect(await readGreeting({ ...ADDRESS, tokenFile })).toBe("hello");
  await Promise.all(servers.splice(2).map((server) => once(server.close(), "close")));
  expect(readdirSync(sockets)).toEqual([]);
});

test("removes stale sockets from the state directory, but no other files", async () => {
  await listen();
  writeFileSync(join(sockets, "notes"), "");
  removeStaleSockets(stateDir);
  expect(readdirSync(sockets)).toEqual(["notes"]);
});

test.each<[string, () => void]>([
  ["other users can enter", () => chmodSync(sockets, 0o755)],
  ["its group can write to", () => chmodSync(sockets, 0o770)],
  [
    "is a symbolic link",
    () => {
      renameSync(sockets, join(root, "elsewhere"));
      symlinkSync(join(root, "elsewhere"), sockets);
    },
  ],
])("servers and clients ignore a directory that %s", async (_, change) => {
  await listenInStateDirOnly();
  change();
  expect(await readGreeting({ ...ADDRESS, tokenFile })).toBeUndefined();
  expect(await listen()).toHaveLength(1);
});

test("a client uses another user's socket only if the token belongs to the same user", async () => {
  await listenInStateDirOnly();
  if (process.getuid?.() === 0) {
    chownSync(sockets, OTHER_UID, OTHER_UID);
    expect(await readGreeting({ ...ADDRESS, tokenFile })).toBeUndefined();
    chownSync(tokenFile, OTHER_UID, OTHER_UID);
    expect(await readGreeting({ ...ADDRESS, tokenFile })).toBe("hello");
  } else {
    rmSync(tokenFile);
    symlinkSync("/etc/passwd", tokenFile);
    expect(await readGreeting({ ...ADDRESS, tokenFile })).toBeUndefined();
  }
});
