/** Response of `GET /jobs` on the control port. Clients validate it with this schema. */
import { z } from "zod";
import { JOB_STATES, type JobRecord, type RespondingScheduler } from "../model/jobs/scheduler.js";

const jobRecordSchema: z.ZodType<JobRecord> = z.object({
  id: z.string(),
  name: z.string(),
  user: z.string(),
  account: z.string(),
  partition: z.string(),
  state: z.enum(JOB_STATES),
  nodes: z.array(z.string()),
  cores: z.number(),
  gpus: z.number(),
  memoryMb: z.number().exactOptional(),
  submitMs: z.number(),
  startMs: z.number(),
  endMs: z.number(),
  limitMs: z.number(),
  exitCode: z.number().exactOptional(),
  source: z.string(),
  cluster: z.string(),
  hosts: z.array(z.string()),
  usedShares: z.array(z.number().nullable()),
  usedMemoryMb: z.array(z.number().nullable()).exactOptional(),
  isHidden: z.literal(true).exactOptional(),
});

const schedulerSchema: z.ZodType<RespondingScheduler> = z.object({
  source: z.string(),
  kind: z.string().exactOptional(),
  timeMs: z.number(),
  clusters: z.array(z.string()).default([]),
  waiting: z
    .object({ count: z.number(), reasons: z.array(z.object({ reason: z.string(), count: z.number() })) })
    .exactOptional(),
});

export const jobsResponseSchema = z.object({
  /** The matching jobs, in the requested order. */
  jobs: z.array(jobRecordSchema),
  schedulers: z.array(schedulerSchema),
  /** Whether more jobs match than the limit allows. */
  more: z.boolean().default(false),
  /** Number of matching jobs that are running, including those beyond the limit. */
  running: z.number().default(0),
});

export type JobsResponse = z.output<typeof jobsResponseSchema>;
