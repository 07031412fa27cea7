/** Responses of `GET /idle`, `/explain-job` and `/explain` (for one host) on the control port: hosts that jobs occupy but hardly use. */
import { z } from "zod";
import { IDLE_REASONS, type IdleReason, MEASURES, type Measured } from "../model/jobs/idle.js";
import { nodeSchema } from "./scheduler-response.js";

const wordsSchema = z.record(z.string(), z.union([z.string(), z.number()]));

const measuredSchema = z.object({
  measure: z.enum(Object.keys(MEASURES) as Measured["measure"][]),
  words: wordsSchema,
});

/** An IdleFinding. */
const idleFindingSchema = z.object({
  cluster: z.string(),
  host: z.string(),
  jobs: z.array(z.string()),
  sinceMs: z.number(),
  reason: z.enum(Object.keys(IDLE_REASONS) as IdleReason[]),
  words: wordsSchema,
  evidence: z.array(measuredSchema),
});

const holdingJobSchema = z.object({
  id: z.string(),
  name: z.string(),
  user: z.string(),
  partition: z.string(),
  /** Epoch ms; 0 is unknown. */
  startMs: z.number(),
  hosts: z.number(),
  cores: z.number(),
});

/** A job, reduced to what matters when asking about its hosts. */
export type HoldingJob = z.output<typeof holdingJobSchema>;

export const idleAnswerSchema = z.object({
  idle: z.array(idleFindingSchema),
  /** The jobs that the findings refer to. */
  jobs: z.array(holdingJobSchema).default([]),
  /** false: the trigger that finds such hosts is disabled. */
  isWatched: z.boolean().default(true),
});

export type IdleAnswer = z.output<typeof idleAnswerSchema>;

const hostExplanationSchema = z.object({
  cluster: z.string(),
  host: z.string(),
  /** For how long it has been silent, seconds; 0 while it reports. */
  silentS: z.number(),
  /** It answers the collector, even if it is silent. */
  isRunning: z.boolean().default(false),
  /** While no source answers for its cluster: whether it is still up is not known. */
  unanswered: z
    .object({ answeredMs: z.number(), silentSources: z.array(z.string()) })
    .nullable()
    .default(null),
  /** Estimated time until its fullest disk is full, seconds; null if unknown. */
  diskFullS: z.number().nullable().default(null),
  /** The scheduler's view of the host; null if no scheduler knows it. */
  node: nodeSchema
    .pick({ state: true, reason: true, reasonBy: true, reasonSinceMs: true, cores: true, allocatedCores: true })
    .nullable(),
  jobs: z.array(holdingJobSchema),
  /** Measurements of the last half hour. */
  use: z.array(measuredSchema),
  /** Open notes by users. */
  notes: z.array(z.object({ text: z.string(), by: z.string(), atMs: z.number() })).default([]),
  /** null: no job has allocated it, or it is well used. */
  finding: idleFindingSchema.nullable(),
  alerts: z.array(
    z.object({
      trigger: z.string(),
      severity: z.string(),
      state: z.string(),
      evidence: z.string(),
      sinceMs: z.number(),
    }),
  ),
});

export type HostExplanation = z.output<typeof hostExplanationSchema>;

/** All hosts with this name, one per cluster. */
export const explainAnswerSchema = z.object({ hosts: z.array(hostExplanationSchema) });

export type ExplainAnswer = z.output<typeof explainAnswerSchema>;
