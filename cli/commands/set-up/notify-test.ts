/** `grate notify-test`: sends a test notification to a receiver and shows each step. */
import { hostname } from "node:os";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { readRosters } from "../../../app/config/duty-warnings.js";
import { systemClock } from "../../../core/base/clock.js";
import { EXIT, UsageError } from "../../../core/base/errors.js";
import { silentLogger } from "../../../core/base/log.js";
import { getSite } from "../../../triggers/notify/facts.js";
import { createReceiver } from "../../../triggers/notify/list.js";
import { NOTHING_SENT } from "../../../triggers/notify/receiver.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { printable } from "../../terminal/printable.js";
import { type CommandDefinition, createConfigOption } from "../options.js";
import { printLines } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) =>
    command
      .argument("<receiver>", "the receiver's name in the configuration")
      .addOption(createConfigOption().default("/etc/grate/grate.yaml")),
  examples: [
    "grate notify-test ops",
    "grate notify-test ops -c grate.yaml                works without a running collector",
    "grate notify-test night                            for a duty roster, notifies whoever is on duty",
    "sudo -u grate grate notify-test ops                with the collector's permissions",
  ],
  run: sendTestNotification,
};

/**
 * Sends a test notification to a receiver. If the receiver is a duty roster, notifies each person on duty.
 * @returns the exit code, which is 0 if the notification was delivered to every recipient
 */
export async function sendTestNotification(
  name: string,
  { config: file }: { readonly config: string },
): Promise<number> {
  const { config: configuration } = loadConfiguration(file);
  const { receivers } = configuration;
  const config = Object.hasOwn(receivers, name) ? receivers[name] : undefined;
  if (config === undefined) {
    const knownNames = Object.keys(receivers).join(", ") || "none";
    throw new UsageError(`notify-test: there is no receiver ${name} in ${file}, expected one of: ${knownNames}`);
  }
  const startMs = systemClock.monotonicMs();
  const onStep = (step: string) => {
    const elapsedMs = Math.round(systemClock.monotonicMs() - startMs);
    printLines([`${String(elapsedMs).padStart(6)} ms  ${printable(step)}`]);
  };
  if (config.type === "duty") {
    const rosters = await readRosters(configuration);
    const people = rosters.resolveReceiver(name, systemClock.nowMs());
    for (const message of rosters.messages()) onStep(message);
    onStep(`on duty for ${name}: ${people.join(", ")}`);
    let code: number = people.length === 0 ? EXIT.runtime : EXIT.ok;
    for (const person of people) code = (await sendTestNotification(person, { config: file })) || code;
    return code;
  }
  const receiver = createReceiver(config, { logger: silentLogger, site: getSite(configuration), onStep });
  onStep(`sending a test notification to ${name} (${config.type}): ${receiver.recipients.join(", ")}`);
  const notification = createTestNotification(name, systemClock.nowMs());
  const result = await receiver.deliver(notification, receiver.recipients, new AbortController().signal);
  if (result === NOTHING_SENT) {
    onStep("nothing was sent: the template produced no text for the test notification");
    return EXIT.runtime;
  }
  for (const recipient of result.delivered) onStep(`${recipient}: accepted`);
  for (const { recipient, reason } of result.rejected) onStep(`${recipient}: rejected: ${reason}`);
  for (const { recipient, reason } of result.deferred) {
    onStep(`${recipient}: failed, the collector would retry: ${reason}`);
  }
  return result.rejected.length + result.deferred.length === 0 ? EXIT.ok : EXIT.runtime;
}

function createTestNotification(receiver: string, nowMs: number): Notification {
  const id = `test-${nowMs.toString(36)}-${receiver}`;
  const letter = {
    subject: `[grate] Test notification for receiver ${receiver}`,
    body:
      `This is a test from Grate, the cluster monitoring system on ${hostname()}. No action is needed.\n\n` +
      `Someone ran "grate notify-test ${receiver}" on that host. Alerts for "${receiver}" will reach you the same way.\n`,
  };
  return { id, thread: id, receiver, createdMs: nowMs, reports: [], letter, unrecorded: false };
}
