/**
 * Tests that when many nodes power on together, all their metrics reach both a collector and a gmond with the default
 * buffer size. `npm run torture -- many-sensors` uses 200 nodes at the default interval, and checks only once, after a
 * minute.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { constants, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { startGmond, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig, type Rig } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";
import { startSensor } from "../support/rig/sensor.js";
import { IS_THOROUGH } from "../support/thorough.js";

const HOSTS = Number(process.env["HOSTS"] ?? 40);
const EVERY_S = Number(process.env["EVERY_S"] ?? 5);

describeWithPeers(`${HOSTS} node sensors that start together`, ["gmond", "ip", "unshare"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-sensors-"));
  const running: RunningProcess[] = [];
  let rig: Rig;
  let minute: Promise<void> | undefined;

  beforeAll(async () => {
    rig = makeRig(HOSTS);
    const gmond = startGmond(rig.bridge, createReceiverConfig(folder));
    running.push(gmond);
    // All nodes run on this machine, so gmond would lose packets if it had to compete with them for a CPU.
    setPriority(gmond.child.pid ?? 0, constants.priority.PRIORITY_HIGHEST);
    const config = writeConfig(
      folder,
      `
sources:
  - { name: nodes, type: ganglia-udp, cluster: nodes, listen: "${BRIDGE_ADDRESS}:8650" }
serve: { dump: "127.0.0.1:8661" }
`,
    );
    const args = ["collector", "-c", config, "--state", join(folder, "state")];
    running.push(startGrate(args, { namespace: rig.bridge }));
    for (const port of [8649, 8661]) await eventually("it listens", () => sendRequestIn(rig.bridge, "127.0.0.1", port));

    const options = ["--every", `${EVERY_S}s`, "--send", `${BRIDGE_ADDRESS}:8649 ${BRIDGE_ADDRESS}:8650`];
    for (const [i, host] of rig.hosts.entries()) running.push(startSensor(host, `node${i}`, options));
    if (IS_THOROUGH) minute = setTimeout(60_000);
  });
  afterAll(async () => {
    await Promise.all(running.map((process) => process.stop()));
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  it.each([
    ["a gmond", 8649],
    ["a collector", 8661],
  ])("%s receives every metric from every node", async (_receiver, port) => {
    const check = async () => {
      const hosts = [...parseGangliaHosts(await sendRequestIn(rig.bridge, "127.0.0.1", port)).values()];
      const names = new Set(hosts.flatMap(({ metrics }) => [...metrics.keys()]));
      const addresses = new Set(hosts.map(({ IP }) => IP));
      expect(rig.hosts.filter(({ address }) => !addresses.has(address))).toEqual([]);
      expect(names.size).toBeGreaterThan(40);
      const missing = hosts.flatMap(({ NAME, metrics }) =>
        [...names].filter((name) => !metrics.has(name)).map((name) => `${NAME} ${name}`),
      );
      expect(missing).toEqual([]);
    };
    // gmond cannot receive packets while it is writing a response, and gmetad polls only every 15 s.
    await (minute?.then(check) ?? eventually("all metrics", check, 5_000));
  });
});

/** Adapts Debian's configuration for a receive-only unicast gmond. */
function createReceiverConfig(folder: string): string {
  const file = writeGmondConfig(folder, "nodes");
  const channel = /(udp_recv_channel \{)\s+mcast_join = \S+\s+port = 8649\s+bind = \S+/;
  const text = readFileSync(file, "utf8").replace("mute = no", "mute = yes").replace(channel, "$1\n  port = 8649");
  writeFileSync(file, text);
  return file;
}
