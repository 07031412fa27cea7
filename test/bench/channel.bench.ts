/**
 * Measures the cost of receiving a packet on the channel. 1,000 hosts with 22 metrics each send over loopback, at 5,000
 * and 20,000 packets per second, to each of these receivers in turn:
 *
 * - an empty Node handler, which is the lower bound for any listener in Node,
 * - the real gmond, if it is installed,
 * - our listener, from the socket to the current-state table.
 *
 * CPU time covers all threads of the process; lost packets are those that the kernel dropped because buffers were full.
 * Since machines and conditions differ, compare the results with the lower bound. The budget at 20,000 packets per
 * second is 6.5 us per packet, 80 MiB of memory and no loss.
 *
 * Like real hosts, the emulated hosts send in no particular order, a whole collection group at a time. Each rate is
 * measured for SECONDS (default 10). NODE_FLAGS is passed to Node (`--cpu-prof --cpu-prof-dir=...` writes a profile).
 *
 * Excluding the socket and the kernel, a packet takes 0.30 us, of which the table takes 0.03 us. Packets that differ
 * from a known packet only in their value are recognized by comparing bytes (packets/shapes.ts); fully decoding them
 * took 0.54 us each. The remaining time is spent in Node and the kernel. At 5,000 packets per second, most of the gap
 * to the lower bound is due to cold caches after each pause.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { buildListenerArguments, readListenerReport } from "../support/rig/channel-listener.js";
import { eventually } from "../support/rig/eventually.js";
import { type InteractiveProcess, startInteractiveProcess } from "../support/rig/interactive-process.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import { readProcessUsage } from "../support/rig/usage.js";

const SECONDS = Number(process.env["SECONDS"] ?? 10);
const RIG = join(import.meta.dirname, "../support/rig");
const HOSTS = 1_000;
const RATES = [5_000, 20_000] as const;
const PORT = 18_649;
const BUDGET_US = 6.5;
const BUDGET_MIB = 80;

const SOURCE = { cluster: "bench", listen: `127.0.0.1:${PORT}` };

interface Figures {
  readonly name: string;
  readonly rate: number;
  readonly us: number;
  readonly mebibytes: number;
  readonly lost: number;
}

test("measures the cost per packet", { timeout: 300_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-"));
  const machine = makeEmptyNamespace();
  try {
    const figures: Figures[] = [];
    const node = [...(process.env["NODE_FLAGS"]?.split(" ") ?? [])];
    for (const [name, program, args] of listReceivers(folder, node)) {
      figures.push(...(await measure(name, machine.namespace, program, args)));
    }
    printReport(figures);
    const fast = figures.filter(({ name, rate }) => name === "ours" && rate === RATES[1]);
    expect(fast.map(({ lost }) => lost)).toEqual([0]);
  } finally {
    machine.remove();
    rmSync(folder, { recursive: true, force: true });
  }
});

function listReceivers(folder: string, flags: readonly string[]): [name: string, program: string, args: string[]][] {
  const buildNodeArgs = (script: string, ...args: string[]) => [...flags, join(RIG, script), ...args];
  const gmond = findProgram("gmond");
  return [
    ["floor", process.execPath, buildNodeArgs("channel-floor.mjs", String(PORT))],
    ...(gmond === undefined
      ? []
      : [["gmond", gmond, ["-c", writeGmondConfig(folder), "-f"]] as [string, string, string[]]]),
    ["ours", process.execPath, [...flags, ...buildListenerArguments(SOURCE)]],
  ];
}

/** Writes the configuration of a gmond that only receives, so that all its CPU time is spent on packets. */
function writeGmondConfig(folder: string): string {
  const file = join(folder, "gmond.conf");
  writeFileSync(
    file,
    `globals { daemonize = no setuid = no mute = yes deaf = no host_dmax = 0 }
cluster { name = "bench" }
udp_recv_channel { port = ${PORT} bind = 127.0.0.1 buffer = ${4 * 2 ** 20} }
tcp_accept_channel { port = ${PORT} bind = 127.0.0.1 }
modules { module { name = "core_metrics" } }
`,
  );
  return file;
}

async function measure(name: string, namespace: string, program: string, args: string[]): Promise<Figures[]> {
  const receiver = startInteractiveProcess(program, args, namespace);
  const load = startInteractiveProcess(
    process.execPath,
    [join(RIG, "channel-load.mjs"), String(PORT), String(HOSTS)],
    namespace,
  );
  try {
    await load.line("ready");
    const pid = await eventually("a bound port", () => getBoundPid(receiver));
    // Send the metadata first, as if all gmonds had restarted, and then send values to warm up.
    await load.request("metadata 5000", "done");
    await load.request("values 20000 3", "done");
    const figures: Figures[] = [];
    for (const rate of RATES) {
      const dropsBefore = countDrops(pid);
      const before = readProcessUsage(pid);
      const sent = Number(await load.request(`values ${rate} ${SECONDS}`, "done"));
      const after = readProcessUsage(pid);
      const lost = countDrops(pid) - dropsBefore;
      const us = ((after.cpuMs - before.cpuMs) * 1_000) / (sent - lost);
      figures.push({ name, rate, us, mebibytes: after.rssBytes / 2 ** 20, lost });
    }
    if (name === "ours") {
      expect(await readListenerReport(receiver)).toMatchObject({
        malformed: 0,
        dropped: 0,
        heldForName: 0,
        heldForMetadata: 0,
      });
    }
    return figures;
  } finally {
    await load.stop();
    await receiver.stop();
  }
}

/**
 * Returns the receiver's pid. `ip netns exec` replaces itself with the receiver, so the pid stays the same.
 * @throws if the port is not bound yet
 */
function getBoundPid(receiver: InteractiveProcess): number {
  const { pid } = receiver;
  countDrops(pid);
  return pid;
}

/**
 * Returns the number of datagrams that the kernel has dropped for the port.
 * @throws if no process has bound it
 */
function countDrops(pid: number): number {
  const port = PORT.toString(16).toUpperCase().padStart(4, "0");
  const line = readFileSync(`/proc/${pid}/net/udp`, "utf8")
    .split("\n")
    .find((text) => text.trim().split(/\s+/)[1]?.endsWith(`:${port}`));
  if (line === undefined) throw new Error(`nothing is listening on port ${PORT}`);
  return Number(line.trim().split(/\s+/).at(-1));
}

function printReport(figures: readonly Figures[]): void {
  process.stdout.write("receiver  packets/s    us/packet     vs. floor  MiB  lost\n");
  for (const { name, rate, us, mebibytes, lost } of figures) {
    const floor = figures.find((other) => other.name === "floor" && other.rate === rate)?.us ?? Number.NaN;
    const cells = [name.padEnd(8), String(rate).padStart(10), us.toFixed(2).padStart(12)];
    const rest = [(us / floor).toFixed(2).padStart(13), mebibytes.toFixed(0).padStart(4), String(lost).padStart(6)];
    process.stdout.write(`${[...cells, ...rest].join(" ")}\n`);
  }
  process.stdout.write(`budget at ${RATES[1]} packets/s: ${BUDGET_US} us, ${BUDGET_MIB} MiB, no packet loss\n`);
}
