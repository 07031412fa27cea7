/** Configures emails to the owners of jobs that underuse their hosts. */
import { z } from "zod";
import { createEmailAddressSchema } from "../../notify/email/config.js";

const USER_PLACEHOLDER = /\{\{\s*user\s*\}\}/g;

const ADDRESS_EXPECTED = 'expected an address containing {{ user }}, such as "{{ user }}@example.org"';

/** Builds a user's email address from the pattern. The user name must not contain special characters. */
export const formatUserAddress = (pattern: string, user: string) => pattern.replace(USER_PLACEHOLDER, () => user);

export const jobOwnersSchema = z
  .strictObject({
    mail: z
      .string()
      .max(254)
      .refine((text) => text.match(USER_PLACEHOLDER)?.length === 1, ADDRESS_EXPECTED)
      .refine((text) => createEmailAddressSchema().safeParse(formatUserAddress(text, "user")).success, ADDRESS_EXPECTED)
      .describe('Email address of the job owner, such as "{{ user }}@example.org"'),
    copy: z
      .string()
      .min(1)
      .max(64)
      .describe("The email or sendmail receiver used to send these emails. The receiver's own recipients get a copy"),
  })
  .optional()
  .describe("Emails to the owners of jobs that barely use their hosts, at most one per job per day");

export type JobOwnersConfig = NonNullable<z.output<typeof jobOwnersSchema>>;
