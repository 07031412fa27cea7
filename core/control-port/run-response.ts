/** Control port requests and responses for manually run commands: `POST /run/preview`, `POST /run`, `GET /runs`. */
import { z } from "zod";
import { namePatterns, singleLine } from "./fields.js";

const timeMs = z.number();
const host = z.object({ cluster: z.string(), host: z.string() });

/** Response of `GET /commands`: the `by-hand` commands that the user is allowed to run. */
export const manualCommandsSchema = z.object({
  commands: z.array(
    z.object({
      name: z.string(),
      /** The configured arguments, including placeholders. Requires the `output` permission. */
      run: z.array(z.string()).optional(),
      canUndo: z.boolean(),
    }),
  ),
});

export type ManualCommands = z.output<typeof manualCommandsSchema>;

/** Body of `POST /run/preview` and `POST /run`. */
export const runRequestSchema = z.strictObject({
  command: z.string().min(1).max(100),
  hosts: namePatterns(),
  cluster: z.string().min(1).max(512).optional(),
  why: singleLine(500).default(""),
  /** Duration in ms after which the command's effect is automatically undone. */
  forMs: z.number().int().positive().optional(),
  /** Number of hosts that the user has confirmed; required if the preview sets `mustConfirm`. */
  confirmedHosts: z.number().int().positive().optional(),
});

export const JOBS_SHOWN_MAX = 1_000;

export const runPreviewSchema = z.object({
  /** The command's description, as configured. */
  description: z.string().default(""),
  hosts: z.array(host),
  excluded: z.array(host.extend({ reason: z.string() })),
  /** Jobs running on these hosts, at most JOBS_SHOWN_MAX. */
  jobs: z.array(
    z.object({
      id: z.string(),
      name: z.string(),
      user: z.string(),
      /** When the job reaches its time limit; 0 if unknown. */
      untilMs: timeMs,
      hosts: z.array(z.string()),
    }),
  ),
  /** Number of jobs not listed. */
  moreJobs: z.number().default(0),
  /** The resources that the command needs: "3 of 5 hosts are free". */
  capacity: z.array(z.object({ resource: z.string(), free: z.number(), total: z.number() })),
  /**
   * Whether `confirmedHosts` is required. This is the case if ten or more hosts are selected, or if jobs are running on
   * the selected hosts.
   */
  mustConfirm: z.boolean(),
});

export type RunPreview = z.output<typeof runPreviewSchema>;

/**
 * State of a command on one host. "stopped" means that the command was not run on the host, for example because it had
 * failed on three other hosts; the message gives the reason. "undone" means that the host has been restored to its
 * previous state.
 */
export const MANUAL_RUN_STATES = ["waiting", "running", "done", "failed", "stopped", "undone"] as const;
export type ManualRunState = (typeof MANUAL_RUN_STATES)[number];

const manualRunSchema = z.object({
  id: z.string(),
  command: z.string(),
  by: z.string(),
  why: z.string(),
  atMs: timeMs,
  /** When the effect expires; 0 if it never expires. */
  untilMs: timeMs.default(0),
  /** The user who undid the run; empty if it has not been undone. */
  endedBy: z.string().default(""),
  hosts: z.array(
    host.extend({
      state: z.enum(MANUAL_RUN_STATES),
      /** A one-line message, such as the reason for a failure. */
      message: z.string(),
    }),
  ),
});
/** A command that a user has run on some hosts. */
export type ManualRun = z.output<typeof manualRunSchema>;

/** Response of `POST /run` and `POST /run/undo`. */
export const runSchema = manualRunSchema.extend({ canUndo: z.boolean() });
export type RunStatus = z.output<typeof runSchema>;

/** Response of `GET /runs`: the runs, newest first. */
export const runsSchema = z.object({ runs: z.array(runSchema) });

/** Body of `POST /run/undo`. */
export const undoRequestSchema = z.strictObject({ id: z.string().min(1).max(100) });
