/** Tests that a system clock change does not delay the detection of a dead host. */
import { expect, it } from "vitest";
import { OwnSeries } from "../../collector/ingest/own-series.js";
import { createSteadyClock } from "../../core/base/clock.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import { NONE } from "../../core/model/hosts/cluster-index.js";
import { encodeOwnHostName } from "../../core/promql/host-labels.js";
import { Labels } from "../../core/promql/labels.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { getIndex, makeCollector, makeFrame } from "./support.js";

const POLL_MS = 15_000;

/** Changes the clock, lets a host die, and returns the number of polls until it is marked down. */
async function countPollsUntilDown(offsetMs: number): Promise<number> {
  const machine = new VirtualClock();
  const clock = createSteadyClock(machine);
  const collector = makeCollector({ clock });
  await collector.start();
  collector.setSources([{ name: "a", reads: "a" }]);
  const ownSeries = new OwnSeries({
    sink: collector,
    views: () => collector.allViews(),
    getReachability: (view) => collector.getReachability(view),
    others: () => [],
    end: (names) => collector.endOwnSeries(names),
    clock,
  });
  collector.onFrame(() => ownSeries.updateIfDue());
  await ownSeries.start();
  const poll = async (...hosts: readonly string[]) => {
    await machine.advance(POLL_MS);
    const timeMs = clock.nowMs();
    const seen = hosts.map((host) => [host, timeMs] as const);
    collector.accept(makeFrame(getIndex(collector), { timeMs, source: "a", seen }));
    collector.endDocument("a");
  };
  const isDown = (host: string) => {
    const view = collector.allViews().find(({ index }) => index.name === SELF_CLUSTER);
    const column = view?.column(view.index.findColumn("up", "number"));
    const row = view?.index.findRow(encodeOwnHostName(Labels.of({ cluster: "c", host }))) ?? NONE;
    return column?.kind === "number" && column.values[row] === 0;
  };
  for (let i = 0; i < 4; i++) await poll("n1", "n2");
  machine.jumpWall(offsetMs);
  for (let polls = 1; polls < 100; polls++) {
    await poll("n1");
    if (isDown("n1")) throw new Error(`n1 reports, and is down after ${polls} polls`);
    if (isDown("n2")) return polls;
  }
  return Number.POSITIVE_INFINITY;
}

it.each([-20_000, -45_000, -61_000, -200_000, -3_600_000, -86_400_000])(
  "marks a dead host down without extra delay after a clock change of %i ms",
  async (byMs) => {
    expect((await countPollsUntilDown(byMs)) - (await countPollsUntilDown(0))).toBeLessThanOrEqual(1);
  },
);
