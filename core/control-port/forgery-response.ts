/**
 * Response of `GET /forgery`: the sources and triggers that any user on a node could exploit by sending forged values
 * for other hosts.
 */
import { z } from "zod";

export const forgeryResponseSchema = z.object({
  /** Sources that accept packets from any user. */
  sources: z.array(z.string()),
  /** Triggers that run commands. */
  triggers: z.array(z.string()),
});

export type ForgeryResponse = z.output<typeof forgeryResponseSchema>;
