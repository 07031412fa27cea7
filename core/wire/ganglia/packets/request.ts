import { PACKET_REQUEST } from "./current.js";

/**
 * Encodes a request for a metric's metadata, which is the only message that Grate may send.
 * @param host the metric's host, "ip:name" if it is spoofed; ASCII, like the metric's name
 * @returns the datagram
 */
export function encodeMetadataRequest(host: string, metric: string, spoof: boolean): Uint8Array {
  const bytes = new Uint8Array(4 + getEncodedSize(host) + getEncodedSize(metric) + 4);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, PACKET_REQUEST);
  const at = writeText(bytes, view, 4, host);
  view.setUint32(writeText(bytes, view, at, metric), spoof ? 1 : 0);
  return bytes;
}

function getEncodedSize(text: string): number {
  return 4 + Math.ceil(text.length / 4) * 4;
}

function writeText(bytes: Uint8Array, view: DataView, at: number, text: string): number {
  view.setUint32(at, text.length);
  for (let i = 0; i < text.length; i++) bytes[at + 4 + i] = text.charCodeAt(i);
  return at + getEncodedSize(text);
}
