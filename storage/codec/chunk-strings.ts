/** Dictionary encoding for the string values of a chunk. */
import { type ByteReader, BytesError, type ByteWriter } from "./bytes.js";

/** Writes each distinct string once, followed by an index for each sample. */
export function writeStrings(writer: ByteWriter, strings: readonly string[]): void {
  const indexByText = new Map<string, number>();
  for (const text of strings) if (!indexByText.has(text)) indexByText.set(text, indexByText.size);
  writer.varint(indexByText.size);
  for (const text of indexByText.keys()) writeString(writer, text);
  for (const text of strings) writer.varint(indexByText.get(text) as number);
}

/**
 * Reads `count` strings that were written by writeStrings.
 * @throws BytesError
 */
export function readStrings(reader: ByteReader, count: number): string[] {
  const distinctCount = reader.varint();
  if (distinctCount > count) throw new BytesError(`more distinct strings (${distinctCount}) than samples (${count})`);
  const distinct: string[] = [];
  for (let i = 0; i < distinctCount; i++) distinct.push(readString(reader));
  const strings: string[] = [];
  for (let i = 0; i < count; i++) {
    const index = reader.varint();
    const text = distinct[index];
    if (text === undefined) throw new BytesError(`string index ${index} is out of range for ${distinctCount} strings`);
    strings.push(text);
  }
  return strings;
}

/**
 * Writes a string with a length prefix. The prefix is twice the length in bytes, plus one if the string is encoded as
 * UTF-16. UTF-16 is used only for strings with an unpaired surrogate, which UTF-8 cannot represent.
 */
function writeString(writer: ByteWriter, text: string): void {
  const utf8 = Buffer.from(text, "utf8");
  const lossless = utf8.toString("utf8") === text;
  const bytes = lossless ? utf8 : Buffer.from(text, "utf16le");
  writer.varint(2 * bytes.length + (lossless ? 0 : 1));
  writer.raw(bytes);
}

function readString(reader: ByteReader): string {
  const header = reader.varint();
  const bytes = reader.raw(Math.floor(header / 2));
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString(header % 2 === 0 ? "utf8" : "utf16le");
}
