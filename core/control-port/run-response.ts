/** Requests and responses on the control port for commands run by hand: `POST /run/preview`, `POST /run`, `GET /runs`. */
import { z } from "zod";
import { lineOf, namePatterns } from "./fields.js";

const timeMs = z.number();
const host = z.object({ cluster: z.string(), host: z.string() });

/** `GET /commands`: commands with `by-hand` that the user may run. */
export const handCommandsSchema = z.object({
  commands: z.array(
    z.object({
      name: z.string(),
      /** Arguments with placeholders, as configured; requires the permission `output`. */
      run: z.array(z.string()).optional(),
      canUndo: z.boolean(),
    }),
  ),
});

export type HandCommands = z.output<typeof handCommandsSchema>;

/** Body of `POST /run/preview` and `POST /run`. */
export const runRequestSchema = z.strictObject({
  command: z.string().min(1).max(100),
  hosts: namePatterns(),
  cluster: z.string().min(1).max(512).optional(),
  why: lineOf(500).default(""),
  /** The effect ends by itself after this time. */
  forMs: z.number().int().positive().optional(),
  /** Number of hosts that the user has confirmed; required if the preview has `mustConfirm`. */
  confirmedHosts: z.number().int().positive().optional(),
});

export const JOBS_SHOWN_MAX = 1_000;

export const runPreviewSchema = z.object({
  /** Of the command, as configured. */
  description: z.string().default(""),
  hosts: z.array(host),
  excluded: z.array(host.extend({ reason: z.string() })),
  /** Jobs running on these hosts, at most JOBS_SHOWN_MAX. */
  jobs: z.array(
    z.object({
      id: z.string(),
      name: z.string(),
      user: z.string(),
      /** When its time limit ends; 0: unknown. */
      untilMs: timeMs,
      hosts: z.array(z.string()),
    }),
  ),
  /** Number of jobs not listed. */
  moreJobs: z.number().default(0),
  /** Resources of the command: "3 of 5 hosts are free". */
  capacity: z.array(z.object({ resource: z.string(), free: z.number(), total: z.number() })),
  /** `confirmedHosts` is required: there are ten or more, or jobs run there. */
  mustConfirm: z.boolean(),
});

export type RunPreview = z.output<typeof runPreviewSchema>;

/**
 * State of a command on one host. stopped: it was not run there, for example because it had failed on three others; the
 * message gives the reason. undone: the host is in its previous state again.
 */
export const HAND_STATES = ["waiting", "running", "done", "failed", "stopped", "undone"] as const;
export type HandState = (typeof HAND_STATES)[number];

const handRunSchema = z.object({
  id: z.string(),
  command: z.string(),
  by: z.string(),
  why: z.string(),
  atMs: timeMs,
  /** When the effect ends; 0: not automatically. */
  untilMs: timeMs.default(0),
  /** Who has undone it; empty if nobody has. */
  endedBy: z.string().default(""),
  hosts: z.array(
    host.extend({
      state: z.enum(HAND_STATES),
      /** One line, for example why it failed. */
      message: z.string(),
    }),
  ),
});
/** A command that a user has run on some hosts. */
export type HandRun = z.output<typeof handRunSchema>;

/** `POST /run` and `POST /run/undo`. */
export const runSchema = handRunSchema.extend({ canUndo: z.boolean() });
export type RunStatus = z.output<typeof runSchema>;

/** `GET /runs`, the newest first. */
export const runsSchema = z.object({ runs: z.array(runSchema) });

/** Body of `POST /run/undo`. */
export const undoRequestSchema = z.strictObject({ id: z.string().min(1).max(100) });
