/**
 * Five nodes with grate-sensor that send to a multicast channel with a gmond, and to two collectors. The sensor of one node is killed,
 * another node loses its network.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { hostsOf } from "../support/rig/ganglia-document.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { gmondConfig, startGmond } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig, type Rig } from "../support/rig/namespaces.js";
import type { Running } from "../support/rig/process.js";
import { ask } from "../support/rig/request.js";
import { startSensor } from "../support/rig/sensor.js";

const GMOND = 5;
const HEAD2 = 6;
const CHANNEL = "239.2.11.71";

const config = (address: string) => `
sources: [{ name: nodes, type: ganglia-udp, cluster: rig, listen: "${address}:8649" }]
triggers: [{ name: host-down, for: 3s }, { name: not-measuring, for: 3s }]
`;

interface FiringAlert {
  readonly trigger: string;
  readonly labels: { readonly host?: string };
}

describeWithPeers("a cluster of grate-sensors", ["gmond", "gmetad", "ip", "unshare"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-sensor-cluster-"));
  const running: Running[] = [];
  let rig: Rig;
  let sensors: Running[];
  const place = (number: number) => rig.hosts[number] as Rig["hosts"][number];
  const nodes = () => rig.hosts.slice(0, GMOND);
  const heads = () => [{ namespace: rig.bridge, address: BRIDGE_ADDRESS }, place(HEAD2)];

  beforeAll(async () => {
    rig = makeRig(7);
    running.push(startGmond(place(GMOND).namespace, gmondConfig(folder, "rig")));
    running.push(startGmetad(rig.bridge, folder, { grid: "G", sources: { rig: `${place(GMOND).address}:8649` } }));
    for (const [i, { namespace, address }] of heads().entries()) {
      const own = join(folder, `head${i + 1}`);
      mkdirSync(own);
      writeConfig(own, config(address));
      const args = ["collector", "-c", join(own, "grate.yaml"), "--state", join(own, "state")];
      running.push(startGrate(args, { namespace }));
      await eventually("the collector", () => ask(namespace, "127.0.0.1", 8662, "grate:2/status"));
    }
    const send = [CHANNEL, ...heads().map(({ address }) => address)].join(" ");
    sensors = nodes().map((node, i) =>
      startSensor(node, `node${i + 1}`, ["--send", send, "--interface", "eth0", "--every", "1s"]),
    );
    running.push(...sensors);
  });
  afterAll(async () => {
    for (const process of running.reverse()) await process.end();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("both collectors, the gmond and gmetad have all five", async () => {
    const addresses = nodes().map(({ address }) => address);
    const readers = [
      ...heads().map(
        ({ namespace }) =>
          () =>
            ask(namespace, "127.0.0.1", 8661),
      ),
      () => ask(rig.bridge, place(GMOND).address, 8649),
      () => ask(rig.bridge, "127.0.0.1", 8651),
    ];
    for (const read of readers) {
      await eventually("five nodes", async () =>
        expect([...hostsOf(await read()).keys()]).toEqual(expect.arrayContaining(addresses)),
      );
    }
  });

  describe("after a sensor has been killed and another node has lost its network", () => {
    beforeAll(async () => {
      await sensors[1]?.end("SIGKILL");
      spawnSync("ip", ["-n", place(2).namespace, "link", "set", "eth0", "down"]);
    });

    test.each([0, 1])("collector %i has two different alerts", async (head) => {
      await eventually("both alerts", async () => {
        const { alerts } = JSON.parse(await ask(heads()[head]?.namespace ?? "", "127.0.0.1", 8662, "grate:2/alerts"));
        const found = (alerts as FiringAlert[]).map(({ trigger, labels }) => `${trigger} ${labels.host}`);
        expect(found.sort()).toEqual([`host-down ${place(2).address}`, `not-measuring ${place(1).address}`]);
      });
    });
  });
});
