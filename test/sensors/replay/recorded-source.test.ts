/** Checks the replay source against the source contract, and tests its handling of corrupt files. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { gangliaFilesSchema } from "../../../sensors/replay/config.js";
import { listFiles, readDocuments } from "../../../sensors/replay/documents.js";
import { RecordedSource } from "../../../sensors/replay/recorded-source.js";
import { describeSource } from "../../contract/source-contract.js";
import { createTemporaryDirectory } from "../../storage/support/temporary.js";
import { waitUntil } from "../../support/loopback.js";
import { RecordingSink } from "../../support/recording-sink.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { buildGmondDocument } from "../support/ganglia-xml.js";

const createConfig = (files: string[]) =>
  gangliaFilesSchema.parse({ name: "again", type: "ganglia-files", files, every: "15s" });

describeSource("ganglia-files", async (sink) => {
  const clock = new VirtualClock();
  async function* documents() {
    for (let value = 1; ; value++) {
      const hosts = [{ name: "node1", metrics: { load_one: value } }];
      yield { path: "a", bytes: Buffer.from(buildGmondDocument("khab", Math.floor(clock.nowMs() / 1_000), hosts)) };
    }
  }
  const source = new RecordedSource(
    createConfig(["a"]),
    { sink, clock, logger: silentLogger },
    { files: async () => ["a"], documents },
  );
  return { source, clock, feed: () => clock.advance(22_500) };
});

const createDocument = (value: number) =>
  buildGmondDocument("khab", 1_700_000_000 + value, [{ name: "n", metrics: { load_one: value } }]);

let index: ReturnType<typeof createTemporaryDirectory>;
beforeEach(() => {
  index = createTemporaryDirectory();
});
afterEach(() => index.remove());

function writeRecording(name: string, content: string | Uint8Array): string {
  const path = join(index.path, name);
  writeFileSync(path, content);
  return path;
}

describe("files", () => {
  test("reads a directory's files ordered by hour and part, ignoring unrelated file names", async () => {
    for (const name of [
      "2026-11-22T01Z-10.xml.gz",
      "2026-11-22T01Z.xml.gz",
      "2026-11-22T01Z-2.xml.gz",
      "2026-11-22T00Z.xml",
      "x.txt",
    ]) {
      writeRecording(name, "");
    }
    const names = (await listFiles([index.path])).map((path) => path.slice(index.path.length + 1));
    expect(names).toEqual([
      "2026-11-22T00Z.xml",
      "2026-11-22T01Z.xml.gz",
      "2026-11-22T01Z-2.xml.gz",
      "2026-11-22T01Z-10.xml.gz",
    ]);
  });

  test("reads compressed, multi-member and uncompressed files", async () => {
    const plain = writeRecording("a.xml", createDocument(1) + createDocument(2));
    const compressed = writeRecording(
      "a.xml.gz",
      Buffer.concat([gzipSync(createDocument(1)), gzipSync(createDocument(2))]),
    );
    for (const path of [plain, compressed]) {
      const found: number[] = [];
      for await (const { bytes } of readDocuments(path, 2 ** 20)) found.push(bytes.length);
      expect(found).toHaveLength(2);
    }
  });

  test("stops reading a file at a document that decompresses to more than the limit", async () => {
    const path = writeRecording("a.xml.gz", gzipSync(Buffer.alloc(10_000_000, "x")));
    await expect(readDocuments(path, 2 ** 20).next()).rejects.toThrow("a document exceeds 1048576 bytes");
  });

  test("handles an empty file", async () => {
    expect(await readDocuments(writeRecording("a.xml", ""), 100).next()).toEqual({ done: true, value: undefined });
  });
});

describe("playback", () => {
  test("reports a corrupt file and continues with the next file", async () => {
    const sink = new RecordingSink();
    const clock = new VirtualClock();
    mkdirSync(join(index.path, "b.xml"));
    const files = [
      writeRecording("1.xml", createDocument(1)),
      writeRecording("2.xml", "no document</GANGLIA_XML>"),
      writeRecording("3.xml.gz", gzipSync(createDocument(3)).subarray(0, 60)),
      writeRecording("4.xml", createDocument(4)),
    ];
    const source = new RecordedSource(createConfig(files), { sink, clock, logger: silentLogger });
    await source.start();
    const expected = [
      { frames: 1, failures: 0, message: "" },
      { frames: 1, failures: 1, message: `Cannot replay a document in ${files[1]}: it has no LOCALTIME` },
      { frames: 1, failures: 2, message: expect.stringContaining(`Cannot read all of ${files[2]}`) },
      { frames: 2, failures: 2, message: "", state: "ok", address: files[3] },
    ];
    for (const health of expected) {
      await waitUntil(() => source.health().frames === health.frames && source.health().failures === health.failures);
      expect(source.health()).toMatchObject(health);
      await clock.advance(15_000);
    }
    await source.stop();
    expect(sink.recorded("khab").hosts["n"]?.cells["load_one"]).toMatchObject({ value: 4, timeMs: 1_700_000_004_000 });
  });

  test("reports a missing path and retries it", async () => {
    const clock = new VirtualClock();
    const path = join(index.path, "later.xml");
    const source = new RecordedSource(createConfig([path]), { sink: new RecordingSink(), clock, logger: silentLogger });
    await source.start();
    await waitUntil(() => source.health().failures === 1);
    expect(source.health()).toMatchObject({ state: "failing", message: expect.stringContaining(path) });
    writeRecording("later.xml", createDocument(1));
    await clock.advance(30_000);
    await waitUntil(() => source.health().frames === 1);
    await source.stop();
  });
});
