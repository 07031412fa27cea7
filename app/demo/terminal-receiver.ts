import { appendFileSync } from "node:fs";
import { getErrorMessage } from "../../core/base/errors.js";
import { formatHeadline, type Site } from "../../triggers/notify/facts.js";
import type { Receiver } from "../../triggers/notify/receiver.js";
import { formatNotification } from "../../triggers/notify/text.js";

export interface TerminalReceiverOptions {
  /** The file that stores the full text of each notification. It is created when the first notification is sent. */
  readonly file: string;
  readonly site: Site;
  /** Called with each line to print. */
  readonly print: (line: string) => void;
}

/** Creates a receiver that prints a line for each notification, and appends its full text to a file. */
export function createTerminalReceiver({ file, site, print }: TerminalReceiverOptions): Receiver {
  const timeFormat = new Intl.DateTimeFormat("en-GB", {
    weekday: "short",
    hour: "2-digit",
    minute: "2-digit",
    hourCycle: "h23",
    timeZone: site.timezone,
  });
  return {
    recipients: ["terminal"],
    async deliver(notification, recipients) {
      const at = timeFormat.format(notification.createdMs);
      const { subject, body } = formatNotification(notification, site);
      try {
        appendFileSync(file, `${"=".repeat(70)}\n${at}  ${subject}\n\n${body}\n`, { mode: 0o600 });
      } catch (error) {
        const rejected = recipients.map((recipient) => ({ recipient, reason: getErrorMessage(error) }));
        return { delivered: [], rejected, deferred: [] };
      }
      print(`${at}  ${formatHeadline(notification)}`);
      return { delivered: recipients, rejected: [], deferred: [] };
    },
  };
}
