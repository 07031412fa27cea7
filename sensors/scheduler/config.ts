/** Configuration of the source that asks a scheduler about nodes and jobs. */

import { z } from "zod";
import { duration, name, shownName } from "../../core/config/fields.js";
import { HOUR_MS } from "../../core/model/util/duration.js";

/** Supported schedulers. file: nodes and jobs that the site writes to a file, see file/. */
export const SCHEDULERS = ["slurm", "pbs", "grid-engine", "file"] as const;
export type SchedulerName = (typeof SCHEDULERS)[number];

const CLUSTERS_MAX = 1_000;
const ABSOLUTE = /^\/[^\0]*$/;

export const schedulerSchema = z
  .strictObject({
    name: name().describe("A unique name, shown in the status, logs and alerts"),
    type: z.literal("scheduler").describe("Reads nodes and jobs from a batch scheduler"),
    scheduler: z
      .enum(SCHEDULERS, `expected ${SCHEDULERS.join(", ")}`)
      .describe("Which scheduler; `pbs` includes Torque, and `file` reads a file that your site writes"),
    clusters: z
      .array(shownName())
      .max(CLUSTERS_MAX)
      .default([])
      .describe("Ganglia clusters that contain its nodes; by default all"),
    every: duration({ minMs: 5_000, maxMs: HOUR_MS }).prefault("30s").describe("How often to query it"),
    commands: z
      .string()
      .regex(ABSOLUTE, "expected an absolute path")
      .optional()
      .describe("Directory of the scheduler's commands, if they are not in a usual place"),
    file: z
      .string()
      .regex(ABSOLUTE, "expected an absolute path")
      .optional()
      .describe("With `scheduler: file`: the path of the file that lists nodes and jobs"),
  })
  .refine((source) => (source.scheduler === "file") === (source.file !== undefined), {
    message: 'expected together with "scheduler: file"',
    path: ["file"],
  });

export type SchedulerConfig = z.output<typeof schedulerSchema>;
