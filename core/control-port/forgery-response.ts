/** Response of `GET /forgery`: what users on the nodes could achieve by forging values or hosts. */
import { z } from "zod";

export const forgeryResponseSchema = z.object({
  /** Ganglia sources whose values any user can forge. */
  sources: z.array(z.string()),
  /** Exporter sources that are scraped without TLS, so that they do not prove who is listening. */
  exporters: z.array(z.string()),
  /** Triggers that run commands. */
  triggers: z.array(z.string()),
  /** The hosts that are not named, in clusters that have an `expected` list or if there are commands or pools. */
  unnamed: z.array(z.object({ cluster: z.string(), count: z.number(), examples: z.array(z.string()) })),
});

export type ForgeryResponse = z.output<typeof forgeryResponseSchema>;
