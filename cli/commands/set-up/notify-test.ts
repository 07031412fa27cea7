/** `grate notify-test`: sends a test notification to a receiver and shows each step. */
import { hostname } from "node:os";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { readRosters } from "../../../app/config/duty-warnings.js";
import { systemClock } from "../../../core/base/clock.js";
import { EXIT, UsageError } from "../../../core/base/errors.js";
import { silentLogger } from "../../../core/base/log.js";
import { siteOf } from "../../../triggers/notify/facts.js";
import { makeReceiver } from "../../../triggers/notify/list.js";
import { NOTHING_SENT } from "../../../triggers/notify/receiver.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { printable } from "../../terminal/printable.js";
import { type CommandDefinition, configOption } from "../options.js";
import { printLines } from "../terminal.js";

export const command: CommandDefinition = {
  define: (command) =>
    command
      .argument("<receiver>", "its name in the configuration")
      .addOption(configOption().default("/etc/grate/grate.yaml")),
  examples: [
    "grate notify-test ops",
    "grate notify-test ops -c grate.yaml                works without a running collector",
    "grate notify-test night                            a duty roster: tests the person on duty",
    "sudo -u grate grate notify-test ops                with the collector's permissions",
  ],
  run: notifyTest,
};

/** @returns the exit code: 0 if it was delivered to every recipient */
export async function notifyTest(name: string, { config: file }: { readonly config: string }): Promise<number> {
  const { config: all } = loadConfiguration(file);
  const { receivers } = all;
  const config = Object.hasOwn(receivers, name) ? receivers[name] : undefined;
  if (config === undefined) {
    const known = Object.keys(receivers).join(", ") || "none";
    throw new UsageError(`notify-test: there is no receiver ${name} in ${file}, expected one of: ${known}`);
  }
  const startMs = systemClock.monotonicMs();
  const onStep = (step: string) => {
    const passedMs = Math.round(systemClock.monotonicMs() - startMs);
    printLines([`${String(passedMs).padStart(6)} ms  ${printable(step)}`]);
  };
  if (config.type === "duty") {
    const rosters = await readRosters(all);
    const people = rosters.peopleOf(name, systemClock.nowMs());
    for (const message of rosters.messages()) onStep(message);
    onStep(`on duty for ${name}: ${people.join(", ")}`);
    let code: number = people.length === 0 ? EXIT.runtime : EXIT.ok;
    for (const person of people) code = (await notifyTest(person, { config: file })) || code;
    return code;
  }
  const receiver = makeReceiver(config, { logger: silentLogger, site: siteOf(all), onStep });
  onStep(`sending a test notification to ${name} (${config.type}): ${receiver.recipients.join(", ")}`);
  const notification = testNotification(name, systemClock.nowMs());
  const result = await receiver.deliver(notification, receiver.recipients, new AbortController().signal);
  if (result === NOTHING_SENT) {
    onStep("nothing was sent: the template produces no text for a test");
    return EXIT.runtime;
  }
  for (const recipient of result.delivered) onStep(`${recipient}: accepted`);
  for (const { recipient, reason } of result.rejected) onStep(`${recipient}: rejected: ${reason}`);
  for (const { recipient, reason } of result.deferred) {
    onStep(`${recipient}: failed, the collector would retry: ${reason}`);
  }
  return result.rejected.length + result.deferred.length === 0 ? EXIT.ok : EXIT.runtime;
}

function testNotification(receiver: string, nowMs: number): Notification {
  const id = `test-${nowMs.toString(36)}-${receiver}`;
  const letter = {
    subject: `[grate] Test of the receiver ${receiver}`,
    body:
      `This is a test from Grate, the cluster monitoring on ${hostname()}. No action is needed.\n\n` +
      `Somebody ran "grate notify-test ${receiver}" there. Alerts for "${receiver}" will reach you the same way.\n`,
  };
  return { id, thread: id, receiver, createdMs: nowMs, reports: [], letter, unrecorded: false };
}
