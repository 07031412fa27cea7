/**
 * Several viewers query a collector at random times. After each response, their summaries must match the collector's.
 */
import { expect, test } from "vitest";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import { type ChangesDocument, readChanges } from "../../../core/wire/query-port/index.js";
import { Store } from "../../../viewer/client/store.js";
import { createMeta, FakeCluster } from "../../support/fake-cluster.js";
import { createFakeSummaries, createMetricSum } from "../../support/fake-summaries.js";
import { createQueryPort, SERVER_NOW_MS } from "../../support/query-port-server.js";
import { SeededRandom } from "../../support/seeded-random.js";

const NAMES = ["far", "near", `<a href="x">&'\u{1F525}`];
const METRICS = ["load_one", "cpu_num", `"%>`, "disk_free"];

/** Keeps only the fields that both the collector and the viewer store. All other metadata is omitted. */
const toPlain = (all: Iterable<ReportedSummary>) =>
  [...all].map(({ kind, name, source, authority, timeMs, tmaxS, summary }) => ({
    kind,
    name,
    source,
    authority,
    timeMs,
    tmaxS,
    up: summary.hostsUp,
    down: summary.hostsDown,
    metrics: Object.fromEntries(summary.metrics.map(({ meta, sum, num }) => [meta.name, [sum, num]])),
  }));

test.each([1, 7, 2_026])("viewers stay in sync while frames and summaries come and go (seed %i)", async (seed) => {
  const random = new SeededRandom(seed);
  const { sendLine: response, current, clock } = createQueryPort();
  const cluster = new FakeCluster("khab");
  current.clusters.push(cluster);
  const stores = [new Store(), new Store(), new Store()];
  const createSummary = (name: string): ReportedSummary => {
    const metrics = METRICS.filter(() => random.chance(0.8)).map((metric) =>
      createMetricSum(metric, random.below(3), 2),
    );
    const summary = { hostsUp: random.below(3), hostsDown: random.below(3), metrics };
    return createFakeSummaries("grid", name, { timeMs: SERVER_NOW_MS + random.below(9), summary });
  };
  for (let step = 0; step < 300; step++) {
    const at = random.below(NAMES.length);
    const name = NAMES[at] as string;
    const held = current.reported.findIndex((entry) => entry.name === name);
    if (random.chance(0.4)) current.reported.splice(held < 0 ? current.reported.length : held, 1, createSummary(name));
    else if (held >= 0 && random.chance(0.2)) current.reported.splice(held, 1);
    if (random.chance(0.3)) {
      cluster.frame(current.frameNumber + 1, clock.nowMs());
      cluster.host("node1");
      cluster.set("node1", createMeta("load_one"), step);
      current.emitFrame(cluster);
    }
    const store = random.pick(stores);
    const since = store.since === undefined ? "" : `?since=${store.version}`;
    const document: ChangesDocument = readChanges((await response(`grate:2/changes${since}`)).text);
    store.apply(document);
    expect(toPlain(store.summaries.values()), `step ${step}`).toEqual(toPlain(current.reported));
  }
});
