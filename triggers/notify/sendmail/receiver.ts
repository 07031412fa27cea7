/** Sends email through the local mail system. Postfix, Exim, msmtp and others all provide a sendmail command. */
import { z } from "zod";
import { createCustomTextSchema } from "../custom-text/fill-text.js";
import { createEmailAddressSchema } from "../email/config.js";
import { buildMail } from "../email/mail.js";
import { createArgvSchema, runProgram } from "../program/receiver.js";
import { deliverTogether, type ReceiverFactory } from "../receiver.js";

export const sendmailSchema = z.strictObject({
  type: z.literal("sendmail").describe("Sends email with this machine's sendmail program"),
  from: createEmailAddressSchema().describe("The sender's address"),
  to: z.array(createEmailAddressSchema()).min(1).max(50).describe("The recipients' addresses"),
  template: createCustomTextSchema(),
  run: createArgvSchema()
    .default(["/usr/sbin/sendmail"])
    .describe("The program and its initial arguments; -i, -f and the recipients are appended"),
});

/** Timeout for sendmail. It is generous because some implementations deliver immediately instead of queueing. */
const TIMEOUT_MS = 120_000;

/** Creates a receiver that composes an email for each notification and pipes it to sendmail. */
export const createSendmailReceiver: ReceiverFactory<typeof sendmailSchema> = (config, context) => {
  const mailer = import("nodemailer");
  mailer.catch(() => {});
  return {
    recipients: config.to,
    deliver: (notification, recipients, signal) =>
      deliverTogether(recipients, async () => {
        const { createTransport } = await mailer;
        const composer = createTransport({ streamTransport: true, buffer: true, newline: "unix" });
        const { message } = await composer.sendMail(await buildMail(notification, config, recipients, context));
        // Do not use -t, because the headers also list recipients who have already received the email.
        const argv = [...config.run, "-i", "-f", config.from, ...recipients];
        await runProgram({ argv, timeoutMs: TIMEOUT_MS, input: message as Buffer }, context, signal);
      }),
  };
};
