import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { silentLogger } from "../../../core/base/log.js";
import { createNodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import { Alerting } from "../../../triggers/alerting.js";
import { triggersSchema } from "../../../triggers/config.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { createRecordLogJournal } from "../../../triggers/state/journal.js";
import { nameHosts } from "../../support/named-hosts.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { EmulatedCluster } from "../emulator/cluster.js";
import { DocumentWriter } from "../emulator/document.js";
import { SEED, TEMPLATE } from "../emulator/start.js";
import { readTemplate } from "../emulator/template.js";
import { POLL_S } from "./peers.js";
import { createTriggersYaml } from "./triggers.js";

/**
 * Measures the time from the last byte of a document to the decision: parsing, updating the table, logging to a real
 * disk, adding to the window, and evaluating all triggers.
 * @returns the duration of each round in ms, in order; the first ones are slower, because code is still being compiled
 */
export async function measureDecisions(folder: string, hosts: number, rounds: number): Promise<number[]> {
  const state = join(folder, "decision");
  mkdirSync(state);
  const clock = new VirtualClock();
  const common = { clock, logger: silentLogger };
  const files = createNodeLogFiles(join(state, "frames"));
  const collector = new Collector({ config: collectorSchema.parse({}), instance: "bench", files, ...common });
  const config = {
    triggers: triggersSchema.parse(parse(createTriggersYaml()).triggers),
    ...policySchema.parse({}),
    receivers: {},
    commands: {},
    resources: {},
  };
  const openJournal = createRecordLogJournal(createNodeLogFiles(join(state, "triggers")));
  const triggers = new Alerting({
    config,
    openJournal,
    namedHosts: nameHosts(() => collector.allViews()),
    views: () => collector.allViews(),
    ...common,
  });
  collector.onFrame((view) => triggers.engine.evaluate([view.index.name]));
  await collector.start();
  await triggers.start();
  const template = readTemplate(TEMPLATE);
  const cluster = new EmulatedCluster(template, {
    name: "emulated",
    hosts,
    seed: SEED,
    intervalS: POLL_S,
    fresh: "all",
  });
  const writer = new DocumentWriter(template, cluster);
  const reader = new GangliaXmlReader({ source: "emulated", sink: collector });
  const tookMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    writer.prepare(round);
    const document = writer.document(Math.floor(clock.nowMs() / 1_000));
    const startMs = performance.now();
    reader.read(document, clock.nowMs());
    tookMs.push(performance.now() - startMs);
    await clock.advance(POLL_S * 1_000);
  }
  await triggers.stop();
  await collector.stop();
  return tookMs;
}
