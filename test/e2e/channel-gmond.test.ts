/**
 * Runs the built listener on the same machine as a real gmond, and checks that neither steals packets from the other.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { describeWithPeers } from "../support/peer-test.js";
import { readListenerReport, startListener } from "../support/rig/channel-listener.js";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { runGmetric, startGmond, startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { makeEmptyNamespace, makeRig } from "../support/rig/namespaces.js";
import { runProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";

const PORT = 8649;
/** 239.2.11.71 as it appears in /proc/net/igmp. */
const GROUP_HEX = "470B02EF";
const METRICS = Array.from({ length: 40 }, (_, i) => `metric${i}`);

describeWithPeers("a listener next to gmond", ["gmond", "gmetric", "/etc/ganglia/conf.d/mod_io.conf", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-e2e-"));
  const cleanUp: (() => Promise<unknown> | unknown)[] = [];

  afterEach(async () => {
    for (const undo of cleanUp.splice(0).reverse()) await undo();
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test.each([
    ["the wildcard", "", "127.0.0.1"],
    ["the same address", "bind = 127.0.0.1", "127.0.0.1"],
  ])("refuses to take over a unicast port that gmond has bound on %s, and suggests a fix", async (_, bind, ours) => {
    const { namespace, remove } = makeEmptyNamespace();
    cleanUp.push(remove);
    const config = createUnicastConfig(bind);
    const gmond = startProcess(findProgram("gmond") ?? "gmond", ["-c", config, "-f"], { namespace });
    cleanUp.push(() => gmond.stop());
    const fetchMetricNames = async () =>
      new Set(
        [...parseGangliaHosts(await sendRequestIn(namespace, "127.0.0.1", PORT)).values()].flatMap((host) => [
          ...host.metrics.keys(),
        ]),
      );
    await eventually("gmond responds", fetchMetricNames);
    const rejections: string[] = [];
    for (const [i, name] of METRICS.entries()) {
      // The listener keeps retrying while packets arrive.
      if (i % 10 === 5) {
        const listener = startListener({ cluster: "rig", listen: `${ours}:${PORT}` }, namespace);
        rejections.push(await listener.line("rejected"));
        await listener.stop();
      }
      await runGmetric(namespace, config, { name, value: String(i), type: "uint32" });
    }
    await eventually("all metrics in gmond", async () => {
      const seen = await fetchMetricNames();
      expect(METRICS.filter((name) => !seen.has(name))).toEqual([]);
    });
    expect(rejections).toHaveLength(4);
    for (const rejection of rejections) {
      expect(rejection).toContain(
        `Cannot listen on ${ours}:${PORT}: the address is in use by another process, most likely gmond`,
      );
      expect(rejection).toContain("Poll it instead (type: ganglia-xml, on its TCP port, 8649 by default)");
      expect(rejection).toContain("a second udp_send_channel to another port");
    }
  });

  test("shares a multicast group with a local gmond without losing packets or appearing as an extra host", async () => {
    const rig = makeRig(2);
    cleanUp.push(rig.remove);
    // With one heartbeat per second, the gmonds discover each other quickly, and both receivers get packets that are
    // sent only once.
    const config = writeGmondConfig(folder, "rig", 20);
    for (const gmond of await startGmondGroup(rig, rig.hosts, config)) cleanUp.push(() => gmond.stop());
    const addresses = rig.hosts.map(({ address }) => address).sort();
    for (const address of addresses) {
      await eventually("both hosts in both gmonds", async () =>
        expect([...parseGangliaHosts(await sendRequestIn(rig.bridge, address, PORT)).keys()].sort()).toEqual(addresses),
      );
    }
    const [one] = rig.hosts;
    if (one === undefined) throw new Error("there is no host");
    const listener = startListener({ cluster: "rig", listen: `239.2.11.71:${PORT}`, interface: "eth0" }, one.namespace);
    cleanUp.push(() => listener.stop());
    await listener.line("ready");
    for (const name of METRICS) await runGmetric(one.namespace, config, { name, value: "1", type: "uint32" });
    await eventually("all metrics in ours", async () => {
      const { metrics } = await readListenerReport(listener);
      expect(METRICS.filter((name) => !metrics.includes(name))).toEqual([]);
    });
    for (const address of addresses) {
      await eventually("all metrics in gmond", async () => {
        const hosts = parseGangliaHosts(await sendRequestIn(rig.bridge, address, PORT));
        expect([...hosts.keys()].sort()).toEqual(addresses);
        const seen = hosts.get(one.address)?.metrics;
        expect(METRICS.filter((name) => seen?.has(name) !== true)).toEqual([]);
      });
    }
    expect(await readListenerReport(listener)).toMatchObject({ malformed: 0, dropped: 0, requested: 0 });
  });

  test("does not join the multicast group if its packets would also reach a unicast gmond bound to all addresses", async () => {
    const rig = makeRig(3);
    cleanUp.push(rig.remove);
    const [sender, beside, late] = rig.hosts;
    if (sender === undefined || beside === undefined || late === undefined) throw new Error("there are no hosts");
    const config = writeGmondConfig(folder, "rig");
    const onGroup = startGmond(sender.namespace, config);
    cleanUp.push(() => onGroup.stop());
    const unicast = createUnicastConfig("");
    const startUnicast = (namespace: string) => {
      const gmond = startProcess(findProgram("gmond") ?? "gmond", ["-c", unicast, "-f"], { namespace });
      cleanUp.push(() => gmond.stop());
    };
    const source = { cluster: "rig", listen: `239.2.11.71:${PORT}`, interface: "eth0" };
    startUnicast(beside.namespace);
    await eventually("gmond responds", () => sendRequestIn(beside.namespace, "127.0.0.1", PORT));
    const rejected = startListener(source, beside.namespace);
    expect(await rejected.line("rejected")).toContain("would get all of the group's packets too");
    await rejected.stop();

    // If the unicast gmond starts later, the listener leaves the group as soon as it detects that gmond.
    const listener = startListener(source, late.namespace);
    cleanUp.push(() => listener.stop());
    await listener.line("ready");
    const readJoinedGroups = async () =>
      (await runProcess("cat", ["/proc/net/igmp"], { namespace: late.namespace })).stdout;
    expect(await readJoinedGroups()).toContain(GROUP_HEX);
    startUnicast(late.namespace);
    await eventually("the group is left", async () => expect(await readJoinedGroups()).not.toContain(GROUP_HEX));

    await runGmetric(sender.namespace, config, { name: "loud", value: "1", type: "uint32" });
    await eventually("the group keeps reporting", async () => {
      const metrics = parseGangliaHosts(await sendRequestIn(rig.bridge, sender.address, PORT)).get(
        sender.address,
      )?.metrics;
      expect(metrics?.has("loud")).toBe(true);
    });
    expect([...parseGangliaHosts(await sendRequestIn(beside.namespace, "127.0.0.1", PORT)).keys()]).not.toContain(
      sender.address,
    );
  });

  test("a late-starting listener requests missed metadata only when request-metadata is enabled", async () => {
    const rig = makeRig(2);
    cleanUp.push(rig.remove);
    const [one] = rig.hosts;
    if (one === undefined) throw new Error("there is no host");
    const config = writeGmondConfig(folder, "rig");
    writeFileSync(
      config,
      readFileSync(config, "utf8").replace("send_metadata_interval = 15", "send_metadata_interval = 0"),
    );
    const gmond = startGmond(one.namespace, config);
    cleanUp.push(() => gmond.stop());
    const checkIoMetrics = async () => {
      const metrics = parseGangliaHosts(await sendRequestIn(rig.bridge, one.address, PORT)).get(one.address)?.metrics;
      expect([...(metrics?.keys() ?? [])].filter((name) => name.startsWith("io_")).length).toBeGreaterThan(3);
    };
    // gmond has already sent its metric metadata to the channel, so a listener that starts now has missed it.
    await eventually("gmond measures disks", checkIoMetrics);
    const source = { cluster: "rig", listen: `239.2.11.71:${PORT}`, interface: "br0" };
    const silent = startListener(source, rig.bridge);
    const requesting = startListener({ ...source, "request-metadata": true }, rig.bridge);
    cleanUp.push(
      () => silent.stop(),
      () => requesting.stop(),
    );
    await silent.line("ready");
    await requesting.line("ready");
    await eventually("metadata of disks", async () => {
      const { requested, metrics } = await readListenerReport(requesting);
      expect(requested).toBeGreaterThan(0);
      expect(metrics.filter((name) => name.startsWith("io_")).length).toBeGreaterThan(3);
    });
    expect(await readListenerReport(silent)).toMatchObject({ requested: 0 });
    // request-metadata is disabled by default because of the side effect checked here.
    const hosts = parseGangliaHosts(await sendRequestIn(rig.bridge, one.address, PORT));
    expect(hosts.size).toBe(2);
  });

  function createUnicastConfig(bind: string): string {
    const file = join(folder, "unicast.conf");
    const lines = [
      "globals { daemonize = no setuid = no host_dmax = 0 }",
      'cluster { name = "rig" }',
      `udp_send_channel { host = 127.0.0.1 port = ${PORT} }`,
      `udp_recv_channel { port = ${PORT} ${bind} }`,
      `tcp_accept_channel { port = ${PORT} bind = 127.0.0.1 }`,
      'modules { module { name = "core_metrics" } }',
    ];
    writeFileSync(file, `${lines.join("\n")}\n`);
    return file;
  }
});
