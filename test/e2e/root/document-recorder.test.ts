/** Documents of the current state are recorded in hourly files, and can be replayed. */

import { appendFileSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, afterEach, beforeEach, expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { filesOf, readDocuments } from "../../../sensors/replay/documents.js";
import { xmlSchema } from "../../../storage/xml/config.js";
import { DocumentRecorder } from "../../../storage/xml/document-recorder.js";
import { temporaryDirectory } from "../../storage/support/temporary.js";
import { mountTmpfs } from "../../storage/support/tmpfs.js";
import { until } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const START_MS = Date.parse("2026-11-22T01:59:30Z");
const documentOf = (number: number) => `<GANGLIA_XML>${number}</GANGLIA_XML>\n`;

let directory: ReturnType<typeof temporaryDirectory>;
let clock: VirtualClock;
let recorder: DocumentRecorder;
let number: number;
/** Added to the beginning of further documents. */
let lines: string[];
beforeEach(() => {
  directory = temporaryDirectory();
  clock = new VirtualClock(START_MS);
  number = 0;
  lines = [];
});
afterEach(async () => {
  await recorder.stop();
  directory.remove();
});

async function start(config: object = {}, stateDir = directory.path): Promise<void> {
  recorder = new DocumentRecorder({
    config: xmlSchema.parse(config),
    stateDir,
    document: () => [...lines, documentOf(++number).slice(0, 5), documentOf(number).slice(5)],
    clock,
    logger: silentLogger,
  });
  await recorder.start();
}

/** Waits for this many documents, each written or failed. */
async function record(documents: number, everyMs = 15_000): Promise<void> {
  const done = () => {
    const { documentsTotal = 0, documentFailuresTotal = 0 } = recorder.health().counters;
    return documentsTotal + documentFailuresTotal;
  };
  for (let i = 0; i < documents; i++) {
    const before = done();
    await clock.advance(everyMs);
    await until(() => done() > before);
    // Lets the recorder set its timer for the next one.
    await clock.advance(0);
  }
}

const files = () => readdirSync(join(directory.path, "documents")).sort();
const textOf = (name: string) => gunzipSync(readFileSync(join(directory.path, "documents", name))).toString();

test("a document every 15 s, in a file for each hour", async () => {
  await start();
  await record(4);
  expect(files()).toEqual(["2026-11-22T01-59-45Z.xml.gz", "2026-11-22T02-00-00Z.xml.gz"]);
  expect(files().map(textOf)).toEqual([documentOf(1), documentOf(2) + documentOf(3) + documentOf(4)]);
  expect(recorder.health()).toMatchObject({ message: "", counters: { documentsTotal: 4, documentFailuresTotal: 0 } });
});

test("a document truncated by a crash is lost, but ganglia-files replays all others in order", async () => {
  await start();
  await record(2);
  await recorder.stop();
  const [, last = ""] = files();
  const path = join(directory.path, "documents", last);
  appendFileSync(path, readFileSync(path).subarray(0, 15));
  await start();
  await record(2);
  const played: string[] = [];
  const faults: unknown[] = [];
  for (const file of await filesOf([join(directory.path, "documents")])) {
    try {
      for await (const { bytes } of readDocuments(file, 1e6)) played.push(`${Buffer.from(bytes)}`.trim());
    } catch (error) {
      faults.push(error);
    }
  }
  expect(played).toEqual([1, 2, 3, 4].map((each) => documentOf(each).trim()));
  expect(faults).toHaveLength(1);
});

test("files older than `keep` are deleted, but not other files", async () => {
  await start({ keep: "1h", every: "30m" });
  await record(2, 1_800_000);
  writeFileSync(join(directory.path, "documents", "notes.xml.gz"), "mine");
  await record(5, 1_800_000);
  const hours = ["03", "04", "05"].map((hour) => `2026-11-22T${hour}-29-30Z.xml.gz`);
  expect(files()).toEqual([...hours, "notes.xml.gz"]);
});

test("above `size` the oldest files are deleted", async () => {
  await start({ size: "1M", every: "1h" });
  await record(1, HOUR_MS);
  const [first = ""] = files();
  writeFileSync(join(directory.path, "documents", first), Buffer.alloc(2 ** 20));
  await record(2, HOUR_MS);
  expect(files()).not.toContain(first);
  expect(files()).toHaveLength(2);
});

const tmpfs = mountTmpfs(2 ** 20);
afterAll(() => tmpfs?.remove());

test.skipIf(tmpfs === undefined)("on a full disk, only the documents of that time are lost", async () => {
  const path = tmpfs?.path as string;
  clock = new VirtualClock(START_MS + HOUR_MS / 2);
  await start({}, path);
  await record(1);
  const { bavail, bsize } = statfsSync(path);
  writeFileSync(join(path, "filler"), Buffer.alloc(bavail * bsize));
  // Does not fit into the rest of the current page.
  const long = Array.from({ length: 2_000 }, (_, i) => Math.sin(i)).join(" ");
  lines = [long];
  await record(1);
  expect(recorder.health().message).toMatch(/cannot write a document to .*ENOSPC/);
  rmSync(join(path, "filler"));
  lines = [];
  await record(1);
  expect(recorder.health()).toMatchObject({ message: "", counters: { documentsTotal: 2, documentFailuresTotal: 1 } });
  const [name = ""] = readdirSync(join(path, "documents"));
  expect(gunzipSync(readFileSync(join(path, "documents", name))).toString()).toBe(documentOf(1) + documentOf(3));
});
