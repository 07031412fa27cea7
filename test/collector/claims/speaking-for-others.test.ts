/** Gmonds that report the hosts of others, from their documents to the collector's current state. */
import { beforeEach, describe, expect, it } from "vitest";
import { claimsOf } from "../../../app/collector/sources/source-claims.js";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { silentLogger } from "../../../core/base/log.js";
import type { TextStore } from "../../../core/base/text-store.js";
import { sourcesSchema } from "../../../sensors/config.js";
import { GangliaXmlPoller } from "../../../sensors/ganglia/xml-poller.js";
import { gmondDocument } from "../../sensors/support/ganglia-xml.js";
import { madeSummaries } from "../../support/fake-summaries.js";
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

/** What the gmond at each address reports: clusters, each with one host and a temperature. */
type Says = Record<string, Record<string, number>>;

interface SourceWords {
  readonly name: string;
  readonly address?: string;
  readonly clusters?: readonly string[];
  readonly rename?: Record<string, string>;
}

async function run(says: Says, ...words: readonly SourceWords[]) {
  const configs = sourcesSchema.parse(
    words.map((each) => ({ type: "ganglia-xml", ...each, address: `${each.address ?? each.name}:8649` })),
  );
  const config = collectorSchema.parse({});
  const files = new MemoryLogFiles();
  const collector = new Collector({ config, instance: "i", clock, logger: silentLogger, files, claims: store });
  await collector.start();
  collector.setSources(claimsOf(configs));
  const pollers = configs.map((each) => {
    if (each.type !== "ganglia-xml") throw new Error("a test with another source");
    return new GangliaXmlPoller(each, { sink: collector, clock, logger: silentLogger }, async ({ address }) => {
      const localtimeS = Math.floor(clock.nowMs() / 1_000);
      const clusters = Object.entries(says[address.host] ?? {}).map(([cluster, temperature]) =>
        gmondDocument(cluster, localtimeS, [{ name: "node0", metrics: { temperature } }]),
      );
      // One document with all clusters.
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
    message: (name: string) => pollers.map((each) => each.health()).find((health) => health.name === name)?.message,
    temperature(cluster: string) {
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
  it("changes nothing in another source's cluster, and its health reports the attempts until they stop", async () => {
    const says: Says = { khab: { khab: 41 }, lab: { lab: 20 } };
    const { collector, polls, message, temperature } = await run(says, KHAB, LAB);
    says["lab"] = { lab: 21, khab: 99 };
    const version = collector.view("khab")?.index.version;
    await polls();
    expect([temperature("khab"), temperature("lab")]).toEqual([41, 21]);
    expect(collector.view("khab")?.index.version).toBe(version);
    expect(message("lab")).toMatch(/^reports cluster "khab", which belongs to source khab: rejected; .*clusters:/);
    expect(message("khab")).toBe("");
    expect(collector.health().counters["rejectedClusters"]).toBeGreaterThan(0);
    says["lab"] = { lab: 22 };
    await polls();
    expect(message("lab")).toBe("");
  });

  it("is rejected from its first document on after a restart", async () => {
    const says: Says = { khab: { khab: 41 }, lab: { lab: 20 } };
    await (await run(says, KHAB, LAB)).stop();
    says["lab"] = { khab: 99 };
    const { temperature, message } = await run(says, LAB, KHAB);
    expect(temperature("khab")).toBe(41);
    expect(message("lab")).toContain("belongs to source khab");
  });

  it("is ignored from its first document on if its clusters are configured, after renaming", async () => {
    const says: Says = { khab: { khab: 41 }, lab: { unspecified: 20, khab: 99 } };
    const lab = { ...LAB, clusters: ["lab"], rename: { unspecified: "lab" } };
    const { temperature, message } = await run(says, lab, KHAB);
    expect([temperature("lab"), temperature("khab"), message("lab")]).toEqual([20, 41, ""]);
  });

  it("does not replace the summaries of another source", async () => {
    const { collector } = await run({ khab: { khab: 1 }, lab: { lab: 1 } }, KHAB, LAB);
    for (const source of ["khab", "lab"]) {
      collector.acceptSummary(madeSummaries("grid", "Saransk", { source, timeMs: clock.nowMs() }));
    }
    expect(collector.reportedSummaries().map(({ source }) => source)).toEqual(["khab"]);
  });
});

describe("sources that feed one cluster on purpose", () => {
  it("continue to do so: two gmonds, and a gmetad with the clusters of both and a later one", async () => {
    const says: Says = { khab: { khab: 1 }, twin: { khab: 2 }, gmetad: { khab: 3, lab: 3 }, lab: { lab: 4 } };
    const first = await run(says, KHAB, LAB);
    await first.stop();
    const { polls, message, temperature } = await run(says, KHAB, LAB, { name: "twin" }, { name: "gmetad" });
    says["gmetad"] = { khab: 5, lab: 5, gained: 5 };
    await polls();
    expect(["khab", "lab", "twin", "gmetad"].map(message)).toEqual(["", "", "", ""]);
    expect(temperature("gained")).toBe(5);
  });

  it("can be configured if one takes over a cluster of another later", async () => {
    const says: Says = { khab: { khab: 1 }, lab: { lab: 1 } };
    await (await run(says, KHAB, LAB)).stop();
    says["khab"] = {};
    says["lab"] = { lab: 2, khab: 2 };
    const { temperature, message } = await run(says, KHAB, { ...LAB, clusters: ["lab", "khab"] });
    expect([temperature("khab"), message("lab")]).toEqual([2, ""]);
  });
});

it("a source that provides none of its clusters reports it", async () => {
  const { message } = await run({ lab: { lab: 1 } }, { ...LAB, clusters: ["lba"] });
  expect(message("lab")).toBe("lab:8649 has none of the configured clusters: lba");
});
