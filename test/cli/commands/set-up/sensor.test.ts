import { describe, expect, test } from "vitest";
import { formatOnce, readOnce } from "../../../../cli/commands/set-up/sensor-output.js";
import type { MetricSpec, Probe, Reading } from "../../../../sensors/probes/probe.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const MACHINE = { hostName: "node1", ip: "10.0.0.1" };
const PLAIN = { json: false, width: 80, color: false };

const spec = (name: string, change: Partial<MetricSpec> = {}): MetricSpec => ({
  name,
  type: "float",
  units: "%",
  slope: "both",
  tmaxS: 60,
  decimals: 1,
  group: "cpu",
  title: "",
  description: "",
  ...change,
});

/** Returns the next list at each call; an error is thrown. */
function probe(name: string, ...answers: readonly (readonly Reading[] | Error)[]): Probe {
  let call = 0;
  return {
    name,
    async measure() {
      const answer = answers[Math.min(call++, answers.length - 1)] ?? [];
      if (answer instanceof Error) throw answer;
      return answer;
    },
  };
}

describe("one reading", () => {
  async function read(...probes: readonly Probe[]) {
    const clock = new VirtualClock();
    const result = readOnce(probes, clock);
    result.catch(() => {});
    await clock.advance(1_000);
    return result;
  }

  test("is the second measurement, which has rates", async () => {
    const result = await read(probe("cpu", [], [{ spec: spec("cpu_idle"), value: 99.5 }]));
    expect(result.readings.map(({ value }) => value)).toEqual([99.5]);
    expect(result.timeMs).toBe(1_700_000_001_000);
  });

  test("lacks only the values of a probe that fails", async () => {
    const result = await read(
      probe("cpu", [{ spec: spec("cpu_idle"), value: 1 }]),
      probe("disk", new Error("/proc/mounts: no such file")),
    );
    expect(result.readings).toHaveLength(1);
    expect(result.faults).toEqual(["disk: /proc/mounts: no such file"]);
  });

  test("fails if nothing could be measured", async () => {
    await expect(read(probe("cpu", new Error("x")), probe("disk", new Error("y")))).rejects.toThrow(
      "nothing could be measured: cpu: x; disk: y",
    );
  });

  const result = {
    readings: [
      { spec: spec("cpu_idle"), value: 99.04 },
      { spec: spec("os_name", { type: "string", units: "", group: "system", decimals: 0 }), value: "Linux\u001b[2J" },
    ],
    faults: [],
    timeMs: 1_700_000_000_000,
  };

  test("as a table", () => {
    expect(formatOnce(result, MACHINE, PLAIN)).toEqual([
      "node1 (10.0.0.1)",
      "GROUP   METRIC           VALUE  UNITS",
      "cpu     cpu_idle          99.0  %",
      "system  os_name   Linux\\x1b[2J",
    ]);
  });

  test("as JSON", () => {
    expect(JSON.parse(formatOnce(result, MACHINE, { ...PLAIN, json: true }).join("\n"))).toEqual({
      host: "node1",
      ip: "10.0.0.1",
      time: "2023-11-14T22:13:20.000Z",
      metrics: [
        { name: "cpu_idle", value: 99, type: "float", units: "%", group: "cpu" },
        { name: "os_name", value: "Linux\u001b[2J", type: "string", units: "", group: "system" },
      ],
    });
  });
});
