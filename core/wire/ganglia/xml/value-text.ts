/**
 * Converts attribute values to strings by resolving references and then decoding the bytes.
 *
 * In addition to XML's references, gmond has a nonstandard form. It prints bytes of 127 and above as "&#" tens ones
 * ";", where tens is a single byte offset from "0", with the highest bit set if the compiler's char is signed: 195
 * becomes "&#", 0xc3, "5;". XML parsers reject this form, but it is reversible, so the original UTF-8 text is restored.
 *
 * Everything else is left unchanged, including an unescaped "&".
 */
import { CHARACTER_BY_ENTITY } from "../../xml/escape.js";
import { decodeLatin1, fromUtf8 } from "../text.js";

/** Matches gmond's tens-and-ones reference, a named entity, or a decimal or hexadecimal reference. */
const REFERENCE = /&(?:#([<-I\xbc-\xc9])(\d)|(amp|lt|gt|quot|apos)|#(\d{1,7})|#[xX]([\da-fA-F]{1,6}));/g;
const CODE_POINT_MAX = 0x10_ffff;

/** Decodes the attribute value in bytes[start..end), resolving its references. */
export function decodeValue(bytes: Uint8Array, start: number, end: number): string {
  const value = decodeLatin1(bytes, start, end);
  if (!value.includes("&")) return fromUtf8(value);
  let text = "";
  // Pending bytes that must be decoded together. They come from literal text or from gmond's nonstandard references.
  let pendingBytes = "";
  let at = 0;
  for (const match of value.matchAll(REFERENCE)) {
    const [reference, tens, ones, name = "", decimal, hex = ""] = match;
    pendingBytes += value.slice(at, match.index);
    at = match.index + reference.length;
    if (tens !== undefined) {
      const byte = ((tens.charCodeAt(0) & 0x7f) - 0x30) * 10 + Number(ones);
      pendingBytes += byte >= 127 && byte <= 255 ? String.fromCharCode(byte) : reference;
      continue;
    }
    const code = CHARACTER_BY_ENTITY[name]?.charCodeAt(0) ?? Number(decimal ?? `0x${hex}`);
    if (code < 0x80) pendingBytes += String.fromCharCode(code);
    else if (code > CODE_POINT_MAX) pendingBytes += reference;
    else {
      text += fromUtf8(pendingBytes) + String.fromCodePoint(code);
      pendingBytes = "";
    }
  }
  return text + fromUtf8(pendingBytes + value.slice(at));
}
