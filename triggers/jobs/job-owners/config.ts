/** Configures emails to the owners of jobs that hardly use their hosts. */
import { z } from "zod";
import { mailbox } from "../../notify/email/config.js";

const USER = /\{\{\s*user\s*\}\}/g;

const ADDRESS_EXPECTED = 'expected an address with {{ user }} in it, such as "{{ user }}@example.org"';

/** @returns the address of a user; the name must be a plain one */
export const addressOf = (pattern: string, user: string) => pattern.replace(USER, () => user);

export const jobOwnersSchema = z
  .strictObject({
    mail: z
      .string()
      .max(254)
      .refine((text) => text.match(USER)?.length === 1, ADDRESS_EXPECTED)
      .refine((text) => mailbox().safeParse(addressOf(text, "user")).success, ADDRESS_EXPECTED)
      .describe('Address of the owner of a job: "{{ user }}@example.org"'),
    copy: z
      .string()
      .min(1)
      .max(64)
      .describe("A receiver of type email or sendmail: its server sends these emails, and its recipients get a copy"),
  })
  .optional()
  .describe("Emails to the owners of jobs that hardly use their hosts, at most one a day for each job");

export type JobOwnersConfig = NonNullable<z.output<typeof jobOwnersSchema>>;
