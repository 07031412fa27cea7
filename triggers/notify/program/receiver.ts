/**
 * Passes notifications as JSON to a program's standard input, for example for SMS gateways, ticket systems or warning
 * lights.
 */
import { z } from "zod";
import { printable } from "../../../core/base/printable.js";
import { duration } from "../../../core/config/fields.js";
import { createProcessRunner, DEFAULT_PATH, type ProcessJob } from "../../../core/process/process-runner.js";
import { describeOutcome, withLastLine } from "../../actions/outcome.js";
import { serializeNotification } from "../json.js";
import { createPacingSchema, deliverTogether, type ReceiverContext, type ReceiverFactory } from "../receiver.js";
import { getStepListener } from "../steps.js";

const createArgumentSchema = (expected?: string) =>
  z
    .string(expected)
    .max(4_096)
    .refine((text) => !text.includes("\0"), "must not contain NUL characters");

/** Creates the schema for a program and its arguments. The program is run without a shell. */
export const createArgvSchema = () =>
  z
    .tuple(
      [
        createArgumentSchema("expected a program and its arguments").regex(
          /^\/|^[^/]+$/,
          "expected a full path, or a name to look up in PATH",
        ),
      ],
      createArgumentSchema(),
    )
    .refine((list) => list.length <= 100, "at most 100 arguments are allowed");

export const programSchema = z.strictObject({
  type: z.literal("program").describe("Runs a custom program"),
  run: createArgvSchema().describe(
    "The program and its arguments, started without a shell; it receives the notification as JSON on standard input",
  ),
  timeout: duration({ minMs: 100, maxMs: 600_000 }).prefault("30s").describe("Time limit for the program"),
  pacing: createPacingSchema(),
});

/** Creates a receiver that runs the configured program once for each notification. */
export const createProgramReceiver: ReceiverFactory<typeof programSchema> = ({ run, timeout }, context) => {
  return {
    recipients: [run[0]],
    async deliver(notification, recipients, signal) {
      const delivery = await deliverTogether(recipients, () => {
        const input = serializeNotification(notification, context.site);
        return runProgram({ argv: run, timeoutMs: timeout, input }, context, signal);
      });
      // The failure may be specific to this notification.
      return delivery.deferred.length > 0 ? { ...delivery, isNotificationRejected: true } : delivery;
    },
  };
};

const STOP_GRACE_MS = 500;

/**
 * Runs a program to completion. The output is passed to the log and to a test. It is omitted from the error, because it
 * may contain secrets and errors are shown in the web view.
 * @throws Error describing the outcome if the program does not exit with code 0
 */
export async function runProgram(
  job: Omit<ProcessJob, "env">,
  { clock, logger }: Pick<ReceiverContext, "clock" | "logger">,
  signal: AbortSignal,
): Promise<void> {
  const onStep = getStepListener(signal);
  const [program = ""] = job.argv;
  const running = createProcessRunner(clock)({ ...job, env: { PATH: DEFAULT_PATH } });
  const stop = () => running.terminate(STOP_GRACE_MS);
  signal.addEventListener("abort", stop);
  if (signal.aborted) stop();
  const result = await running.result;
  signal.removeEventListener("abort", stop);
  const outcome = `${program} ${describeOutcome(result)}`;
  for (const line of [outcome, ...`${result.stdout}\n${result.stderr}`.split("\n")]) if (line !== "") onStep?.(line);
  if (result.exitCode === 0 && !result.timedOut) return;
  logger.warn(withLastLine(outcome, result));
  throw new Error(printable(outcome, 300));
}
