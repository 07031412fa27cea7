/** Response of `GET /processes?cluster=&host=` on the control port: who is currently using a host. */
import { z } from "zod";

const processInfoSchema = z.object({
  /**
   * The process owner. If the caller is not allowed to see the owner, this and the other strings are empty, and the PID
   * is 0.
   */
  user: z.string(),
  pid: z.number(),
  name: z.string(),
  state: z.string(),
  /** CPU usage in cores; null if it has not been measured yet. */
  cores: z.number().nullable(),
  memoryMb: z.number(),
});

export type ProcessInfo = z.output<typeof processInfoSchema>;

export const processesResponseSchema = z.object({
  /** False if nothing on the host reports processes, in which case the lists are empty. */
  isKnown: z.boolean(),
  /** The processes with the highest resource usage, in descending order. */
  processes: z.array(processInfoSchema),
  /** The logged-in users that the caller is allowed to see. */
  logins: z.array(z.object({ user: z.string(), terminal: z.string(), sinceMs: z.number() })),
});

export type ProcessesResponse = z.output<typeof processesResponseSchema>;
