/** Prints a line for each notification, and appends its full text to a file. */
import { appendFileSync } from "node:fs";
import { messageOf } from "../../core/base/errors.js";
import { headlineOf, type Site } from "../../triggers/notify/facts.js";
import type { Receiver } from "../../triggers/notify/receiver.js";
import { notificationText } from "../../triggers/notify/text.js";

export interface TerminalReceiverOptions {
  /** Created with the first notification. */
  readonly file: string;
  readonly site: Site;
  /** Gets each line. */
  readonly print: (line: string) => void;
}

export function terminalReceiver({ file, site, print }: TerminalReceiverOptions): Receiver {
  const time = new Intl.DateTimeFormat("en-GB", {
    weekday: "short",
    hour: "2-digit",
    minute: "2-digit",
    hourCycle: "h23",
    timeZone: site.timezone,
  });
  return {
    recipients: ["terminal"],
    async deliver(notification, recipients) {
      const at = time.format(notification.createdMs);
      const { subject, body } = notificationText(notification, site);
      try {
        appendFileSync(file, `${"=".repeat(70)}\n${at}  ${subject}\n\n${body}\n`, { mode: 0o600 });
      } catch (error) {
        const rejected = recipients.map((recipient) => ({ recipient, reason: messageOf(error) }));
        return { delivered: [], rejected, deferred: [] };
      }
      print(`${at}  ${headlineOf(notification)}`);
      return { delivered: recipients, rejected: [], deferred: [] };
    },
  };
}
