/**
 * The process that is killed: a collector with a log, a window, the SQLite store and RRD files, which gets frames in quick
 * succession. Prints the number of each accepted frame. Its only argument is JSON, see Orders.
 */
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { type Clock, systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { nodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { storageSchema } from "../../../storage/config.js";
import { openStorage } from "../../../storage/open.js";
import { CLUSTER, frameTimeMs, numberOf, RRD_CONFIG, SERIES, textOf } from "./samples.js";

export interface Orders {
  readonly stateDir: string;
  readonly firstFrame: number;
  /** Number of frames between two requests for a spill. */
  readonly spillEvery: number;
  readonly segmentBytesMax: number;
  /** Pause between two frames; without one, a spill hardly ever finishes. */
  readonly pauseMs: number;
}

const orders = JSON.parse(process.argv[2] ?? "{}") as Orders;
let nowMs = frameTimeMs(orders.firstFrame);
const clock: Clock = { ...systemClock, nowMs: () => nowMs };
const config = storageSchema.parse({ sqlite: {}, rrd: RRD_CONFIG });
const workerUrl = new URL("../../../storage/worker/worker.js", import.meta.url);
const options = { stateDir: orders.stateDir, config, clock, logger: silentLogger, workerUrl };
const storage = await openStorage(options);
const collector = new Collector({
  config: collectorSchema.parse({ window: "3m", sync: "100ms" }),
  instance: "killed",
  clock,
  logger: silentLogger,
  files: nodeLogFiles(join(orders.stateDir, "frames")),
  archive: storage.archive,
  tuning: { samplesPerPart: 4_000, segmentBytesMax: orders.segmentBytesMax },
});
await collector.start();
const index = collector.index(CLUSTER);
if (index === undefined) throw new Error("BUG: the cluster is rejected");
const places = SERIES.map(({ key, isText }) => [
  index.row(key.host),
  index.column(key.metric, isText ? "text" : "number"),
]) as [number, number][];
const frame = new Frame(index, "feeder");
for (let number = orders.firstFrame; ; number++) {
  nowMs = frameTimeMs(number);
  frame.clear();
  frame.timeMs = nowMs;
  for (const [series, [row, column]] of places.entries()) {
    if (SERIES[series]?.isText === true) frame.pushText(row, column, textOf(series, number), nowMs);
    else frame.pushNumber(row, column, numberOf(series, number), nowMs, 2);
  }
  collector.accept(frame);
  // On a pipe, this is a write(2) of its own: whoever reads it knows that accept has returned.
  process.stdout.write(`${number}\n`);
  if (number % orders.spillEvery === 0) collector.requestSpill();
  await setTimeout(orders.pauseMs);
}
