/**
 * Measures the cost of parsing 1,000 exporter responses into frames. The responses arrive within 15 s. One case has
 * similar nodes with 1,500 samples each; the other has hosts with 8 uniquely labelled GPUs each. No network is
 * involved.
 */
import { test } from "vitest";
import { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import { Frame } from "../../core/model/hosts/frame.js";
import { type TargetSeries, TargetValues } from "../../sensors/openmetrics/target-values.js";
import { DcgmResponse } from "./gpu/dcgm-response.js";

const TARGETS = 1_000;
const SAMPLES = 1_500;
const ROUNDS = 4;

function createResponse(round: number): Buffer {
  const lines: string[] = [];
  for (let i = 0; i < SAMPLES / 10; i++) {
    lines.push(`# HELP node_metric${i}_total What it counts.`, `# TYPE node_metric${i}_total counter`);
    for (let cpu = 0; cpu < 10; cpu++) {
      lines.push(`node_metric${i}_total{cpu="${cpu}",mode="idle"} ${(i * 1_000 + round * 7.25 + cpu).toFixed(2)}`);
    }
  }
  // Samples that are discarded still have to be parsed.
  for (let i = 0; i < 150; i++) lines.push(`go_gc_duration_seconds{quantile="${i}"} 1.5e-05`);
  return Buffer.from(`${lines.join("\n")}\n`);
}

const gpus = Array.from({ length: TARGETS }, (_, host) => new DcgmResponse(host));

test.each<[string, (round: number) => (target: number) => Buffer]>([
  [
    "nodes",
    (round) => {
      const bytes = createResponse(round);
      return () => bytes;
    },
  ],
  ["GPUs", (round) => (target) => Buffer.from(gpus[target]?.render(round, () => false) ?? "")],
])(
  "parses the responses of 1,000 targets: %s",
  (name, createResponder) => {
    const index = new ClusterIndex("khab");
    const frame = new Frame(index, "nodes");
    const target = { job: "nodes", port: 9100, isAdditional: false };
    const values = new TargetValues(index, {
      source: "bench",
      metrics: ["*"],
      drop: ["go_*"],
      everyS: 15,
      samplesMax: 10_000,
      target,
    });
    const targets = Array.from({ length: TARGETS }, (): TargetSeries => ({ row: -1, columns: [], releases: 0 }));
    for (let round = 0; round < ROUNDS; round++) {
      const responses = targets.map((_, i) => i).map(createResponder(round));
      const before = process.cpuUsage();
      let cells = 0;
      for (const [i, target] of targets.entries()) {
        const bytes = responses[i] as Buffer;
        const exposition = { bytes, receivedBytes: bytes.length, receivedMs: 1e12, isOpenMetrics: false, ip: "" };
        cells += values.addResponse(frame, index.row(`node${i}`), target, exposition).samples;
        if (frame.count > 50_000) frame.clear();
      }
      const { user, system } = process.cpuUsage(before);
      const spentMs = (user + system) / 1_000;
      process.stdout.write(
        `${name}, round ${round}: ${cells} samples, ${responses[0]?.length} bytes per target, ${spentMs.toFixed(0)} ms of CPU, ` +
          `${((spentMs / 15_000) * 100).toFixed(1)} % of a core at one round every 15 s\n`,
      );
    }
  },
  60_000,
);
