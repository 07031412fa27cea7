/** Sends email through the machine's own mail system. Postfix, Exim, msmtp and others include a program called sendmail. */
import { z } from "zod";
import { mailbox } from "../email/config.js";
import { mailOf } from "../email/mail.js";
import { ownText } from "../own-text/fill-text.js";
import { argv, runProgram } from "../program/receiver.js";
import { deliverTogether, type MakeReceiver } from "../receiver.js";

export const sendmailSchema = z.strictObject({
  type: z.literal("sendmail").describe("Sends email with this machine's sendmail program"),
  from: mailbox().describe("The sender's address"),
  to: z.array(mailbox()).min(1).max(50).describe("The recipients' addresses"),
  template: ownText(),
  run: argv()
    .default(["/usr/sbin/sendmail"])
    .describe("The program and its first arguments; -i, -f and the recipients follow"),
});

/** Some programs deliver at once instead of queueing. */
const TIMEOUT_MS = 120_000;

export const sendmailReceiver: MakeReceiver<typeof sendmailSchema> = (config, context) => {
  const mailer = import("nodemailer");
  mailer.catch(() => {});
  return {
    recipients: config.to,
    deliver: (notification, recipients, signal) =>
      deliverTogether(recipients, async () => {
        const { createTransport } = await mailer;
        const composer = createTransport({ streamTransport: true, buffer: true, newline: "unix" });
        const { message } = await composer.sendMail(await mailOf(notification, config, recipients, context));
        // Not -t, because the header still contains those who already have the email.
        const argv = [...config.run, "-i", "-f", config.from, ...recipients];
        await runProgram({ argv, timeoutMs: TIMEOUT_MS, input: message as Buffer }, context, signal);
      }),
  };
};
