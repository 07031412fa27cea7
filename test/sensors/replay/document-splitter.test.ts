import { describe, expect, test } from "vitest";
import { DocumentSplitter } from "../../../sensors/replay/documents.js";

const STREAM = Buffer.from("<a>1</GANGLIA_XML>\n<b></GANGLIA_XM></GANGLIA_XML><c>3</GANGLIA_XML>\n\n");
const DOCUMENTS = ["<a>1</GANGLIA_XML>", "\n<b></GANGLIA_XM></GANGLIA_XML>", "<c>3</GANGLIA_XML>"];

function split(...chunks: Buffer[]) {
  const splitter = new DocumentSplitter(1_000);
  const documents = chunks.flatMap((chunk) => [...splitter.push(chunk)].map(String));
  return { documents, isCut: splitter.isTruncated };
}

test("splits a stream that arrives in one chunk", () => {
  expect(split(STREAM)).toEqual({ documents: DOCUMENTS, isCut: false });
});

test("splits a stream that arrives in two chunks, wherever the boundary falls", () => {
  for (let at = 0; at <= STREAM.length; at++) {
    expect(split(STREAM.subarray(0, at), STREAM.subarray(at)), `cut at ${at}`).toEqual({
      documents: DOCUMENTS,
      isCut: false,
    });
  }
});

test("splits a stream that arrives byte by byte", () => {
  expect(split(...Array.from(STREAM, (byte) => Buffer.of(byte)))).toEqual({ documents: DOCUMENTS, isCut: false });
});

test("returns the complete documents and detects the incomplete one, wherever the stream is truncated", () => {
  const ends = DOCUMENTS.map((_, i) => DOCUMENTS.slice(0, i + 1).join("").length);
  for (let length = 0; length <= STREAM.length; length++) {
    const { documents, isCut } = split(STREAM.subarray(0, length));
    const whole = ends.filter((end) => end <= length).length;
    expect(documents).toEqual(DOCUMENTS.slice(0, whole));
    const rest = STREAM.subarray(whole === 0 ? 0 : ends[whole - 1], length)
      .toString()
      .trim();
    expect(isCut).toBe(rest !== "");
  }
});

describe("limits", () => {
  test("rejects an endless document", () => {
    const splitter = new DocumentSplitter(100);
    expect(() => {
      for (let i = 0; i < 20; i++) [...splitter.push(Buffer.from("0123456789"))];
    }).toThrow("exceeds 100 bytes");
  });

  test("accepts many small documents", () => {
    const splitter = new DocumentSplitter(40);
    expect([...splitter.push(Buffer.from("<a></GANGLIA_XML>".repeat(50)))]).toHaveLength(50);
  });
});
