/**
 * Measures the overhead of the `hear` option on a node. Two sensors run side by side. One is isolated; the other
 * receives datagrams from NODES=2000 neighbours as well as a flood from an unprivileged user.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { createHearingNode, sendDatagrams } from "../support/rig/hearing.js";
import { BRIDGE_ADDRESS, makeRig } from "../support/rig/namespaces.js";
import { readProcessUsage } from "../support/rig/usage.js";

const NODES = Number(process.env["NODES"] ?? 2000);
const ROUNDS = 20;

test("measures the cost of the hear option", { timeout: 300_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [alone, crowded] = ["alone", "crowded"].map((name) => {
    const rig = makeRig(1);
    onTestFinished(rig.remove);
    const node = createHearingNode(rig.hosts[0]?.namespace ?? "", folder, name);
    const pid = node.start().child.pid ?? 0;
    const countWakeUps = () => Number(/^voluntary\S+\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
    return { rig, node, read: () => ({ ...readProcessUsage(pid), wakeUps: countWakeUps() }) };
  });
  if (alone === undefined || crowded === undefined) throw new Error("BUG: expected two nodes");
  const payloads = Array.from({ length: NODES }, (_, i) => `grate1 node${i} 12.34 64 200000 2`);
  const send = async (flood: string[]) => {
    const createDatagrams = (port: number, payloads: string[]) => ({ address: BRIDGE_ADDRESS, port, texts: payloads });
    await sendDatagrams(crowded.rig.bridge, folder, [createDatagrams(2000, flood), createDatagrams(864, payloads)]);
    await sleep(1100);
  };
  await sleep(4000);
  await send(Array(30_000).fill("grate1 user 0 1 1 1"));
  expect((await crowded.node.sensor("nodes")).stdout.match(/^node/gm)).toHaveLength(Math.min(NODES, 4095));

  const before = [alone.read(), crowded.read()] as const;
  for (let i = 0; i < ROUNDS; i++) await send([]);
  const after = [alone.read(), crowded.read()] as const;
  const getUsageDelta = (i: 0 | 1, key: "cpuMs" | "wakeUps") => after[i][key] - before[i][key];
  const datagramUs = ((getUsageDelta(1, "cpuMs") - getUsageDelta(0, "cpuMs")) * 1000) / (ROUNDS * NODES);
  process.stdout.write(
    `${datagramUs.toFixed(2)} µs per datagram (budget: 5)\n` +
      `wake-ups: ${getUsageDelta(0, "wakeUps")} alone, ${getUsageDelta(1, "wakeUps")} with ${NODES} neighbours\n` +
      `resident: ${after[0].rssBytes / 1000} kB alone, ${after[1].rssBytes / 1000} kB with them\n`,
  );
});
