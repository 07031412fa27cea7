/** Response of `POST /notify-test` and `GET /notify-test` on the control port: the progress of a test notification. */
import { z } from "zod";

export const notifyTestSchema = z.object({
  /** Pass it to `GET /notify-test?id=` until `isFinished` is set. */
  id: z.string(),
  /** What has happened so far, with the time since the test began. */
  steps: z.array(z.object({ elapsedMs: z.number(), text: z.string() })),
  /** The outcome for each recipient so far. A real notification would be retried if it has `failed`. */
  results: z.array(
    z.object({
      receiver: z.string(),
      recipient: z.string(),
      outcome: z.enum(["accepted", "rejected", "failed", "skipped"]),
      reason: z.string(),
    }),
  ),
  /** What the test does not show, such as changes to the configuration that the collector has not loaded. */
  caveats: z.array(z.string()),
  isFinished: z.boolean(),
});

export type NotifyTest = z.output<typeof notifyTestSchema>;
