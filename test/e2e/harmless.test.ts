/**
 * Checks the collector's outgoing traffic, as counted by the kernel of a separate machine on the cluster network. Only
 * TCP to the polled gmond and IGMP reports for joining and leaving the group are allowed, never a datagram. `npm run
 * bench -- harmless` runs the same check for longer, and also measures the cost of a poll to gmond.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { diffCounters, readNetCounters } from "../support/rig/net-counters.js";
import type { RunningProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";

/** Maximum number of IGMP packets. The join and leave reports are each sent twice. */
const IGMP_MAX = 4;

const CONFIG = `
sources:
  - { name: poll, type: ganglia-xml, address: ["10.77.0.11:8649"], every: 2s }
  - { name: channel, type: ganglia-udp, cluster: rig, listen: "239.2.11.71:8649", interface: eth0, metadata-from: "10.77.0.11:8649" }
`;

describeWithPeers("harmless on the wire", ["gmond", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-e2e-"));
  const running: RunningProcess[] = [];
  let rig: Rig;
  const fetchGmondHosts = async (address: string) =>
    [...parseGangliaHosts(await sendRequestIn(rig.bridge, address, 8649)).keys()].sort();
  const getHost = (number: number) => rig.hosts[number] as Rig["hosts"][number];

  beforeAll(async () => {
    rig = makeRig(3);
    const config = writeGmondConfig(folder, "rig");
    running.push(...(await startGmondGroup(rig, [getHost(0), getHost(1)], config)));
    await eventually("two hosts in both gmonds", async () => {
      for (const { address } of [getHost(0), getHost(1)]) expect((await fetchGmondHosts(address)).length).toBe(2);
    });
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("a collector that polls and listens sends no traffic except its polls and does not appear as a host", async () => {
    const us = getHost(2).namespace;
    const before = await readNetCounters(us, "eth0");
    const config = writeConfig(folder, CONFIG);
    const collector = startGrate(["collector", "-c", config, "--state", join(folder, "state")], { namespace: us });
    running.push(collector);
    await eventually("values by both ways", async () => {
      expect(parseGangliaHosts(await sendRequestIn(us, "127.0.0.1", 8661)).size).toBe(2);
      const status = await sendRequestIn(us, "127.0.0.1", 8662, "grate:2/status");
      expect(status.match(/"type":"ganglia-.*"frames":[1-9]/g)?.length).toBe(2);
    });
    await new Promise((resolve) => setTimeout(resolve, 10_000));
    await collector.stop();
    const sent = diffCounters(before, await readNetCounters(us, "eth0"));
    expect(sent.sentUdp).toBe(0);
    expect(sent.sentIcmp).toBe(0);
    expect(sent.sentTcp).toBeGreaterThan(0);
    expect(sent.sentMulticast).toBeGreaterThan(0);
    expect(sent.sentMulticast).toBeLessThanOrEqual(IGMP_MAX);
    // Every IP packet was TCP or IGMP.
    expect(sent.sentIp - sent.sentTcp - sent.sentMulticast).toBe(0);
    for (const { address } of [getHost(0), getHost(1)])
      expect(await fetchGmondHosts(address)).toEqual(["10.77.0.11", "10.77.0.12"]);
    for (const { namespace } of [getHost(0), getHost(1)])
      expect((await readNetCounters(namespace, "eth0")).lostUdp).toBe(0);
  });
});
