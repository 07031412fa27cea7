/** Response of `GET /events` on the control port: the newest events with all details, including confidential ones. */
import { z } from "zod";

export const eventsResponseSchema = z.object({
  events: z.array(z.object({ sequence: z.number(), details: z.record(z.string(), z.string()) })),
});
