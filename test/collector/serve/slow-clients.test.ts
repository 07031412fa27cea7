/**
 * Documents are written from a snapshot: a client that does not read delays neither frames nor other answers, and is dropped
 * after a deadline. (In gmond, such a client stops the receiver; in gmetad, every thread that receives data.)
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { makeServers } from "../../support/fake-servers.js";
import { ask, connected, dropped, until } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { makeCollector, makeFrame, meta } from "../support.js";

/** A document of 12 MB: more than the kernel buffers for a client. */
const HOSTS = 200;
const METRICS = 90;
const START_MS = 1_795_291_000_000;
const FRAME_EVERY_MS = 1_000;

let stop: (() => Promise<void>) | undefined;
afterEach(() => stop?.());

async function started() {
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
    index.describeMetric(-1, index.column(`m${m}`, "number"), meta(`m${m}`, { extra: [["DESC", long]] }));
  }
  let frames = 0;
  const takeFrame = () => {
    frames++;
    const cells = Array.from(
      { length: HOSTS * METRICS },
      (_, i) => [`n${i % HOSTS}`, `m${Math.floor(i / HOSTS)}`, frames, clock.nowMs()] as const,
    );
    collector.accept(makeFrame(index, { timeMs: clock.nowMs(), cells }));
  };
  takeFrame();
  return { clock, collector, servers, takeFrame, frames: () => frames };
}

describe.each(["dump", "query"] as const)("a client of %s that stops reading", (port) => {
  test("delays neither frames nor other clients, and is dropped at the deadline", async () => {
    const { clock, collector, servers, takeFrame, frames } = await started();
    const lazy = await connected(servers.ports[port]);
    lazy.pause();
    lazy.write("/\n");
    await until(() => servers.counters[port].sentBytes > 0);
    for (let second = 1; second < 10; second++) {
      await clock.advance(FRAME_EVERY_MS);
      takeFrame();
      expect(collector.frameNumber).toBe(frames());
      const now = await ask(servers.ports.query, "/khab/n7/m3\n");
      expect(now).toContain(`<METRIC NAME="m3" VAL="${frames()}.00"`);
    }
    await until(() => servers.counters[port].clients === 1);
    const gone = dropped(lazy);
    await clock.advance(1_000);
    await until(() => servers.counters[port].clients === 0);
    expect(servers.counters[port].connections.slow).toBe(1);
    await gone;
    takeFrame();
    expect(collector.frameNumber).toBe(11);
    expect(collector.health().counters["frames"]).toBe(11);
  });
});

test("thirty such clients do not delay frames either, and the memory for them is limited", async () => {
  const { clock, collector, servers, takeFrame, frames } = await started();
  const lazy = [];
  for (let i = 0; i < 30; i++) {
    const socket = await connected(servers.ports.dump);
    socket.pause();
    lazy.push(socket);
    // Each second has a document of its own.
    if (i % 6 === 5) {
      await until(() => servers.counters.dump.clients + servers.counters.dump.connections.busy === i + 1);
      await clock.advance(900);
      takeFrame();
      expect(collector.frameNumber).toBe(frames());
    }
  }
  await clock.advance(10_000);
  await until(() => servers.counters.dump.clients === 0);
  const { slow, busy } = servers.counters.dump.connections;
  expect(slow + busy).toBe(30);
  expect(await ask(servers.ports.query, "/khab/n1/m1\n")).toContain(`VAL="${frames()}.00"`);
  for (const socket of lazy) socket.destroy();
});
