/** Email receiver configuration. */
import { z } from "zod";
import { createTransform, secret } from "../../../core/config/fields.js";
import { createCustomTextSchema } from "../custom-text/fill-text.js";
import { parseServerUrl } from "../server-url.js";

export interface SmtpServer {
  readonly host: string;
  readonly port: number;
  /** Whether the connection uses implicit TLS (smtps). */
  readonly secure: boolean;
}

const SERVER_EXPECTED = 'an SMTP server such as "smtp://mail:25" or "smtps://mail.example.org"';

const PORTS = { smtp: 25, smtps: 465 };

/** Creates a schema that parses a URL into an SmtpServer. */
const createSmtpServerSchema = () =>
  z
    .string(`expected ${SERVER_EXPECTED}`)
    .transform(
      createTransform(
        (text): SmtpServer | undefined => {
          const url = parseServerUrl(text, PORTS);
          return url && { host: url.host, port: url.port, secure: url.scheme === "smtps" };
        },
        (text) => {
          const hint = text.includes("@") ? '; put credentials in "user" and "password"' : "";
          return `${JSON.stringify(text)} is not an SMTP server, expected ${SERVER_EXPECTED}${hint}`;
        },
      ),
    )
    .meta({ description: "smtp://host:port, or smtps:// for implicit TLS" });

/**
 * Creates the schema for an email address. Spaces, angle brackets, commas and control characters are rejected because
 * they could terminate the address or inject another. A leading dash is rejected because it could be parsed as an
 * option.
 */
export const createEmailAddressSchema = () =>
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
    smtp: createSmtpServerSchema(),
    user: z.string().min(1).optional().describe("User name, if the server requires one"),
    password: secret().optional().describe("Password for `user`"),
    from: createEmailAddressSchema().describe("The sender's address"),
    to: z.array(createEmailAddressSchema()).min(1).max(50).describe("The recipients' addresses"),
    template: createCustomTextSchema(),
    /** Some servers accept mail only if they can resolve the client's host name. */
    helo: z
      .string()
      .max(253)
      .regex(
        /^[A-Za-z0-9][A-Za-z0-9.-]*$|^\[[0-9A-Fa-f:.IPv]+\]$/,
        'expected a host name such as "monitor.example.org"',
      )
      .optional()
      .meta({ description: "Host name sent in the EHLO command (default: the machine's host name)" }),
    tls: z.enum(["verified", "opportunistic", "never"]).optional().meta({
      description:
        "verified: encrypted, with a verified certificate (the default with smtps or a password); opportunistic: encrypted if the server offers it (the default otherwise); never: unencrypted",
    }),
  })
  .superRefine((receiver, context) => {
    if ((receiver.user === undefined) !== (receiver.password === undefined)) {
      const missing = receiver.user === undefined ? "user" : "password";
      context.addIssue({ code: "custom", path: [missing], message: "user and password must be set together" });
    }
    if (receiver.smtp.secure && receiver.tls === "never") {
      context.addIssue({ code: "custom", path: ["tls"], message: '"never" cannot be used with smtps://' });
    }
  });

export type EmailConfig = z.output<typeof emailSchema>;
