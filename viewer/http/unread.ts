import type { FastifyInstance, FastifyReply } from "fastify";
import { SharedBytes } from "../../core/net/shared-bytes.js";
import { whenFinished } from "./finished.js";
import { HttpProblem } from "./problem.js";
import { getSender } from "./senders.js";

/**
 * Maximum total size of unread responses. It allows a hundred compressed responses that each contain all values for
 * 10,000 hosts.
 */
export const UNREAD_BYTES_MAX = 32 * 2 ** 20;
/** Responses up to this size are sent immediately, so they do not count towards the limit. */
const UNCOUNTED_BYTES_MAX = 16 * 1_024;

/**
 * Limits the total size of responses that clients have not read yet, because these stay in memory. Without this limit,
 * 400 connections that each requested all 40,000 hosts four times used 1.3 GB; with it, they use 0.2 GB.
 * @param isCounted whether a response's memory is already limited elsewhere
 */
export function limitUnreadResponses(
  app: FastifyInstance,
  isCounted: (reply: FastifyReply) => boolean,
  bytesMax = UNREAD_BYTES_MAX,
): void {
  const unread = new SharedBytes(bytesMax);
  app.addHook("onSend", async (request, reply, payload) => {
    const bytes = typeof payload === "string" || Buffer.isBuffer(payload) ? payload.length : 0;
    if (bytes <= UNCOUNTED_BYTES_MAX || isCounted(reply)) return;
    const release = unread.take(getSender(request), bytes);
    if (release === undefined) {
      throw new HttpProblem(503, "earlier responses have not been read yet, try again later", { "retry-after": "1" });
    }
    whenFinished(reply, release);
  });
}
