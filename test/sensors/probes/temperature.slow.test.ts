import { describe, expect, it } from "vitest";
import { createTemperatureProbe, nameSensors, parseTemperature } from "../../../sensors/probes/temperature/index.js";
import { createInstant, createSwitchableProbe, describeProbe } from "./support.js";

describeProbe(createTemperatureProbe, (read) => {
  it("reads the chips and thermal zones of a two-socket machine", async () => {
    expect(await read(["temperature/two-sockets"])).toEqual([
      {
        temp_acpitz_1: 27.8,
        temp_coretemp_package_id_0: 71,
        temp_coretemp_core_0: 70.5,
        temp_coretemp_core_8: 69,
        temp_coretemp_2_package_id_1: 55,
        temp_coretemp_2_core_0: 54,
        temp_nct6775_aux: 34,
        temp_nct6775_aux_2: 35,
        temp_nvme_composite: 38.85,
        temp_nvme_2_composite: 41.85,
        temp_x86_pkg_temp: 72,
        cpu_temp: 72,
      },
    ]);
  });

  it.each([
    ["temperature/amd", { temp_k10temp_tctl: 82, temp_k10temp_tdie: 55, cpu_temp: 55 }],
    ["temperature/amd-tctl-only", { temp_k10temp_tctl: 60.125, cpu_temp: 60.125 }],
    ["temperature/arm", { temp_cpu_thermal: 48.312, temp_gpu_thermal: 51, cpu_temp: 48.312 }],
    ["temperature/garbled", {}],
    ["temperature/virtual-machine", {}],
    ["load/normal", {}],
  ])("reads the %s fixture", async (tree, expected) => {
    expect(await read([tree])).toEqual([expected]);
  });

  it("scans for sensors every five minutes", async () => {
    const steps = ["temperature/virtual-machine", ["temperature/arm", 299_999], ["temperature/arm", 300_000]] as const;
    const arm = { temp_cpu_thermal: 48.312, temp_gpu_thermal: 51, cpu_temp: 48.312 };
    expect(await read(steps)).toEqual([{}, {}, arm]);
  });
});

it("returns the same metric spec on every reading", async () => {
  const { probe } = createSwitchableProbe(createTemperatureProbe, "temperature/amd");
  const first = await probe.measure(createInstant(0));
  const second = await probe.measure(createInstant(15_000));
  second.forEach(({ spec }, i) => {
    expect(spec).toBe(first[i]?.spec);
  });
});

describe("parseTemperature", () => {
  it.each([
    ["42000", 42],
    ["-5500", -5.5],
    ["125875", 125.875],
    ["1", 0.001],
  ])("parses %s as %s", (text, expected) => {
    expect(parseTemperature(text)).toBe(expected);
  });

  it.each(["", "0", "warm", "42.5", "127000", "255000", "-55000", "-128000", "99999999999", undefined])(
    "rejects %s",
    (text) => {
      expect(parseTemperature(text)).toBeNaN();
    },
  );
});

describe("nameSensors", () => {
  const createSensor = (chip: string, device: string, label: string) => ({
    chip,
    device,
    label,
    inputPath: "",
    faultPath: undefined,
  });

  it("keeps a sensor's name when another sensor of the same kind is added after it", () => {
    const before = nameSensors([createSensor("nvme", "nvme0", "Composite")]);
    const after = nameSensors([createSensor("nvme", "nvme0", "Composite"), createSensor("nvme", "nvme1", "Composite")]);
    expect(after.map(({ part }) => part)).toEqual(["nvme_composite", "nvme_2_composite"]);
    expect(before[0]?.part).toBe(after[0]?.part);
  });

  it("never assigns the same name twice", () => {
    const parts = nameSensors([
      createSensor("a", "x", "1"),
      createSensor("a", "x", "1"),
      createSensor("A", "x", "1"),
      createSensor("a 1", "x", ""),
      createSensor("a!", "x", "1 2"),
      createSensor("___", "x", "//"),
      createSensor("ä", "x", "ö"),
    ]).map(({ part }) => part);
    expect(new Set(parts).size).toBe(parts.length);
    for (const part of parts) expect(part).toMatch(/^[a-z0-9_]*$/);
  });
});
