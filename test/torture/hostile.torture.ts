/**
 * npm run torture -- hostile: sends 100,000 hostile inputs to all entry points of a collector and a viewer that run as installed.
 * COUNT=10000 sends fewer, SEED=17 sends the same ones again, and after MINUTES=60 it stops early.
 *
 * Neither process may exit or leak memory, alerts of a well-behaved cluster must be on time meanwhile, and afterwards
 * everything must answer, even to the hostile clients.
 */
import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { mutatePacket } from "../support/mutations.js";
import { PACKET_EXAMPLES } from "../support/packet-examples.js";
import type { Running } from "../support/rig/process.js";
import { usageOf } from "../support/rig/usage.js";
import { SeededRandom } from "../support/seeded-random.js";
import { expectRecovered } from "./hostile/aftermath.js";
import { Attack, type EntryPoint } from "./hostile/attack.js";
import { ask, leave, letGo, type Outcome } from "./hostile/clients.js";
import { RequestMaker } from "./hostile/requests.js";
import { spoilRrdFile } from "./hostile/rrd-files.js";
import { type AlertDelay, type Site, startSite } from "./hostile/site.js";
import { startHostileSources } from "./hostile/sources.js";

const COUNT = Number(process.env["COUNT"] ?? 100_000);
const SEED = Number(process.env["SEED"] ?? randomInt(2 ** 31));
const DEADLINE_MS = Number(process.env["MINUTES"] ?? 60) * 60_000;

/** After these, caches and limits are full, and the window has its final length. A shorter run does not check memory. */
const WARM_INPUTS = 10_000;
const GROWTH_MB_MAX = 50;
const ALERT_DELAY_MS_MAX = 5_000;
const CALM_ALERTS = 15;
/** MemoryMax of the units. */
const MEMORY_MB_MAX = { collector: 1_024, viewer: 512 } as const;
const PROGRESS_MS = 30_000;

const say = (line: string) => process.stdout.write(`${line}\n`);

test(`${COUNT} hostile inputs (SEED=${SEED})`, async () => {
  say(`hostile torture: SEED=${SEED}, COUNT=${COUNT}`);
  // Each sender has its own random numbers, so that the order in which they run does not matter.
  let stream = 0;
  const random = () => new SeededRandom(SEED + 7_919 * stream++);
  const sources = await startHostileSources(random(), random());
  const site = await startSite(sources.lines);
  try {
    const calm = await alerts(site, (taken) => taken.length >= CALM_ALERTS);
    const attack = new Attack(entryPointsOf(site, sources.served, random), COUNT);
    const memory = { collector: new Memory(site.collector), viewer: new Memory(site.viewer) };
    sources.setHostile(true);
    const startMs = systemClock.monotonicMs();
    let toldMs = startMs;
    let [fault, isLate] = ["", false];
    const watching = setInterval(() => {
      const isWarm = attack.sent >= WARM_INPUTS;
      for (const name of ["collector", "viewer"] as const) {
        const { child, stderr } = site[name];
        if (child.exitCode !== null || child.signalCode !== null) {
          fault ||= `the ${name} has ended (${child.exitCode ?? child.signalCode}): ${stderr().slice(-3_000)}`;
        } else if (memory[name].look(isWarm) > MEMORY_MB_MAX[name]) fault ||= `the ${name} takes too much memory`;
      }
      const nowMs = systemClock.monotonicMs();
      isLate = nowMs - startMs > DEADLINE_MS;
      if (nowMs - toldMs < PROGRESS_MS) return;
      toldMs = nowMs;
      say(`${attack.sent} inputs after ${Math.round((nowMs - startMs) / 1_000)} s; ${memoryText(memory)}`);
    }, 1_000);
    const isEnough = () => isLate || fault !== "";
    const [attacked] = await Promise.all([alerts(site, () => isEnough() || attack.isOver), attack.run(isEnough)]);
    clearInterval(watching);
    say(`\n${attack.table()}\n`);
    say(`${attack.sent} inputs in ${Math.round((systemClock.monotonicMs() - startMs) / 1_000)} s, SEED=${SEED}`);
    say(memoryText(memory));
    say(`alerts before: ${delaysText(calm)}\nalerts meanwhile: ${delaysText(attacked)}`);
    expect(fault).toBe("");
    letGo();
    sources.setHostile(false);
    await expectRecovered(site);
    for (const { stderr } of [site.collector, site.viewer]) expect(stderr()).not.toContain("BUG:");
    expect({ fault: attack.outcomes("fault"), silent: attack.outcomes("silent") }).toEqual({ fault: 0, silent: 0 });
    expect(percentile(attacked, 1) - percentile(calm, 0.5)).toBeLessThan(ALERT_DELAY_MS_MAX);
    expect(memory.collector.growthMb).toBeLessThan(GROWTH_MB_MAX);
    expect(memory.viewer.growthMb).toBeLessThan(GROWTH_MB_MAX);
    expect(attack.isOver, "the time is up, see MINUTES").toBe(true);
  } finally {
    letGo();
    sources.stop();
    await site.stop();
  }
});

/** Measures alerts one after the other. */
async function alerts(site: Site, isEnough: (taken: readonly AlertDelay[]) => boolean): Promise<AlertDelay[]> {
  const taken: AlertDelay[] = [];
  while (!isEnough(taken)) {
    taken.push(await site.alert());
    await sleep(300);
  }
  return taken;
}

