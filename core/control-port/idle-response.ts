/**
 * Responses of `GET /idle`, `/explain-job` and `/explain` (for one host) on the control port, which describe allocated
 * but underused hosts.
 */
import { z } from "zod";
import { IDLE_REASONS, type IdleMeasurement, type IdleReason, MEASUREMENT_TEMPLATES } from "../model/jobs/idle.js";
import { nodeSchema } from "./scheduler-response.js";

const wordsSchema = z.record(z.string(), z.union([z.string(), z.number()]));

const measurementSchema = z.object({
  measure: z.enum(Object.keys(MEASUREMENT_TEMPLATES) as IdleMeasurement["measure"][]),
  words: wordsSchema,
});

/** The schema of an IdleFinding. */
const idleFindingSchema = z.object({
  cluster: z.string(),
  host: z.string(),
  jobs: z.array(z.string()),
  sinceMs: z.number(),
  reason: z.enum(Object.keys(IDLE_REASONS) as IdleReason[]),
  words: wordsSchema,
  evidence: z.array(measurementSchema),
});

const occupyingJobSchema = z.object({
  id: z.string(),
  name: z.string(),
  user: z.string(),
  partition: z.string(),
  /** The job's start time, epoch ms; 0 if unknown. */
  startMs: z.number(),
  hosts: z.number(),
  cores: z.number(),
});

/** A job, reduced to the fields needed to explain its hosts. */
export type OccupyingJob = z.output<typeof occupyingJobSchema>;

export const idleResponseSchema = z.object({
  idle: z.array(idleFindingSchema),
  /** The jobs that the findings refer to. */
  jobs: z.array(occupyingJobSchema).default([]),
  /** Whether the allocated-but-idle trigger is enabled. */
  isWatched: z.boolean().default(true),
});

export type IdleResponse = z.output<typeof idleResponseSchema>;

const hostExplanationSchema = z.object({
  cluster: z.string(),
  host: z.string(),
  /** How long the host has been silent, in seconds; 0 if it is reporting. */
  silentS: z.number(),
  /** Whether the host responds to the collector's probes, even if it is not reporting metrics. */
  isRunning: z.boolean().default(false),
  /** Set while none of the sources for the host's cluster are responding. The host's current state is then unknown. */
  unanswered: z
    .object({ answeredMs: z.number(), silentSources: z.array(z.string()) })
    .nullable()
    .default(null),
  /** Estimated time until the host's fullest disk fills up, in seconds; null if unknown. */
  diskFullS: z.number().nullable().default(null),
  /** The scheduler's view of the host; null if the host is not known to any scheduler. */
  node: nodeSchema
    .pick({ state: true, reason: true, reasonBy: true, reasonSinceMs: true, cores: true, allocatedCores: true })
    .nullable(),
  jobs: z.array(occupyingJobSchema),
  /** Measurements from the last half hour. */
  use: z.array(measurementSchema),
  /** Open notes written by users. */
  notes: z.array(z.object({ text: z.string(), by: z.string(), atMs: z.number() })).default([]),
  /** Why the host is idle; null if it is not allocated to a job or is well utilised. */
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
export const explainResponseSchema = z.object({ hosts: z.array(hostExplanationSchema) });

export type ExplainResponse = z.output<typeof explainResponseSchema>;
