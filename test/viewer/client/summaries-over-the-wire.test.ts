/** Several viewers send requests to a collector at random times. After each answer, they have the collector's summaries. */
import { expect, test } from "vitest";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import { type ChangesDocument, readChanges } from "../../../core/wire/query-port/index.js";
import { Store } from "../../../viewer/client/store.js";
import { makeExtension, SERVER_NOW_MS } from "../../support/extension-server.js";
import { MadeCluster, metaOf } from "../../support/fake-cluster.js";
import { madeSum, madeSummaries } from "../../support/fake-summaries.js";
import { SeededRandom } from "../../support/seeded-random.js";

const NAMES = ["far", "near", `<a href="x">&'\u{1F525}`];
const METRICS = ["load_one", "cpu_num", `"%>`, "disk_free"];

/** What both sides know; the rest of the metadata is missing. */
const plain = (all: Iterable<ReportedSummary>) =>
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

test.each([1, 7, 2_026])("with frames and summaries that come and go (seed %i)", async (seed) => {
  const random = new SeededRandom(seed);
  const { answer, current, clock } = makeExtension();
  const cluster = new MadeCluster("khab");
  current.clusters.push(cluster);
  const stores = [new Store(), new Store(), new Store()];
  const summaryOf = (name: string): ReportedSummary => {
    const metrics = METRICS.filter(() => random.chance(0.8)).map((metric) => madeSum(metric, random.below(3), 2));
    const summary = { hostsUp: random.below(3), hostsDown: random.below(3), metrics };
    return madeSummaries("grid", name, { timeMs: SERVER_NOW_MS + random.below(9), summary });
  };
  for (let step = 0; step < 300; step++) {
    const at = random.below(NAMES.length);
    const name = NAMES[at] as string;
    const held = current.reported.findIndex((one) => one.name === name);
    if (random.chance(0.4)) current.reported.splice(held < 0 ? current.reported.length : held, 1, summaryOf(name));
    else if (held >= 0 && random.chance(0.2)) current.reported.splice(held, 1);
    if (random.chance(0.3)) {
      cluster.frame(current.frameNumber + 1, clock.nowMs());
      cluster.host("node1");
      cluster.set("node1", metaOf("load_one"), step);
      current.taken(cluster);
    }
    const store = random.pick(stores);
    const since = store.since === undefined ? "" : `?since=${store.version}`;
    const document: ChangesDocument = readChanges((await answer(`grate:2/changes${since}`)).text);
    store.apply(document);
    expect(plain(store.summaries.values()), `step ${step}`).toEqual(plain(current.reported));
  }
});
