/**
 * Five nodes with grate-sensor send to two collectors and to a multicast channel with a gmond. Then one node's sensor
 * is killed, and another node loses its network.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { startGmond, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig, type Rig } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";
import { startSensor } from "../support/rig/sensor.js";

const GMOND = 5;
const HEAD2 = 6;
const CHANNEL = "239.2.11.71";

const createConfig = (address: string) => `
sources: [{ name: nodes, type: ganglia-udp, cluster: rig, listen: "${address}:8649" }]
triggers: [{ name: host-down, for: 3s }, { name: not-measuring, for: 3s }]
`;

interface FiringAlert {
  readonly trigger: string;
  readonly labels: { readonly host?: string };
}

describeWithPeers("a cluster of grate-sensors", ["gmond", "gmetad", "ip", "unshare"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-sensor-cluster-"));
  const running: RunningProcess[] = [];
  let rig: Rig;
  let sensors: RunningProcess[];
  const getRigHost = (number: number) => rig.hosts[number] as Rig["hosts"][number];
  const listNodes = () => rig.hosts.slice(0, GMOND);
  const listHeadNodes = () => [{ namespace: rig.bridge, address: BRIDGE_ADDRESS }, getRigHost(HEAD2)];

  beforeAll(async () => {
    rig = makeRig(7);
    running.push(startGmond(getRigHost(GMOND).namespace, writeGmondConfig(folder, "rig")));
    running.push(startGmetad(rig.bridge, folder, { grid: "G", sources: { rig: `${getRigHost(GMOND).address}:8649` } }));
    for (const [i, { namespace, address }] of listHeadNodes().entries()) {
      const own = join(folder, `head${i + 1}`);
      mkdirSync(own);
      writeConfig(own, createConfig(address));
      const args = ["collector", "-c", join(own, "grate.yaml"), "--state", join(own, "state")];
      running.push(startGrate(args, { namespace }));
      await eventually("the collector", () => sendRequestIn(namespace, "127.0.0.1", 8662, "grate:2/status"));
    }
    const send = [CHANNEL, ...listHeadNodes().map(({ address }) => address)].join(" ");
    sensors = listNodes().map((node, i) =>
      startSensor(node, `node${i + 1}`, ["--send", send, "--interface", "eth0", "--every", "1s"]),
    );
    running.push(...sensors);
  });
  afterAll(async () => {
    for (const process of running.reverse()) await process.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("both collectors, the gmond and gmetad see all five nodes", async () => {
    const addresses = listNodes().map(({ address }) => address);
    const readers = [
      ...listHeadNodes().map(
        ({ namespace }) =>
          () =>
            sendRequestIn(namespace, "127.0.0.1", 8661),
      ),
      () => sendRequestIn(rig.bridge, getRigHost(GMOND).address, 8649),
      () => sendRequestIn(rig.bridge, "127.0.0.1", 8651),
    ];
    for (const read of readers) {
      await eventually("five nodes", async () =>
        expect([...parseGangliaHosts(await read()).keys()]).toEqual(expect.arrayContaining(addresses)),
      );
    }
  });

  describe("after a sensor has been killed and another node has lost its network", () => {
    beforeAll(async () => {
      await sensors[1]?.stop("SIGKILL");
      spawnSync("ip", ["-n", getRigHost(2).namespace, "link", "set", "eth0", "down"]);
    });

    test.each([0, 1])("collector %i raises a different alert for each of the two nodes", async (head) => {
      await eventually("both alerts", async () => {
        const { alerts } = JSON.parse(
          await sendRequestIn(listHeadNodes()[head]?.namespace ?? "", "127.0.0.1", 8662, "grate:2/alerts"),
        );
        const alertNames = (alerts as FiringAlert[]).map(({ trigger, labels }) => `${trigger} ${labels.host}`);
        expect(alertNames.sort()).toEqual([
          `host-down ${getRigHost(2).address}`,
          `not-measuring ${getRigHost(1).address}`,
        ]);
      });
    });
  });
});
