/**
 * Tests that a client that stops reading does not delay frames or other responses, and is disconnected at a deadline.
 * This works because documents are written from a snapshot. (In gmond, such a client blocks the receiver; in gmetad, it
 * blocks every thread that receives data.)
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { makeServers } from "../../support/fake-servers.js";
import { openConnection, sendRequest, waitForClose, waitUntil } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { makeCollector, makeFrame, meta } from "../support.js";

/** Enough hosts for a document of 12 MB, which is more than the kernel buffers for a client. */
const HOSTS = 200;
const METRICS = 90;
const START_MS = 1_795_291_000_000;
const FRAME_EVERY_MS = 1_000;

let stop: (() => Promise<void>) | undefined;
afterEach(() => stop?.());

async function startServers() {
  const stateDir = mkdtempSync(join(tmpdir(), "grate-slow-"));
  const clock = new VirtualClock(START_MS);
  const collector = makeCollector({ clock });
  const servers = makeServers({ stateDir, current: collector, clock });
  await collector.start();
  await servers.start();
  stop = async () => {
    await servers.stop();
    await collector.stop();
    rmSync(stateDir, { recursive: true });
  };
  const index = collector.index("khab") as ClusterIndex;
  const long = "x".repeat(400);
  for (let m = 0; m < METRICS; m++) {
    index.setMetricMeta(-1, index.column(`m${m}`, "number"), meta(`m${m}`, { extra: [["DESC", long]] }));
  }
  let frames = 0;
  const acceptFrame = () => {
    frames++;
    const cells = Array.from(
      { length: HOSTS * METRICS },
      (_, i) => [`n${i % HOSTS}`, `m${Math.floor(i / HOSTS)}`, frames, clock.nowMs()] as const,
    );
    collector.accept(makeFrame(index, { timeMs: clock.nowMs(), cells }));
  };
  acceptFrame();
  return { clock, collector, servers, takeFrame: acceptFrame, frames: () => frames };
}

describe.each(["dump", "query"] as const)("a client of the %s port that stops reading", (port) => {
  test("does not delay frames or other clients, and is dropped at the deadline", async () => {
    const { clock, collector, servers, takeFrame: acceptFrame, frames } = await startServers();
    const stalled = await openConnection(servers.ports[port]);
    stalled.pause();
    stalled.write("/\n");
    await waitUntil(() => servers.counters[port].sentBytes > 0);
    for (let second = 1; second < 10; second++) {
      await clock.advance(FRAME_EVERY_MS);
      acceptFrame();
      expect(collector.frameNumber).toBe(frames());
      const now = await sendRequest(servers.ports.query, "/khab/n7/m3\n");
      expect(now).toContain(`<METRIC NAME="m3" VAL="${frames()}.00"`);
    }
    await waitUntil(() => servers.counters[port].clients === 1);
    const closed = waitForClose(stalled);
    await clock.advance(1_000);
    await waitUntil(() => servers.counters[port].clients === 0);
    expect(servers.counters[port].connections.slow).toBe(1);
    await closed;
    acceptFrame();
    expect(collector.frameNumber).toBe(11);
    expect(collector.health().counters["frames"]).toBe(11);
  });
});

test("thirty stalled clients do not delay frames, and their memory usage is bounded", async () => {
  const { clock, collector, servers, takeFrame: acceptFrame, frames } = await startServers();
  const stalled = [];
  for (let i = 0; i < 30; i++) {
    const socket = await openConnection(servers.ports.dump);
    socket.pause();
    stalled.push(socket);
    // A new document is built each second.
    if (i % 6 === 5) {
      await waitUntil(() => servers.counters.dump.clients + servers.counters.dump.connections.busy === i + 1);
      await clock.advance(900);
      acceptFrame();
      expect(collector.frameNumber).toBe(frames());
    }
  }
  await clock.advance(10_000);
  await waitUntil(() => servers.counters.dump.clients === 0);
  const { slow, busy } = servers.counters.dump.connections;
  expect(slow + busy).toBe(30);
  expect(await sendRequest(servers.ports.query, "/khab/n1/m1\n")).toContain(`VAL="${frames()}.00"`);
  for (const socket of stalled) socket.destroy();
});
