/**
 * Runs our listener in isolation, from the socket to the current-state table. Takes a parsed source as a JSON argument,
 * and prints the listener's counters for each line on stdin.
 */
import { ClusterTable } from "../../../collector/state/cluster-table.js";
import { systemClock } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import { createLogger } from "../../../core/base/log.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { FrameSink } from "../../../core/model/hosts/frame.js";
import type { GangliaUdpConfig } from "../../../sensors/config.js";
import { GangliaMulticastListener } from "../../../sensors/ganglia/listener/multicast-listener.js";

const config: GangliaUdpConfig = JSON.parse(process.argv[2] ?? "{}");
const index = new ClusterIndex(config.cluster);
const table = new ClusterTable(index);
let frames = 0;
let cells = 0;
const sink: FrameSink = {
  index: () => index,
  accept: (frame) => {
    cells += table.apply(frame, ++frames);
  },
  acceptSummary: () => {},
};
const listener = new GangliaMulticastListener(config, {
  sink,
  clock: systemClock,
  logger: createLogger("listener", "warn"),
});
try {
  await listener.start();
} catch (error) {
  process.stdout.write(`rejected ${getErrorMessage(error)}\n`);
  process.exit(1);
}
process.stdout.write("ready\n");
process.on("SIGTERM", () => process.exit(0));
process.stdin.on("data", () => {
  const metrics = Array.from({ length: index.columnCount }, (_, i) => index.columnFacts(i).name);
  const hosts = Array.from({ length: index.rowCount }, (_, i) => index.host(i)?.name);
  const report = { ...listener.counters(), cells, metrics, hosts, health: listener.health() };
  process.stdout.write(`report ${JSON.stringify(report)}\n`);
});
