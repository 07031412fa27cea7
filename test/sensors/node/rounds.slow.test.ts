/** Tests the node sensor's send schedule using simulated clocks. */
import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { PROBE_SPECS } from "../../../sensors/probes/specs.js";
import { compile, describeCompiled } from "./compile.js";

interface Packet {
  readonly atS: number;
  readonly kind: string;
  readonly metric: string;
}

function simulatePackets(host: string, every: string, endS: number, ...setClock: number[]): Packet[] {
  const wrap = "-Wl,--wrap=clock_gettime,--wrap=poll";
  const program = compile({ program: "rounds-of-a-day", compiler: "musl-gcc", flags: ["-static", wrap] });
  const output = execFileSync(program, [host, every, String(endS), ...setClock.map(String)], { encoding: "utf8" });
  const lines = output.trim().split("\n");
  return lines.map((line) => {
    const [atS, kind = "", metric = ""] = line.split(" ");
    return { atS: Number(atS), kind, metric };
  });
}

function getSendTimes(packets: readonly Packet[], kind: string, metric: string): number[] {
  return packets.filter((packet) => packet.kind === kind && packet.metric === metric).map(({ atS }) => atS);
}

/** Returns the longest gap between consecutive times, or between the last time and the end. */
function findLongestGapS(timesS: readonly number[], endS: number): number {
  return Math.max(...timesS.map((atS, i) => (timesS[i + 1] ?? endS) - atS));
}

const METRICS = ["load_one", "mem_free", "disk_free", "cpu_num"];

describeCompiled("the node sensor's rounds", () => {
  describe.each([
    ["1s", 1],
    ["20s", 20],
    ["50s", 50],
    ["5m", 300],
  ])("with an interval of %s", (every, everyS) => {
    const endS = 5_000;
    const packets = simulatePackets("node1", every, endS);

    it.each(METRICS)("sends the metadata and value of %s in each of the first three rounds", (metric) => {
      for (const kind of ["describes", "sends"]) {
        const first = getSendTimes(packets, kind, metric).filter((atS) => atS <= 3 * everyS);
        expect(first).toHaveLength(3);
      }
    });

    it.each(METRICS)("always sends %s within its TMAX", (metric) => {
      const tmaxS = PROBE_SPECS.find(({ name }) => name === metric)?.tmaxS ?? 0;
      expect(findLongestGapS(getSendTimes(packets, "sends", metric), endS)).toBeLessThanOrEqual(
        Math.max(tmaxS, everyS + 1),
      );
    });

    it.each(METRICS)("periodically resends the metadata of %s in case gmond has restarted", (metric) => {
      expect(findLongestGapS(getSendTimes(packets, "describes", metric), endS)).toBeLessThanOrEqual(601);
    });

    it("sends heartbeats often enough for Ganglia, which considers a host down after 80 s", () => {
      expect(findLongestGapS(getSendTimes(packets, "sends", "heartbeat"), endS)).toBeLessThanOrEqual(31);
    });
  });

  it.each([
    ["back", -3_600],
    ["forward", 3_600],
    ["back by less than a round", -13],
  ])("when the clock is set %s, at most one round is late", (_direction, byS) => {
    const times = getSendTimes(simulatePackets("node1", "20s", 2_000, 1_000, byS), "sends", "load_one");
    expect(findLongestGapS(times, 2_000)).toBeLessThanOrEqual(40);
    expect(times.length).toBeGreaterThanOrEqual(99);
  });

  it("staggers send times across hosts based on their names", () => {
    const hosts = Array.from({ length: 40 }, (_, i) => `node${i}`);
    const offsets = hosts.map((host) => getSendTimes(simulatePackets(host, "20s", 50), "sends", "load_one").at(1) ?? 0);
    const inEachSecond = Array.from(
      { length: 20 },
      (_, s) => offsets.filter((atS) => Math.floor(atS % 20) === s).length,
    );
    expect(Math.max(...inEachSecond)).toBeLessThan(10);
  });
});
