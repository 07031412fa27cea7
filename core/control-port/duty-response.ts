/** Response of `GET /duty` on the control port: duty rosters. */
import { z } from "zod";

/** A period during which the same receivers are on duty. */
const shiftSchema = z.object({
  receivers: z.array(z.string()),
  fromMs: z.number(),
  untilMs: z.number(),
  /** Whether nobody is on duty, in which case `receivers` lists the fallback receivers for gaps. */
  isGap: z.boolean(),
});

export type Shift = z.output<typeof shiftSchema>;

export const dutyResponseSchema = z.object({
  rosters: z.array(
    z.object({
      /** The receiver that represents the person on duty. */
      name: z.string(),
      /** Consecutive shifts, starting with the current one. */
      turns: z.array(shiftSchema),
      /** Problems with the roster, one sentence each. */
      faults: z.array(z.string()),
    }),
  ),
});

export type DutyResponse = z.output<typeof dutyResponseSchema>;
