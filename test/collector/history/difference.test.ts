/** Tests `difference` over a real collector's history. The comparison itself is tested in test/core/difference. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { OwnSeries } from "../../../collector/ingest/own-series.js";
import type { Site } from "../../../collector/serve/query-port/request-context.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { type DifferenceRequest, differenceResponse, NOW } from "../../../core/wire/query-port/index.js";
import { createFakeHandlers, NO_SITE } from "../../support/fake-handlers.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { createQueries, getIndex, makeCollector, makeFrame, meta } from "../support.js";

const clock = new VirtualClock();
const collector = makeCollector({ clock, config: { "spill-every": "1d" } });

// For the last 10 of 70 minutes, a server in another cluster is busy, and cn1 is drained.
beforeAll(async () => {
  await collector.start();
  let isLate = false;
  const createNodeStates = () => [
    { metric: "node_state", labels: { cluster: "c", host: "cn1", state: "drained" }, value: 1, everyS: 60 },
  ];
  const ownSeries = new OwnSeries({
    sink: collector,
    views: () => collector.allViews(),
    getReachability: (view) => collector.getReachability(view),
    others: () => (isLate ? createNodeStates() : []),
    end: () => {},
    clock,
  });
  await ownSeries.start();
  const [compute, storage] = [getIndex(collector), getIndex(collector, "storage")];
  compute.setDefaultMeta(compute.column("cpu_user", "number"), meta("cpu_user", { units: "%" }));
  storage.setDefaultMeta(storage.column("io_busymax", "number"), meta("io_busymax", { units: "%" }));
  for (let minute = 0; minute < 70; minute++) {
    const timeMs = clock.nowMs();
    isLate = minute >= 60;
    const createCpuCell = (host: string) => [host, "cpu_user", isLate && host === "cn1" ? 0 : 90, timeMs] as const;
    collector.accept(makeFrame(compute, { timeMs, cells: ["cn1", "cn2", "cn3"].map(createCpuCell) }));
    collector.accept(makeFrame(storage, { timeMs, cells: [["nfs1", "io_busymax", isLate ? 98 : 27, timeMs]] }));
    await clock.advance(MINUTE_MS);
  }
  await ownSeries.stop();
});

afterAll(() => collector.stop());

async function requestDifference(request: Partial<DifferenceRequest> = {}, overrides: Partial<Site> = {}) {
  const site = () => ({ ...NO_SITE, views: collector.allViews(), infra: ["nfs*"], ...overrides });
  const handlers = createFakeHandlers({
    history: collector.series.history,
    queries: createQueries(collector, clock),
    site,
    clock,
  });
  const parsedRequest = {
    verb: "difference",
    cluster: "c",
    from: { agoMs: 10 * MINUTE_MS },
    to: NOW,
    comparison: "before",
  } as const;
  const { build } = await handlers.handle({ ...parsedRequest, ...request }, new AbortController().signal, "");
  return differenceResponse.read([...build()].join(""));
}

test("compares servers from all clusters and treats drained hosts as out of service", async () => {
  expect(await requestDifference()).toMatchObject({
    changes: [
      { of: "server", cluster: "storage", hosts: ["nfs1"], metric: "io_busymax", units: "%", before: 27, during: 98 },
      { of: "service", hosts: ["cn1"], before: 3, during: 2 },
    ],
    unchanged: ["cpu_user"],
  });
});

test("clamps the end of a range to the current time", async () => {
  expect((await requestDifference({ to: { atMs: clock.nowMs() + 60 * MINUTE_MS } })).gapMs).toBe(0);
});

test.each<[Partial<DifferenceRequest>, Partial<Site>, string]>([
  [{ from: { agoMs: 1_000 } }, {}, "expected a time range of 1 minute to 31 days"],
  [{ from: { atMs: 0 } }, {}, "expected a time range of 1 minute to 31 days"],
  [{ from: { agoMs: 1_500 * MINUTE_MS }, comparison: "yesterday" }, {}, "the range overlaps"],
  [{}, { samplesMax: 1_000 }, "the query needs more than 1000 samples"],
])("rejects %j with %j", (request, site, message) => expect(requestDifference(request, site)).rejects.toThrow(message));
