/** Passes notifications as JSON to a program's standard input: for SMS gateways, ticket systems, lights. */
import { z } from "zod";
import { printable } from "../../../core/base/printable.js";
import { duration } from "../../../core/config/fields.js";
import { DEFAULT_PATH, type ProcessJob, processRunner } from "../../../core/process/process-runner.js";
import { outcomeOf, withLastLine } from "../../actions/outcome.js";
import { notificationJson } from "../json.js";
import { deliverTogether, type MakeReceiver, type ReceiverContext } from "../receiver.js";

const argument = (expected?: string) =>
  z
    .string(expected)
    .max(4_096)
    .refine((text) => !text.includes("\0"), "expected no NUL character");

/** A program with its arguments, started without a shell. */
export const argv = () =>
  z
    .tuple(
      [
        argument("expected a program and its arguments").regex(
          /^\/|^[^/]+$/,
          "expected a full path, or a name to be found in PATH",
        ),
      ],
      argument(),
    )
    .refine((list) => list.length <= 100, "expected at most 100 arguments");

export const programSchema = z.strictObject({
  type: z.literal("program").describe("Runs a program of your own"),
  run: argv().describe(
    "The program and its arguments, started without a shell; it gets the notification as JSON on standard input",
  ),
  timeout: duration({ minMs: 100, maxMs: 600_000 }).prefault("30s").describe("Time limit for the program"),
});

export const programReceiver: MakeReceiver<typeof programSchema> = ({ run, timeout }, context) => {
  return {
    recipients: [run[0]],
    async deliver(notification, recipients, signal) {
      const delivery = await deliverTogether(recipients, () => {
        const input = notificationJson(notification, context.site);
        return runProgram({ argv: run, timeoutMs: timeout, input }, context, signal);
      });
      // The program may fail only for this notification.
      return delivery.deferred.length > 0 ? { ...delivery, isNotificationRejected: true } : delivery;
    },
  };
};

const STOP_GRACE_MS = 500;

/**
 * The output may contain a secret, so it goes to the log and to onStep, but not into the error, which pages show.
 * @throws Error with the outcome, unless the exit code is 0
 */
export async function runProgram(
  job: Omit<ProcessJob, "env">,
  { clock, logger, onStep }: Pick<ReceiverContext, "clock" | "logger" | "onStep">,
  signal: AbortSignal,
): Promise<void> {
  const [program = ""] = job.argv;
  const running = processRunner(clock)({ ...job, env: { PATH: DEFAULT_PATH } });
  const stop = () => running.terminate(STOP_GRACE_MS);
  signal.addEventListener("abort", stop);
  if (signal.aborted) stop();
  const result = await running.result;
  signal.removeEventListener("abort", stop);
  const outcome = `${program} ${outcomeOf(result)}`;
  for (const line of [outcome, ...`${result.stdout}\n${result.stderr}`.split("\n")]) if (line !== "") onStep?.(line);
  if (result.exitCode === 0 && !result.timedOut) return;
  logger.warn(withLastLine(outcome, result));
  throw new Error(printable(outcome, 300));
}
