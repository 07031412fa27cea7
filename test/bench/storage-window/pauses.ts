/**
 * Measures a collector's main loop during spills. It runs in a separate process, so that the test runner does not
 * affect the results. Before each spill, an idle loop is measured for the same duration to show the pauses caused by
 * the machine. The argument is a Settings object in JSON. Prints one JSON line per spill.
 */
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { createNodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { storageSchema } from "../../../storage/config.js";
import { openStorage } from "../../../storage/open.js";
import { EmulatedHosts, POLL_MS } from "../../support/emulated-hosts.js";
import { type Pauses, watchTurns } from "../loop-turns.js";

export interface Settings {
  /** An empty directory for the state. */
  readonly directory: string;
  readonly hosts: number;
  readonly seed: number;
  readonly rras: readonly string[];
  readonly spills: number;
  readonly framesPerSpill: number;
}

export interface SpillPauses {
  /** Number of cells passed to the collector since the last spill. */
  readonly cells: number;
  readonly samples: number;
  readonly seconds: number;
  readonly spill: Pauses;
  readonly idle: Pauses;
}

/** An arbitrary start time; only the order of frames matters. */
const BEGIN_MS = 1_795_289_045_000;

/** Time between frames. Frames arrive sixty times as often as a real cluster is polled. */
const FRAME_PAUSE_MS = 250;

async function main(settings: Settings): Promise<void> {
  let nowMs = BEGIN_MS;
  const storage = await openStorage({
    stateDir: settings.directory,
    config: storageSchema.parse({ sqlite: {}, rrd: { rras: settings.rras } }),
    logger: silentLogger,
    clock: systemClock,
    workerUrl: new URL("../../../storage/worker/worker.js", import.meta.url),
  });
  const collector = new Collector({
    config: collectorSchema.parse({ "spill-every": "1h" }),
    instance: "bench",
    clock: { ...systemClock, nowMs: () => nowMs },
    logger: silentLogger,
    files: createNodeLogFiles(join(settings.directory, "frames")),
    archive: storage.archive,
  });
  await collector.start();
  const hosts = new EmulatedHosts({ hosts: settings.hosts, seed: settings.seed });
  const directory = collector.index("c") as ClusterIndex;
  hosts.registerHostsAndMetrics(directory);
  const frame = new Frame(directory, "bench");
  const getCounter = (name: string) => collector.health().counters[name] ?? 0;
  let seconds = 2;
  for (let spill = 1; spill <= settings.spills; spill++) {
    for (let i = 0; i < settings.framesPerSpill; i++, nowMs += POLL_MS) {
      hosts.fill(frame, nowMs);
      collector.accept(frame);
      await setTimeout(FRAME_PAUSE_MS);
    }
    await setTimeout(500);
    const idleEndMs = performance.now() + 1_000 * seconds;
    const idle = await watchTurns(() => performance.now() >= idleEndMs);
    const [begin, beginSamples] = [performance.now(), getCounter("spilledSamples")];
    collector.requestSpill();
    const pauses = await watchTurns(() => getCounter("spills") >= spill);
    seconds = (performance.now() - begin) / 1_000;
    const result: SpillPauses = {
      cells: settings.framesPerSpill * hosts.cells,
      samples: getCounter("spilledSamples") - beginSamples,
      seconds,
      spill: pauses,
      idle,
    };
    process.stdout.write(`${JSON.stringify(result)}\n`);
  }
  await collector.stop();
  await storage.close();
}

await main(JSON.parse(process.argv[2] as string) as Settings);
