/** Configuration of the source that queries a scheduler for nodes and jobs. */

import { z } from "zod";
import { displayName, duration, name } from "../../core/config/fields.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { expectedHosts } from "../expected-hosts.js";

/** Supported schedulers. `file` reads nodes and jobs from a file that the site writes; see file/. */
export const SCHEDULERS = ["slurm", "pbs", "grid-engine", "file"] as const;
export type SchedulerName = (typeof SCHEDULERS)[number];

const CLUSTERS_MAX = 1_000;
const ABSOLUTE_PATH = /^\/[^\0]*$/;

export const schedulerSchema = z
  .strictObject({
    name: name().describe("A unique name, shown in the status, logs and alerts"),
    type: z.literal("scheduler").describe("Reads nodes and jobs from a batch scheduler"),
    scheduler: z
      .enum(SCHEDULERS, `expected ${SCHEDULERS.join(", ")}`)
      .describe("The type of scheduler; `pbs` includes Torque, and `file` reads a file that your site writes"),
    clusters: z
      .array(displayName())
      .max(CLUSTERS_MAX)
      .default([])
      .describe("Ganglia clusters that contain the scheduler's nodes (default: all)"),
    expected: expectedHosts(),
    every: duration({ minMs: 5_000, maxMs: HOUR_MS }).prefault("30s").describe("How often to query the scheduler"),
    commands: z
      .string()
      .regex(ABSOLUTE_PATH, "expected an absolute path")
      .optional()
      .describe("Directory containing the scheduler's commands, if they are not in a standard location"),
    file: z
      .string()
      .regex(ABSOLUTE_PATH, "expected an absolute path")
      .optional()
      .describe("With `scheduler: file`: the path of the file that lists nodes and jobs"),
  })
  .refine((source) => (source.scheduler === "file") === (source.file !== undefined), {
    message: 'must be set if and only if "scheduler: file" is used',
    path: ["file"],
  });

export type SchedulerConfig = z.output<typeof schedulerSchema>;
