/** What `GET /processes?cluster=&host=` of the control port answers: who uses a host now. */
import { z } from "zod";

const shownProcessSchema = z.object({
  /** With those of the other texts empty and the pid 0 if the reader may not know whose it is. */
  user: z.string(),
  pid: z.number(),
  name: z.string(),
  state: z.string(),
  /** null: not measured yet. */
  cores: z.number().nullable(),
  memoryMb: z.number(),
});

export type ShownProcess = z.output<typeof shownProcessSchema>;

export const processesAnswerSchema = z.object({
  /** false: nothing on the host can tell, so the lists are empty. */
  isKnown: z.boolean(),
  /** Those that use the most, the largest first. */
  processes: z.array(shownProcessSchema),
  /** People who are logged in, as far as the reader may know. */
  logins: z.array(z.object({ user: z.string(), terminal: z.string(), sinceMs: z.number() })),
});

export type ProcessesAnswer = z.output<typeof processesAnswerSchema>;
