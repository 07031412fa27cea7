/** When the node sensor sends, with simulated clocks. */
import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { PROBE_SPECS } from "../../../sensors/probes/specs.js";
import { compile, describeCompiled } from "./compile.js";

interface Packet {
  readonly atS: number;
  readonly kind: string;
  readonly metric: string;
}

function packetsOf(host: string, every: string, endS: number, ...setClock: number[]): Packet[] {
  const wrap = "-Wl,--wrap=clock_gettime,--wrap=poll";
  const program = compile({ program: "rounds-of-a-day", compiler: "musl-gcc", flags: ["-static", wrap] });
  const output = execFileSync(program, [host, every, String(endS), ...setClock.map(String)], { encoding: "utf8" });
  const lines = output.trim().split("\n");
  return lines.map((line) => {
    const [atS, kind = "", metric = ""] = line.split(" ");
    return { atS: Number(atS), kind, metric };
  });
}

function timesOf(packets: readonly Packet[], kind: string, metric: string): number[] {
  return packets.filter((packet) => packet.kind === kind && packet.metric === metric).map(({ atS }) => atS);
}

/** @returns the longest time between two of them, or to the end */
function longestGapS(timesS: readonly number[], endS: number): number {
  return Math.max(...timesS.map((atS, i) => (timesS[i + 1] ?? endS) - atS));
}

const METRICS = ["load_one", "mem_free", "disk_free", "cpu_num"];

describeCompiled("the node sensor's rounds", () => {
  describe.each([
    ["1s", 1],
    ["20s", 20],
    ["50s", 50],
    ["5m", 300],
  ])("every %s", (every, everyS) => {
    const endS = 5_000;
    const packets = packetsOf("node1", every, endS);

    it.each(METRICS)("%s is described and sent in each of the first three rounds", (metric) => {
      for (const kind of ["describes", "sends"]) {
        const first = timesOf(packets, kind, metric).filter((atS) => atS <= 3 * everyS);
        expect(first).toHaveLength(3);
      }
    });

    it.each(METRICS)("%s never comes later than its TMAX", (metric) => {
      const tmaxS = PROBE_SPECS.find(({ name }) => name === metric)?.tmaxS ?? 0;
      expect(longestGapS(timesOf(packets, "sends", metric), endS)).toBeLessThanOrEqual(Math.max(tmaxS, everyS + 1));
    });

    it.each(METRICS)("%s is described again for a gmond that was restarted", (metric) => {
      expect(longestGapS(timesOf(packets, "describes", metric), endS)).toBeLessThanOrEqual(601);
    });

    it("a heartbeat comes often enough for Ganglia, which counts a host as down after 80 s", () => {
      expect(longestGapS(timesOf(packets, "sends", "heartbeat"), endS)).toBeLessThanOrEqual(31);
    });
  });

  it.each([
    ["back", -3_600],
    ["forward", 3_600],
    ["back by less than a round", -13],
  ])("when the clock is set %s, at most one round is late", (_direction, byS) => {
    const times = timesOf(packetsOf("node1", "20s", 2_000, 1_000, byS), "sends", "load_one");
    expect(longestGapS(times, 2_000)).toBeLessThanOrEqual(40);
    expect(times.length).toBeGreaterThanOrEqual(99);
  });

  it("each host sends at its own moment, which depends on its name", () => {
    const hosts = Array.from({ length: 40 }, (_, i) => `node${i}`);
    const moments = hosts.map((host) => timesOf(packetsOf(host, "20s", 50), "sends", "load_one").at(1) ?? 0);
    const inEachSecond = Array.from(
      { length: 20 },
      (_, s) => moments.filter((atS) => Math.floor(atS % 20) === s).length,
    );
    expect(Math.max(...inEachSecond)).toBeLessThan(10);
  });
});
