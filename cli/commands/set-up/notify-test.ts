/** `grate notify-test`: has the running collector send a test notification, and shows each step. */
import { sleep, systemClock } from "../../../core/base/clock.js";
import { EXIT, GrateError, UsageError } from "../../../core/base/errors.js";
import { type NotifyTest, notifyTestSchema } from "../../../core/control-port/notify-test-response.js";
import { CollectorNotConnected, CollectorRejected } from "../../../viewer/client/client.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { type ControlAccess, withControlClient } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition } from "../options.js";
import { printData, printLines, printNote, type TerminalOptions } from "../terminal.js";

export const command: CommandDefinition = {
  details:
    "The running collector sends it, with the user, sandbox and configuration of a real alert, so reload the collector after changing a receiver. Exits with 0 if every recipient accepts it. Routes and silences are not tested.",
  define: (command) => addTerminalOptions(command).argument("<receiver>", "the receiver's name in the configuration"),
  examples: [
    "grate notify-test ops",
    "grate notify-test night              for a duty roster, notifies whoever is on duty",
    "grate notify-test ops --state state  for the collector that uses this state directory",
  ],
  run: sendTestNotification,
};

const PATH = "/notify-test";
const POLL_MS = 200;

const OUTCOME_WORDS: Readonly<Record<NotifyTest["results"][number]["outcome"], string>> = {
  accepted: "accepted",
  rejected: "rejected",
  failed: "failed, a real notification would be retried",
  skipped: "nothing was sent",
};

/**
 * Sends a test notification to a receiver. If the receiver is a duty roster, notifies each person on duty.
 * @returns the exit code, which is 0 if the notification was delivered to every recipient
 */
async function sendTestNotification(receiver: string, options: TerminalOptions): Promise<number> {
  const test = await withControlClient("notify-test", options, async (access) => {
    let progress: NotifyTest | undefined = await startTest(receiver, access);
    for (let shown = 0; progress !== undefined; ) {
      if (!options.json) printLines(progress.steps.slice(shown).map(formatStep));
      if (progress.isFinished) break;
      shown = progress.steps.length;
      await sleep(systemClock, POLL_MS);
      progress = await access.client.read(PATH, { id: progress.id }, notifyTestSchema);
    }
    return progress;
  });
  if (options.json) printData([printableJson(test)]);
  else printLines(test.results.map(formatResult));
  for (const caveat of test.caveats) printNote(`warning: ${printable(caveat)}`);
  const isDelivered = test.results.length > 0 && test.results.every(({ outcome }) => outcome === "accepted");
  return isDelivered ? EXIT.ok : EXIT.runtime;
}

async function startTest(receiver: string, { client, user }: ControlAccess): Promise<NotifyTest> {
  try {
    return await client.change(PATH, user, { receiver }, notifyTestSchema);
  } catch (error) {
    if (error instanceof CollectorNotConnected) {
      throw new GrateError(
        `notify-test: nothing was tested, because the collector sends the test: ${printable(error.message)}`,
      );
    }
    const isUnknownReceiver = error instanceof CollectorRejected && error.code === "bad-request";
    throw isUnknownReceiver ? new UsageError(`notify-test: ${printable(error.message)}`) : error;
  }
}

function formatStep({ elapsedMs, text }: NotifyTest["steps"][number]): string {
  return `${String(elapsedMs).padStart(6)} ms  ${printable(text)}`;
}

function formatResult({ recipient, outcome, reason }: NotifyTest["results"][number]): string {
  return printable(`${recipient}: ${OUTCOME_WORDS[outcome]}${reason === "" ? "" : `: ${reason}`}`);
}
