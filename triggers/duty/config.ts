/** Configuration of a duty roster, a receiver that notifies whoever is on duty. */
import { z } from "zod";
import { name, secret } from "../../core/config/fields.js";
import { basicAuth } from "../../core/config/http.js";
import { createSecretUrlSchema } from "../notify/http.js";

const EXAMPLE = "https://calendar.example.org/oncall.ics";

export const dutySchema = z.strictObject({
  type: z.literal("duty").describe("Notifies whoever is on duty according to a calendar"),
  calendar: z
    .union(
      [z.string().max(4_096).startsWith("/"), createSecretUrlSchema(EXAMPLE)],
      `expected the full path of an iCalendar file, or a URL such as "${EXAMPLE}"`,
    )
    .describe("An iCalendar file or its URL: each event is a shift, and its title is the name of a receiver"),
  "basic-auth": basicAuth().optional().describe("Credentials, if the calendar requires a password"),
  "bearer-token": secret().optional().describe("Bearer token, if the calendar requires one"),
  fallback: name()
    .optional()
    .describe(
      'Receiver to notify when nobody is on duty; defaults to the receiver called "default", or else to all receivers',
    ),
});

export type DutyConfig = z.output<typeof dutySchema>;
