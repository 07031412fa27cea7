/** Response of `GET /duty` on the control port: duty rosters. */
import { z } from "zod";

/** A period with the same receivers on duty. */
const turnSchema = z.object({
  receivers: z.array(z.string()),
  fromMs: z.number(),
  untilMs: z.number(),
  /** Nobody is on duty; `receivers` are the ones configured for gaps. */
  isGap: z.boolean(),
});

export type Turn = z.output<typeof turnSchema>;

export const dutyAnswerSchema = z.object({
  rosters: z.array(
    z.object({
      /** The receiver that represents the person on duty. */
      name: z.string(),
      /** The current one first, without gaps in time. */
      turns: z.array(turnSchema),
      /** Problems of the roster, one sentence each. */
      faults: z.array(z.string()),
    }),
  ),
});

export type DutyAnswer = z.output<typeof dutyAnswerSchema>;
