/** `difference` over a real collector's history; test/core/difference tests the comparison itself. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { OwnSeries } from "../../../collector/ingest/own-series.js";
import type { Site } from "../../../collector/serve/query-port/parsed-request.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { type DifferenceRequest, differenceAnswer, NOW } from "../../../core/wire/query-port/index.js";
import { madeQuestions, NO_SITE } from "../../support/fake-handlers.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { directoryOf, makeCollector, makeFrame, meta, queriesOf } from "../support.js";

const clock = new VirtualClock();
const collector = makeCollector({ clock, config: { "spill-every": "1d" } });

// For the last 10 of 70 minutes, a server in another cluster is busy, and cn1 is drained.
beforeAll(async () => {
  await collector.start();
  let isLate = false;
  const states = () => [
    { metric: "node_state", labels: { cluster: "c", host: "cn1", state: "drained" }, value: 1, everyS: 60 },
  ];
  const own = new OwnSeries({
    sink: collector,
    views: () => collector.allViews(),
    answerOf: (view) => collector.answerOf(view),
    others: () => (isLate ? states() : []),
    end: () => {},
    clock,
  });
  await own.start();
  const [compute, storage] = [directoryOf(collector), directoryOf(collector, "storage")];
  compute.describeColumn(compute.column("cpu_user", "number"), meta("cpu_user", { units: "%" }));
  storage.describeColumn(storage.column("io_busymax", "number"), meta("io_busymax", { units: "%" }));
  for (let minute = 0; minute < 70; minute++) {
    const timeMs = clock.nowMs();
    isLate = minute >= 60;
    const cpu = (host: string) => [host, "cpu_user", isLate && host === "cn1" ? 0 : 90, timeMs] as const;
    collector.accept(makeFrame(compute, { timeMs, cells: ["cn1", "cn2", "cn3"].map(cpu) }));
    collector.accept(makeFrame(storage, { timeMs, cells: [["nfs1", "io_busymax", isLate ? 98 : 27, timeMs]] }));
    await clock.advance(MINUTE_MS);
  }
  await own.stop();
});

afterAll(() => collector.stop());

async function ask(request: Partial<DifferenceRequest> = {}, more: Partial<Site> = {}) {
  const site = () => ({ ...NO_SITE, views: collector.allViews(), infra: ["nfs*"], ...more });
  const questions = madeQuestions({
    history: collector.series.history,
    queries: queriesOf(collector, clock),
    site,
    clock,
  });
  const question = {
    verb: "difference",
    cluster: "c",
    from: { agoMs: 10 * MINUTE_MS },
    to: NOW,
    comparison: "before",
  } as const;
  const { build } = await questions.answer({ ...question, ...request }, new AbortController().signal, "");
  return differenceAnswer.read([...build()].join(""));
}

test("servers of all clusters are compared, and drained hosts are out of service", async () => {
  expect(await ask()).toMatchObject({
    changes: [
      { of: "server", cluster: "storage", hosts: ["nfs1"], metric: "io_busymax", units: "%", before: 27, during: 98 },
      { of: "service", hosts: ["cn1"], before: 3, during: 2 },
    ],
    unchanged: ["cpu_user"],
  });
});

test("a range that ends in the future ends now", async () => {
  expect((await ask({ to: { atMs: clock.nowMs() + 60 * MINUTE_MS } })).gapMs).toBe(0);
});

test.each<[Partial<DifferenceRequest>, Partial<Site>, string]>([
  [{ from: { agoMs: 1_000 } }, {}, "expected a time range of 1 minute to 31 days"],
  [{ from: { atMs: 0 } }, {}, "expected a time range of 1 minute to 31 days"],
  [{ from: { agoMs: 1_500 * MINUTE_MS }, comparison: "yesterday" }, {}, "the range overlaps"],
  [{}, { samplesMax: 1_000 }, "the query needs more than 1000 samples"],
])("%j with %j is rejected", (request, site, message) => expect(ask(request, site)).rejects.toThrow(message));
