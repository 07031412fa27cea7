/**
 * Tests gmonds that report hosts belonging to other sources, end to end from the XML document to the collector's
 * current state.
 */
import { beforeEach, describe, expect, it } from "vitest";
import { toSourceClaims } from "../../../app/collector/sources/source-claims.js";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { silentLogger } from "../../../core/base/log.js";
import type { TextStore } from "../../../core/base/text-store.js";
import { sourcesSchema } from "../../../sensors/config.js";
import { GangliaXmlPoller } from "../../../sensors/ganglia/xml-poller.js";
import { buildGmondDocument } from "../../sensors/support/ganglia-xml.js";
import { createFakeSummaries } from "../../support/fake-summaries.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const POLL_MS = 15_000;

let clock: VirtualClock;
let text: string;
const store: TextStore = {
  load: () => text,
  save(next) {
    text = next;
  },
};
beforeEach(() => {
  clock = new VirtualClock(1_700_000_000_000);
  text = "";
});

/** The clusters that the gmond at each address reports. Each cluster has one host with a temperature value. */
type GmondReports = Record<string, Record<string, number>>;

interface SourceSpec {
  readonly name: string;
  readonly address?: string;
  readonly clusters?: readonly string[];
  readonly rename?: Record<string, string>;
}

async function run(reports: GmondReports, ...specs: readonly SourceSpec[]) {
  const configs = sourcesSchema.parse(
    specs.map((item) => ({ type: "ganglia-xml", ...item, address: `${item.address ?? item.name}:8649` })),
  );
  const config = collectorSchema.parse({});
  const files = new MemoryLogFiles();
  const collector = new Collector({ config, instance: "i", clock, logger: silentLogger, files, claims: store });
  await collector.start();
  collector.setSources(toSourceClaims(configs));
  const pollers = configs.map((item) => {
    if (item.type !== "ganglia-xml") throw new Error("a test with another source");
    return new GangliaXmlPoller(item, { sink: collector, clock, logger: silentLogger }, async ({ address }) => {
      const localtimeS = Math.floor(clock.nowMs() / 1_000);
      const clusters = Object.entries(reports[address.host] ?? {}).map(([cluster, temperature]) =>
        buildGmondDocument(cluster, localtimeS, [{ name: "node0", metrics: { temperature } }]),
      );
      // All clusters go into one document.
      const bytes = Buffer.from(
        clusters.join("").replaceAll(/<\/GANGLIA_XML>\s*<\?xml[\s\S]*?<GANGLIA_XML[^>]*>/g, ""),
      );
      return { bytes, receivedBytes: bytes.length, receivedMs: clock.nowMs() };
    });
  });
  for (const poller of pollers) await poller.start();
  await clock.advance(POLL_MS);
  return {
    collector,
    polls: (count = 2) => clock.advance(count * POLL_MS),
    message: (name: string) => pollers.map((item) => item.health()).find((health) => health.name === name)?.message,
    getTemperature(cluster: string) {
      const view = collector.view(cluster);
      const column = view?.column(view.index.findColumn("temperature", "number"));
      return column?.kind === "number" ? column.values[view?.index.findRow("node0") ?? -1] : undefined;
    },
    async stop() {
      for (const poller of pollers) await poller.stop();
      await collector.stop();
    },
  };
}

const KHAB = { name: "khab" };
const LAB = { name: "lab" };

describe("a compromised gmond", () => {
  it("cannot modify another source's cluster, and is flagged in the source health while it keeps trying", async () => {
    const reports: GmondReports = { khab: { khab: 41 }, lab: { lab: 20 } };
    const { collector, polls, message, getTemperature } = await run(reports, KHAB, LAB);
    reports["lab"] = { lab: 21, khab: 99 };
    const version = collector.view("khab")?.index.version;
    await polls();
    expect([getTemperature("khab"), getTemperature("lab")]).toEqual([41, 21]);
    expect(collector.view("khab")?.index.version).toBe(version);
    expect(message("lab")).toMatch(/^reports cluster "khab", which belongs to source khab: rejected; .*clusters:/);
    expect(message("khab")).toBe("");
    expect(collector.health().counters["rejectedClusters"]).toBeGreaterThan(0);
    reports["lab"] = { lab: 22 };
    await polls();
    expect(message("lab")).toBe("");
  });

  it("cannot modify another source's cluster with its first document after a restart", async () => {
    const reports: GmondReports = { khab: { khab: 41 }, lab: { lab: 20 } };
    await (await run(reports, KHAB, LAB)).stop();
    reports["lab"] = { khab: 99 };
    const { getTemperature, message } = await run(reports, LAB, KHAB);
    expect(getTemperature("khab")).toBe(41);
    expect(message("lab")).toContain("belongs to source khab");
  });

  it("can report only its configured clusters (after renaming), starting with its first document", async () => {
    const reports: GmondReports = { khab: { khab: 41 }, lab: { unspecified: 20, khab: 99 } };
    const lab = { ...LAB, clusters: ["lab"], rename: { unspecified: "lab" } };
    const { getTemperature, message } = await run(reports, lab, KHAB);
    expect([getTemperature("lab"), getTemperature("khab"), message("lab")]).toEqual([20, 41, ""]);
  });

  it("cannot replace another source's summaries", async () => {
    const { collector } = await run({ khab: { khab: 1 }, lab: { lab: 1 } }, KHAB, LAB);
    for (const source of ["khab", "lab"]) {
      collector.acceptSummary(createFakeSummaries("grid", "Saransk", { source, timeMs: clock.nowMs() }));
    }
    expect(collector.reportedSummaries().map(({ source }) => source)).toEqual(["khab"]);
  });
});

describe("sources that intentionally share a cluster", () => {
  it("accepts multiple gmonds and a gmetad for the same cluster, even when the gmetad later adds a cluster", async () => {
    const reports: GmondReports = {
      khab: { khab: 1 },
      twin: { khab: 2 },
      gmetad: { khab: 3, lab: 3 },
      lab: { lab: 4 },
    };
    const first = await run(reports, KHAB, LAB);
    await first.stop();
    const { polls, message, getTemperature } = await run(reports, KHAB, LAB, { name: "twin" }, { name: "gmetad" });
    reports["gmetad"] = { khab: 5, lab: 5, gained: 5 };
    await polls();
    expect(["khab", "lab", "twin", "gmetad"].map(message)).toEqual(["", "", "", ""]);
    expect(getTemperature("gained")).toBe(5);
  });

  it("a source can be configured to take over another source's cluster", async () => {
    const reports: GmondReports = { khab: { khab: 1 }, lab: { lab: 1 } };
    await (await run(reports, KHAB, LAB)).stop();
    reports["khab"] = {};
    reports["lab"] = { lab: 2, khab: 2 };
    const { getTemperature, message } = await run(reports, KHAB, { ...LAB, clusters: ["lab", "khab"] });
    expect([getTemperature("khab"), message("lab")]).toEqual([2, ""]);
  });
});

it("reports a source that provides none of its configured clusters", async () => {
  const { message } = await run({ lab: { lab: 1 } }, { ...LAB, clusters: ["lba"] });
  expect(message("lab")).toBe("lab:8649 has none of the configured clusters: lba");
});
