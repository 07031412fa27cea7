import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { chooseChunkBytes, gunzipWithLimit } from "../../../sensors/connections/gzip.js";
import { readFixture } from "../../support/ganglia-documents.js";

const MIB = 2 ** 20;

test.each([
  ["of a few hosts", readFixture("gmond-8649.xml"), 1],
  [
    "of 10,000 hosts",
    Buffer.concat(Array.from({ length: 2_000 }, () => readFixture("gmond-8649.xml"))).subarray(0, 120 * MIB),
    8,
  ],
])("decompresses a document %s in few chunks to minimize event-loop turns", async (_, document, chunks) => {
  const compressed = gzipSync(document, { level: 1 });
  expect(Math.ceil(document.length / chooseChunkBytes(compressed.length))).toBeLessThanOrEqual(chunks);
  expect((await gunzipWithLimit(compressed, document.length, "a")).length).toBe(document.length);
});

test("rejects data whose decompressed size exceeds the limit", async () => {
  const bomb = gzipSync(Buffer.alloc(8 * MIB));
  await expect(gunzipWithLimit(bomb, MIB, "a:8649")).rejects.toThrow(
    "the decompressed size exceeds the limit of 1048576 bytes",
  );
});
