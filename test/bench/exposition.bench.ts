/**
 * The cost of reading the answers of 1,000 exporters, which arrive within 15 s, from bytes to frames: of similar nodes with
 * 1,500 samples each, and of hosts with 8 GPUs each, whose labels are unique. No network.
 */
import { test } from "vitest";
import { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import { Frame } from "../../core/model/hosts/frame.js";
import { type TargetSeries, TargetValues } from "../../sensors/openmetrics/target-values.js";
import { DcgmAnswer } from "./gpu/dcgm-response.js";

const TARGETS = 1_000;
const SAMPLES = 1_500;
const ROUNDS = 4;

function answerOf(round: number): Buffer {
  const lines: string[] = [];
  for (let i = 0; i < SAMPLES / 10; i++) {
    lines.push(`# HELP node_metric${i}_total What it counts.`, `# TYPE node_metric${i}_total counter`);
    for (let cpu = 0; cpu < 10; cpu++) {
      lines.push(`node_metric${i}_total{cpu="${cpu}",mode="idle"} ${(i * 1_000 + round * 7.25 + cpu).toFixed(2)}`);
    }
  }
  // Discarded samples take time, too.
  for (let i = 0; i < 150; i++) lines.push(`go_gc_duration_seconds{quantile="${i}"} 1.5e-05`);
  return Buffer.from(`${lines.join("\n")}\n`);
}

const gpus = Array.from({ length: TARGETS }, (_, host) => new DcgmAnswer(host));

test.each<[string, (round: number) => (target: number) => Buffer]>([
  [
    "nodes",
    (round) => {
      const bytes = answerOf(round);
      return () => bytes;
    },
  ],
  ["GPUs", (round) => (target) => Buffer.from(gpus[target]?.text(round, () => false) ?? "")],
])(
  "1,000 targets: %s",
  (name, answersOf) => {
    const index = new ClusterIndex("khab");
    const frame = new Frame(index, "nodes");
    const target = { job: "nodes", port: 9100, isFurther: false };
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
      const answers = targets.map((_, i) => i).map(answersOf(round));
      const before = process.cpuUsage();
      let cells = 0;
      for (const [i, target] of targets.entries()) {
        const bytes = answers[i] as Buffer;
        const exposition = { bytes, receivedBytes: bytes.length, receivedMs: 1e12, isOpenMetrics: false, ip: "" };
        cells += values.put(frame, index.row(`node${i}`), target, exposition).samples;
        if (frame.count > 50_000) frame.clear();
      }
      const { user, system } = process.cpuUsage(before);
      const spentMs = (user + system) / 1_000;
      process.stdout.write(
        `${name}, round ${round}: ${cells} samples, ${answers[0]?.length} bytes each target, ${spentMs.toFixed(0)} ms of CPU, ` +
          `${((spentMs / 15_000) * 100).toFixed(1)} % of a core at one round in 15 s\n`,
      );
    }
  },
  60_000,
);
