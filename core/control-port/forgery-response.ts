/** What any user of a node could start by sending values for other hosts: `GET /forgery`. */
import { z } from "zod";

export const forgeryAnswerSchema = z.object({
  /** Sources that accept packets from any user. */
  sources: z.array(z.string()),
  /** Triggers that run commands. */
  triggers: z.array(z.string()),
});

export type ForgeryAnswer = z.output<typeof forgeryAnswerSchema>;