function percentile(delays: readonly AlertDelay[], part: number, key: keyof AlertDelay = "ownMs"): number {
  const sorted = delays.map((delay) => delay[key]).sort((a, b) => a - b);
  return sorted[Math.ceil(part * sorted.length) - 1] ?? 0;
}

function delaysText(delays: readonly AlertDelay[]): string {
  const seconds = (part: number, key: keyof AlertDelay) => (percentile(delays, part, key) / 1_000).toFixed(1);
  const [own, whole] = (["ownMs", "wholeMs"] as const).map(
    (key) => `median ${seconds(0.5, key)} s, most ${seconds(1, key)} s`,
  );
  return `${delays.length}, notified after ${own}; with the time in which the collector got no core ${whole}`;
}

/**
 * Packets cost microseconds, but many queries cost a second of CPU, so most inputs are packets; otherwise, it would take hours.
 */
function entryPointsOf(
  { ports, token, rrdDirectory }: Site,
  served: { readonly gmonds: number; readonly exporters: number },
  random: () => SeededRandom,
): EntryPoint[] {
  const udp = createSocket("udp4").unref();
  const [ofPackets, ofFiles, ofDump] = [random(), random(), random()];
  const filesMaker = new RequestMaker(ofFiles, ports, token);

  /** One request in ten is damaged, or abandoned by its client. */
  const tcp = (port: number, next: (maker: RequestMaker) => string) => {
    const own = random();
    const maker = new RequestMaker(own, ports, token);
    return async (): Promise<Outcome> => {
      const request = next(maker);
      if (own.chance(0.9)) return ask(port, request);
      return leave(port, own.chance(0.7) ? maker.broken(request) : request, own.chance(0.5));
    };
  };

  return [
    {
      name: "packets, UDP",
      share: 0.87,
      atOnce: 2,
      send: () =>
        new Promise((resolve) => {
          const datagram = mutatePacket(ofPackets, ofPackets.pick(PACKET_EXAMPLES));
          // UDP cannot carry more.
          udp.send(datagram.subarray(0, 65_000), ports.channel, "127.0.0.1", () => resolve("left"));
        }),
    },
    { name: "polled gmonds", share: 0.03, atOnce: 0, served: () => served.gmonds },
    { name: "polled exporters", share: 0.04, atOnce: 0, served: () => served.exporters },
    {
      name: "dump port",
      share: 0.005,
      atOnce: 2,
      send: () => (ofDump.chance(0.5) ? ask(ports.dump, "/\n") : leave(ports.dump, "", ofDump.chance(0.5))),
    },
    { name: "query port", share: 0.015, atOnce: 16, send: tcp(ports.query, (maker) => maker.queryLine()) },
    { name: "control port", share: 0.015, atOnce: 6, send: tcp(ports.control, (maker) => maker.control()) },
    { name: "viewer: pages, API", share: 0.01, atOnce: 6, send: tcp(ports.viewer, (maker) => maker.page()) },
    { name: "viewer: Prometheus", share: 0.006, atOnce: 10, send: tcp(ports.viewer, (maker) => maker.prometheus()) },
    { name: "viewer: pictures", share: 0.002, atOnce: 4, send: tcp(ports.viewer, (maker) => maker.picture()) },
    {
      name: "viewer: event streams",
      share: 0.005,
      atOnce: 2,
      send: () => leave(ports.viewer, filesMaker.stream(), ofFiles.chance(0.5)),
    },
    {
      name: "RRD files",
      share: 0.002,
      atOnce: 1,
      send: async () => {
        const spoilt = spoilRrdFile(ofFiles, rrdDirectory);
        if (spoilt === undefined) return "left";
        const { host, metric } = spoilt;
        return ask(ports.query, `grate:2/history?cluster=calm&host=${host}&metric=${metric}&from=-1d&to=-1h&step=1m\n`);
      },
    },
  ];
}

/** V8 keeps up to twice as much garbage as memory in use, so it is collected at this interval. */
const COLLECT_EVERY_S = 15;
/** A busy process needs a moment for that. */
const COLLECTED_AFTER_S = 3;

/** Measures the memory that a process uses. */
class Memory {
  #seconds = 0;
  #warmMb = 0;
  #laterMb = 0;
  #nowMb = 0;

  constructor(readonly running: Running) {}

  /** Must be called once a second. @returns resident memory, garbage included, MB */
  look(isWarm: boolean): number {
    const residentMb = usageOf(this.running.child.pid ?? -1).rssBytes / 2 ** 20;
    const second = this.#seconds++ % COLLECT_EVERY_S;
    if (second === 0) this.running.child.kill("SIGUSR2");
    if (second !== COLLECTED_AFTER_S) return residentMb;
    this.#nowMb = residentMb;
    if (isWarm) this.#laterMb = Math.max(this.#laterMb, residentMb);
    else this.#warmMb = Math.max(this.#warmMb, residentMb);
    return residentMb;
  }

  /** Difference between the maximum during the warm-up and the maximum afterwards. */
  get growthMb(): number {
    return this.#laterMb - this.#warmMb;
  }

  toString(): string {
    return `${this.#nowMb.toFixed(0)} MB (at most ${this.#warmMb.toFixed(0)} at first, ${this.#laterMb.toFixed(0)} later)`;
  }
}

function memoryText({ collector, viewer }: Readonly<Record<"collector" | "viewer", Memory>>): string {
  return `memory: collector ${collector}, viewer ${viewer}`;
}
