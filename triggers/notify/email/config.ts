/** The configuration of a receiver of type email. */
import { z } from "zod";
import { parsedWith, secret } from "../../../core/config/fields.js";
import { ownText } from "../own-text/fill-text.js";
import { parseServerUrl } from "../server-url.js";

export interface SmtpServer {
  readonly host: string;
  readonly port: number;
  /** TLS from the first byte (smtps). */
  readonly secure: boolean;
}

const SERVER_EXPECTED = 'an SMTP server such as "smtp://mail:25" or "smtps://mail.example.org"';

const PORTS = { smtp: 25, smtps: 465 };

/** Turns text into an SmtpServer. */
const server = () =>
  z
    .string(`expected ${SERVER_EXPECTED}`)
    .transform(
      parsedWith(
        (text): SmtpServer | undefined => {
          const found = parseServerUrl(text, PORTS);
          return found && { host: found.host, port: found.port, secure: found.scheme === "smtps" };
        },
        (text) => {
          const hint = text.includes("@") ? '; a user is given as "user" and "password"' : "";
          return `${JSON.stringify(text)} is not an SMTP server, expected ${SERVER_EXPECTED}${hint}`;
        },
      ),
    )
    .meta({ description: "smtp://host:port, or smtps:// for TLS from the first byte" });

/** Spaces, angle brackets, commas and control characters could end an address or start another, a leading dash an option. */
export const mailbox = () =>
  z
    .string()
    .max(254)
    .regex(
      /^(?!-)[^\s\p{Cc}@<>,;:"()[\]\\]+@[^\s\p{Cc}@<>,;:"()[\]\\]+$/u,
      'expected an email address such as "root@mail.example.org"',
    );

export const emailSchema = z
  .strictObject({
    type: z.literal("email").describe("Sends email through an SMTP server"),
    smtp: server(),
    user: z.string().min(1).optional().describe("User name, if the server requires one"),
    password: secret().optional().describe("The password of `user`"),
    from: mailbox().describe("The sender's address"),
    to: z.array(mailbox()).min(1).max(50).describe("The recipients' addresses"),
    template: ownText(),
    /** Some servers accept mail only from a name that they can look up. */
    helo: z
      .string()
      .max(253)
      .regex(
        /^[A-Za-z0-9][A-Za-z0-9.-]*$|^\[[0-9A-Fa-f:.IPv]+\]$/,
        'expected a host name such as "monitor.example.org"',
      )
      .optional()
      .meta({ description: "The name in EHLO; by default the machine's host name" }),
    tls: z.enum(["verified", "opportunistic", "never"]).optional().meta({
      description:
        "verified: encrypted, with a certificate that can be checked (the default with smtps or a password); opportunistic: encrypted where the server offers it (the default otherwise); never",
    }),
  })
  .superRefine((receiver, context) => {
    if ((receiver.user === undefined) !== (receiver.password === undefined)) {
      const missing = receiver.user === undefined ? "user" : "password";
      context.addIssue({ code: "custom", path: [missing], message: "expected user and password together, or neither" });
    }
    if (receiver.smtp.secure && receiver.tls === "never") {
      context.addIssue({ code: "custom", path: ["tls"], message: '"never" cannot be used with smtps://' });
    }
  });

export type EmailConfig = z.output<typeof emailSchema>;
