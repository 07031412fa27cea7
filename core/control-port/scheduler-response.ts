/** Response of `GET /scheduler` on the control port: nodes as seen by schedulers. Clients validate it with this schema. */
import { z } from "zod";
import { NODE_STATES } from "../model/jobs/scheduler.js";

export const nodeSchema = z.object({
  /** The node's name in the scheduler. */
  name: z.string(),
  /** Cluster and host name in Ganglia. */
  cluster: z.string(),
  host: z.string(),
  state: z.enum(NODE_STATES),
  reason: z.string(),
  reasonBy: z.string().exactOptional(),
  reasonSinceMs: z.number(),
  cores: z.number(),
  allocatedCores: z.number(),
  partitions: z.array(z.string()),
  features: z.array(z.string()),
});

export const schedulerResponseSchema = z.object({
  schedulers: z.array(
    z.object({
      source: z.string(),
      /** When the scheduler last responded, epoch ms. */
      timeMs: z.number(),
      everyMs: z.number(),
      nodes: z.array(nodeSchema),
      /** Names of nodes that are unknown to Ganglia. */
      unmatched: z.array(z.string()),
    }),
  ),
});
