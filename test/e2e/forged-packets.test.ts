/** Tests packets in which an unprivileged user forges another host's load. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { floatPacket } from "../sensors/support/ganglia-packets.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess } from "../support/rig/process.js";

const [VICTIM, ATTACKER] = ["10.77.0.11", "10.77.0.12"];
const [OPEN_PORT, GUARDED_PORT] = [8649, 8650];

const CONFIG = `
sources:
  - { name: open, type: ganglia-udp, cluster: open, listen: "${BRIDGE_ADDRESS}:${OPEN_PORT}", resolve: false }
  - name: guarded
    type: ganglia-udp
    cluster: guarded
    listen: "${BRIDGE_ADDRESS}:${GUARDED_PORT}"
    resolve: false
    require-privileged-port: true
commands: { drain: { run: [/bin/true] } }
triggers: [{ name: overloaded, when: load_one > 900, run: [drain] }]
`;

const SEND_SCRIPT = `use IO::Socket::INET;
IO::Socket::INET->new(Proto => "udp", LocalPort => $ARGV[0], PeerAddr => $ARGV[1])->send(pack "H*", $ARGV[2])`;

describeWithPeers("forged packets", ["ip", "perl", "setpriv"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-forged-"));
  let rig: Rig;
  let collector: RunningProcess | undefined;

  const runCli = async (...args: string[]) =>
    (await runGrate([...args, "--state", join(folder, "state")], { namespace: rig.bridge })).stdout;
  const send = async (from: string, port: number, packet: Buffer, user: readonly string[] = []) => {
    const { namespace } = rig.hosts.find(({ address }) => address === from) as Rig["hosts"][number];
    for (const target of [OPEN_PORT, GUARDED_PORT]) {
      const args = ["-e", SEND_SCRIPT, String(port), `${BRIDGE_ADDRESS}:${target}`, packet.toString("hex")];
      const [program = "", ...rest] = [...user, "perl", ...args];
      expect(await runProcess(program, rest, { namespace })).toMatchObject({ code: 0 });
    }
  };

  beforeAll(async () => {
    rig = makeRig(2);
    const file = writeConfig(folder, CONFIG);
    collector = startGrate(["collector", "-c", file, "--state", join(folder, "state")], { namespace: rig.bridge });
    await eventually("the collector responds", async () => expect(await runCli("status")).toContain("guarded"), 500);
  });
  afterAll(async () => {
    await collector?.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("accepts forged packets by default and ignores them with require-privileged-port", async () => {
    await send(VICTIM, 649, floatPacket("load_one", 1));
    const forged = floatPacket("load_one", 999, { host: `${VICTIM}:${VICTIM}`, spoof: true });
    await send(ATTACKER, 0, forged, ["setpriv", "--reuid", "nobody", "--clear-groups"]);
    await eventually("both clusters", async () => {
      const { hosts } = JSON.parse(await runCli("hosts", "--json"));
      const loads = hosts.map(({ cluster, host, load1 }: Record<string, unknown>) => [cluster, host, load1]);
      expect(loads.sort()).toEqual([
        ["guarded", VICTIM, 1],
        ["open", VICTIM, 999],
      ]);
    });
    await eventually("the status names the sender", async () =>
      expect((await runCli("status")).replace(/\s+/g, " ")).toContain(`most recently from ${ATTACKER}`),
    );
  });

  test("grate doctor warns when forged packets could cause commands to run", async () => {
    expect((await runCli("doctor")).replace(/\s+/g, " ")).toContain(
      "for other hosts to open, causing overloaded to run",
    );
  });
});
