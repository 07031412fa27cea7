/**
 * Sends text responses, usually JSON, with an ETag and with compression where worthwhile. Caches must revalidate these
 * responses.
 */
import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { FastifyReply, FastifyRequest } from "fastify";

const gzipAsync = promisify(gzip);

/** Minimum response size for compression. There is no benefit for a response that fits in one packet. */
const GZIP_BYTES_MIN = 1_400;
/**
 * Gzip compression level. For our columnar data, level 1 compresses to within 10% of level 6 in a quarter of the time.
 */
const GZIP_LEVEL = 1;

/** Sends a value as JSON, with the caching and compression of `sendText`. */
export function sendJson(request: FastifyRequest, reply: FastifyReply, body: unknown): Promise<FastifyReply> {
  return sendText(request, reply, "application/json", JSON.stringify(body));
}

/** Sends text with an ETag, or 304 without a body if the client already has it. */
export async function sendText(
  request: FastifyRequest,
  reply: FastifyReply,
  type: string,
  text: string,
): Promise<FastifyReply> {
  reply.header("cache-control", "no-cache").header("vary", "accept-encoding");
  if (checkEtag(request, reply, text)) return reply.code(304).send();
  reply.type(`${type}; charset=utf-8`);
  if (text.length < GZIP_BYTES_MIN || !acceptsGzip(request.headers["accept-encoding"])) return reply.send(text);
  const compressed = await gzipAsync(text, { level: GZIP_LEVEL });
  return reply.header("content-encoding", "gzip").send(compressed);
}

/**
 * Sets the response's ETag, and returns whether the client already has that version.
 * @param text everything that the response depends on
 */
export function checkEtag(request: FastifyRequest, reply: FastifyReply, text: string): boolean {
  const etag = `W/"${createHash("sha1").update(text).digest("base64url")}"`;
  reply.header("etag", etag);
  const clientEtags = request.headers["if-none-match"]?.split(",").map((tag) => tag.trim()) ?? [];
  return clientEtags.includes(etag) || clientEtags.includes("*");
}

/** Checks whether an Accept-Encoding header allows gzip. Browsers send "gzip, deflate, br"; "gzip;q=0" excludes it. */
export function acceptsGzip(header: string | string[] | undefined): boolean {
  return String(header ?? "")
    .split(",")
    .some((part) => {
      const [coding, ...parameters] = part.split(";").map((text) => text.trim().toLowerCase());
      return coding === "gzip" && !parameters.some((parameter) => /^q=0(\.0*)?$/.test(parameter));
    });
}

/** Converts values to an array with null for gaps, because JSON has no NaN. */
export function replaceNaNWithNull(values: Float64Array): (number | null)[] {
  return Array.from(values, (value) => (Number.isFinite(value) ? value : null));
}

/**
 * Converts values like replaceNaNWithNull, but also rounds them to five significant digits. That halves the size and is
 * still more precise than a screen can show.
 * @param present 0 where there is no value; absent if there are no gaps
 */
export function roundForDisplay(values: Float64Array, present?: Uint8Array): (number | null)[] {
  const rounded = new Array<number | null>(values.length);
  for (let i = 0; i < values.length; i++)
    rounded[i] = present?.[i] === 0 ? null : roundToFiveDigits(values[i] as number);
  return rounded;
}

/**
 * Rounds to five significant digits. A response may contain a million values, so common cases avoid the slow
 * toPrecision.
 */
function roundToFiveDigits(value: number): number | null {
  const size = Math.abs(value);
  if (size >= 0.01 && size < 1e4) {
    const unit = size < 0.1 ? 1e6 : size < 1 ? 1e5 : size < 10 ? 1e4 : size < 100 ? 1e3 : size < 1e3 ? 100 : 10;
    return Math.round(value * unit) / unit;
  }
  return value === 0 ? 0 : Number.isFinite(value) ? Number(value.toPrecision(5)) : null;
}
