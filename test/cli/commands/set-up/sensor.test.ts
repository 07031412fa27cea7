import { describe, expect, test } from "vitest";
import { formatMeasurement, readOnce } from "../../../../cli/commands/set-up/sensor-output.js";
import type { MetricSpec, Probe, Reading } from "../../../../sensors/probes/probe.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const MACHINE = { hostName: "node1", ip: "10.0.0.1" };
const PLAIN = { json: false, width: 80, color: false };

const createSpec = (name: string, overrides: Partial<MetricSpec> = {}): MetricSpec => ({
  name,
  type: "float",
  units: "%",
  slope: "both",
  tmaxS: 60,
  decimals: 1,
  group: "cpu",
  title: "",
  description: "",
  ...overrides,
});

/** Creates a probe that returns the next list of readings on each call, or throws if the next item is an error. */
function createProbe(name: string, ...outcomes: readonly (readonly Reading[] | Error)[]): Probe {
  let call = 0;
  return {
    name,
    async measure() {
      const outcome = outcomes[Math.min(call++, outcomes.length - 1)] ?? [];
      if (outcome instanceof Error) throw outcome;
      return outcome;
    },
  };
}

describe("a single reading", () => {
  async function read(...probes: readonly Probe[]) {
    const clock = new VirtualClock();
    const result = readOnce(probes, clock);
    result.catch(() => {});
    await clock.advance(1_000);
    return result;
  }

  test("measures twice so that rates can be computed", async () => {
    const result = await read(createProbe("cpu", [], [{ spec: createSpec("cpu_idle"), value: 99.5 }]));
    expect(result.readings.map(({ value }) => value)).toEqual([99.5]);
    expect(result.timeMs).toBe(1_700_000_001_000);
  });

  test("omits only the values of a failing probe", async () => {
    const result = await read(
      createProbe("cpu", [{ spec: createSpec("cpu_idle"), value: 1 }]),
      createProbe("disk", new Error("/proc/mounts: no such file")),
    );
    expect(result.readings).toHaveLength(1);
    expect(result.errors).toEqual(["disk: /proc/mounts: no such file"]);
  });

  test("fails if nothing could be measured", async () => {
    await expect(read(createProbe("cpu", new Error("x")), createProbe("disk", new Error("y")))).rejects.toThrow(
      "nothing could be measured: cpu: x; disk: y",
    );
  });

  const result = {
    readings: [
      { spec: createSpec("cpu_idle"), value: 99.04 },
      {
        spec: createSpec("os_name", { type: "string", units: "", group: "system", decimals: 0 }),
        value: "Linux\u001b[2J",
      },
    ],
    errors: [],
    timeMs: 1_700_000_000_000,
  };

  test("prints the reading as a table", () => {
    expect(formatMeasurement(result, MACHINE, PLAIN)).toEqual([
      "node1 (10.0.0.1)",
      "GROUP   METRIC           VALUE  UNITS",
      "cpu     cpu_idle          99.0  %",
      "system  os_name   Linux\\x1b[2J",
    ]);
  });

  test("prints the reading as JSON", () => {
    expect(JSON.parse(formatMeasurement(result, MACHINE, { ...PLAIN, json: true }).join("\n"))).toEqual({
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
