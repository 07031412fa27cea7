/** Compares the registry with the probe directories, the list of all metrics, and gmond's own metrics. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { silentLogger } from "../../core/base/log.js";
import { GangliaXmlReader } from "../../core/wire/ganglia/xml-reader.js";
import { sourcesSchema } from "../../sensors/config.js";
import { createSource, PROBES } from "../../sensors/list.js";
import { createDiskProbe } from "../../sensors/probes/disk/index.js";
import { NODE_ONLY_SPECS } from "../../sensors/probes/node-only-specs.js";
import type { MetricSpec, ProbeFactory, Reading } from "../../sensors/probes/probe.js";
import { PROBE_SPECS } from "../../sensors/probes/specs.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { createInstant, createSwitchableProbe } from "./probes/support.js";
import { RecordingSink } from "./support/recording-sink.js";

const ROOT = join(import.meta.dirname, "../..");
const FOLDER = join(ROOT, "sensors/probes");
const ROOTS = { procfs: "/proc", sysfs: "/sys" };
const SPACE = { bsize: 4_096, blocks: 1_000, bfree: 500, bavail: 400 };
const folders = readdirSync(FOLDER, { withFileTypes: true })
  .filter((entry) => existsSync(join(FOLDER, entry.name, "index.ts")))
  .map((entry) => entry.name);

/**
 * Fixtures needed to produce all of a probe's metrics when the "normal" fixture is not enough. Rates need two fixtures.
 */
const TREES: Readonly<Record<string, readonly string[]>> = {
  cpu: ["first", "second"],
  io: ["first", "second"],
  network: ["first", "second"],
  temperature: ["two-sockets"],
};

/** Matches per-component metrics (one per temperature sensor or partition). */
const PER_COMPONENT_PATTERN = /^(temp|part_used|inodes_used)_/;

/** Collects the specs of a probe's metrics, except for per-component metrics. */
async function collectSpecs(folder: string): Promise<MetricSpec[]> {
  const create = PROBES.find((make) => make(ROOTS, new VirtualClock()).name === folder) as ProbeFactory;
  const onAnyDisk: ProbeFactory = (roots, clock) => createDiskProbe(roots, clock, async () => SPACE);
  const trees = TREES[folder] ?? ["normal"];
  const { probe, use } = createSwitchableProbe(folder === "disk" ? onAnyDisk : create, `${folder}/${trees[0]}`);
  let readings: readonly Reading[] = [];
  for (const [i, tree] of trees.entries()) {
    use(`${folder}/${tree}`);
    readings = await probe.measure(createInstant(1_000 * i));
  }
  return readings.map(({ spec }) => spec).filter(({ name }) => !PER_COMPONENT_PATTERN.test(name));
}

describe("PROBES", () => {
  it("registers every probe directory under the directory's name", () => {
    const names = PROBES.map((create) => create(ROOTS, new VirtualClock()).name);
    expect(names.toSorted()).toEqual(folders.toSorted());
  });

  it.each(folders)("%s measures only metrics that are listed in the reference", async (folder) => {
    const specs = await collectSpecs(folder);
    expect(specs.length).toBeGreaterThan(0);
    expect(PROBE_SPECS).toEqual(expect.arrayContaining(specs));
  });

  it("never uses the same metric name in two probes", async () => {
    const measured = (await Promise.all(folders.map(collectSpecs))).flat();
    const names = [...measured, ...NODE_ONLY_SPECS].map((spec) => spec.name);
    expect(names.length).toBeGreaterThan(35);
    expect(names.toSorted()).toEqual([...new Set(names)].toSorted());
  });

  it("uses the same metric metadata as gmond", async () => {
    const sink = new RecordingSink();
    const document = readFileSync(join(ROOT, "test/fixtures/ganglia-3.7.2/gmond-8649.xml"));
    new GangliaXmlReader({ source: "gmond", sink }).read(document, 1_795_289_045_000);
    const index = sink.index("probe");
    const specs = (await Promise.all(folders.map(collectSpecs))).flat();
    let compared = 0;
    for (let column = 0; column < index.columnCount; column++) {
      const { name } = index.columnFacts(column);
      const spec = specs.find((candidate) => candidate.name === name);
      const meta = index.meta(0, column);
      if (spec === undefined || meta === undefined) continue;
      compared++;
      const extra = Object.fromEntries(meta.extra);
      const { type, units, slope, tmaxS, group, title } = spec;
      expect({ name, type, units, slope, tmaxS, group, title }).toEqual({
        name,
        type: meta.type,
        units: meta.units,
        slope: meta.slope,
        tmaxS: meta.tmaxS,
        group: extra["GROUP"],
        title: extra["TITLE"],
      });
    }
    // Every metric in the document is compared except gexec, which is obsolete.
    expect(compared).toBe(39 - 1);
  });
});

describe("createSource", () => {
  it.each([
    { name: "a", type: "ganglia-xml", address: "127.0.0.1:8649" },
    { name: "b", type: "ganglia-udp", cluster: "khab", listen: "239.2.11.71:8649" },
    { name: "c", type: "sensor", cluster: "servers" },
    { name: "d", type: "openmetrics", cluster: "khab", targets: "node[1-3]:9100" },
  ])("creates $type", async (entry) => {
    const [config] = sourcesSchema.parse([entry]);
    if (config === undefined) throw new Error("the schema lost the source");
    const source = createSource(config, { sink: new RecordingSink(), clock: new VirtualClock(), logger: silentLogger });
    expect(source.health()).toMatchObject({ name: entry.name, type: entry.type, state: "starting", frames: 0 });
    await source.stop();
    expect(source.health().state).toBe("stopped");
  });
});
