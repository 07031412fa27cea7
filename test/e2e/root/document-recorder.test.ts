/** Tests that snapshots of the current state are recorded in hourly files and can be replayed. */

import { appendFileSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, afterEach, beforeEach, expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { listFiles, readDocuments } from "../../../sensors/replay/documents.js";
import { xmlSchema } from "../../../storage/xml/config.js";
import { DocumentRecorder } from "../../../storage/xml/document-recorder.js";
import { createTemporaryDirectory } from "../../storage/support/temporary.js";
import { mountTmpfs } from "../../storage/support/tmpfs.js";
import { waitUntil } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const START_MS = Date.parse("2026-11-22T01:59:30Z");
const createDocument = (number: number) => `<GANGLIA_XML>${number}</GANGLIA_XML>\n`;

let directory: ReturnType<typeof createTemporaryDirectory>;
let clock: VirtualClock;
let recorder: DocumentRecorder;
let number: number;
/** Lines that are prepended to subsequent documents. */
let lines: string[];
beforeEach(() => {
  directory = createTemporaryDirectory();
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
    document: () => [...lines, createDocument(++number).slice(0, 5), createDocument(number).slice(5)],
    clock,
    logger: silentLogger,
  });
  await recorder.start();
}

/** Waits until the given number of documents have been written or have failed. */
async function record(documents: number, everyMs = 15_000): Promise<void> {
  const countAttempts = () => {
    const { documentsTotal = 0, documentFailuresTotal = 0 } = recorder.health().counters;
    return documentsTotal + documentFailuresTotal;
  };
  for (let i = 0; i < documents; i++) {
    const before = countAttempts();
    await clock.advance(everyMs);
    await waitUntil(() => countAttempts() > before);
    // Let the recorder set its timer for the next document.
    await clock.advance(0);
  }
}

const listRecordedFiles = () => readdirSync(join(directory.path, "documents")).sort();
const readText = (name: string) => gunzipSync(readFileSync(join(directory.path, "documents", name))).toString();

test("records a document every 15 s and starts a new file every hour", async () => {
  await start();
  await record(4);
  expect(listRecordedFiles()).toEqual(["2026-11-22T01-59-45Z.xml.gz", "2026-11-22T02-00-00Z.xml.gz"]);
  expect(listRecordedFiles().map(readText)).toEqual([
    createDocument(1),
    createDocument(2) + createDocument(3) + createDocument(4),
  ]);
  expect(recorder.health()).toMatchObject({ message: "", counters: { documentsTotal: 4, documentFailuresTotal: 0 } });
});

test("ganglia-files skips a document truncated by a crash and replays the rest in order", async () => {
  await start();
  await record(2);
  await recorder.stop();
  const [, last = ""] = listRecordedFiles();
  const path = join(directory.path, "documents", last);
  appendFileSync(path, readFileSync(path).subarray(0, 15));
  await start();
  await record(2);
  const replayed: string[] = [];
  const errors: unknown[] = [];
  for (const file of await listFiles([join(directory.path, "documents")])) {
    try {
      for await (const { bytes } of readDocuments(file, 1e6)) replayed.push(`${Buffer.from(bytes)}`.trim());
    } catch (error) {
      errors.push(error);
    }
  }
  expect(replayed).toEqual([1, 2, 3, 4].map((each) => createDocument(each).trim()));
  expect(errors).toHaveLength(1);
});

test("deletes only its own files once they are older than `keep`", async () => {
  await start({ keep: "1h", every: "30m" });
  await record(2, 1_800_000);
  writeFileSync(join(directory.path, "documents", "notes.xml.gz"), "mine");
  await record(5, 1_800_000);
  const hours = ["03", "04", "05"].map((hour) => `2026-11-22T${hour}-29-30Z.xml.gz`);
  expect(listRecordedFiles()).toEqual([...hours, "notes.xml.gz"]);
});

test("deletes the oldest files when `size` is exceeded", async () => {
  await start({ size: "1M", every: "1h" });
  await record(1, HOUR_MS);
  const [first = ""] = listRecordedFiles();
  writeFileSync(join(directory.path, "documents", first), Buffer.alloc(2 ** 20));
  await record(2, HOUR_MS);
  expect(listRecordedFiles()).not.toContain(first);
  expect(listRecordedFiles()).toHaveLength(2);
});

const tmpfs = mountTmpfs(2 ** 20);
afterAll(() => tmpfs?.remove());

test.skipIf(tmpfs === undefined)("loses only the documents recorded while the disk is full", async () => {
  const path = tmpfs?.path as string;
  clock = new VirtualClock(START_MS + HOUR_MS / 2);
  await start({}, path);
  await record(1);
  const { bavail, bsize } = statfsSync(path);
  writeFileSync(join(path, "filler"), Buffer.alloc(bavail * bsize));
  // This line is too long for the space left in the file's last disk page.
  const long = Array.from({ length: 2_000 }, (_, i) => Math.sin(i)).join(" ");
  lines = [long];
  await record(1);
  expect(recorder.health().message).toMatch(/cannot write a document to .*ENOSPC/);
  rmSync(join(path, "filler"));
  lines = [];
  await record(1);
  expect(recorder.health()).toMatchObject({ message: "", counters: { documentsTotal: 2, documentFailuresTotal: 1 } });
  const [name = ""] = readdirSync(join(path, "documents"));
  expect(gunzipSync(readFileSync(join(path, "documents", name))).toString()).toBe(
    createDocument(1) + createDocument(3),
  );
});
