/**
 * The process that is killed: a collector with a log, a window, the SQLite store and RRD files, which receives frames
 * in quick succession. It prints the number of each accepted frame. Its only argument is JSON; see FeederOptions.
 */
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { type Clock, systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { createNodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { storageSchema } from "../../../storage/config.js";
import { openStorage } from "../../../storage/open.js";
import { CLUSTER, computeNumber, computeText, getFrameTimeMs, RRD_CONFIG, SERIES } from "./samples.js";

export interface FeederOptions {
  readonly stateDir: string;
  readonly firstFrame: number;
  /** Number of frames between spill requests. */
  readonly spillEvery: number;
  readonly segmentBytesMax: number;
  /** Pause between frames. Without a pause, spills rarely finish. */
  readonly pauseMs: number;
}

const feederOptions = JSON.parse(process.argv[2] ?? "{}") as FeederOptions;
let nowMs = getFrameTimeMs(feederOptions.firstFrame);
const clock: Clock = { ...systemClock, nowMs: () => nowMs };
const config = storageSchema.parse({ sqlite: {}, rrd: RRD_CONFIG });
const workerUrl = new URL("../../../storage/worker/worker.js", import.meta.url);
const options = { stateDir: feederOptions.stateDir, config, clock, logger: silentLogger, workerUrl };
const storage = await openStorage(options);
const collector = new Collector({
  config: collectorSchema.parse({ window: "3m", sync: "100ms" }),
  instance: "killed",
  clock,
  logger: silentLogger,
  files: createNodeLogFiles(join(feederOptions.stateDir, "frames")),
  archive: storage.archive,
  tuning: { samplesPerPart: 4_000, segmentBytesMax: feederOptions.segmentBytesMax },
});
await collector.start();
const index = collector.index(CLUSTER);
if (index === undefined) throw new Error("BUG: the cluster is rejected");
const positions = SERIES.map(({ key, isText }) => [
  index.row(key.host),
  index.column(key.metric, isText ? "text" : "number"),
]) as [number, number][];
const frame = new Frame(index, "feeder");
for (let number = feederOptions.firstFrame; ; number++) {
  nowMs = getFrameTimeMs(number);
  frame.clear();
  frame.timeMs = nowMs;
  for (const [series, [row, column]] of positions.entries()) {
    if (SERIES[series]?.isText === true) frame.pushText(row, column, computeText(series, number), nowMs);
    else frame.pushNumber(row, column, computeNumber(series, number), nowMs, 2);
  }
  collector.accept(frame);
  // On a pipe, each line is written with its own write(2) call, so a received line proves that `accept` has returned.
  process.stdout.write(`${number}\n`);
  if (number % feederOptions.spillEvery === 0) collector.requestSpill();
  await setTimeout(feederOptions.pauseMs);
}
