/** A receiver that notifies the person on duty. */
import { z } from "zod";
import { name, secret } from "../../core/config/fields.js";
import { basicAuth } from "../../core/config/http.js";
import { secretUrl } from "../notify/http.js";

const EXAMPLE = "https://calendar.example.org/oncall.ics";

export const dutySchema = z.strictObject({
  type: z.literal("duty").describe("Notifies whoever is on duty according to a calendar"),
  calendar: z
    .union(
      [z.string().max(4_096).startsWith("/"), secretUrl(EXAMPLE)],
      `expected the full path of an iCalendar file, or a URL such as "${EXAMPLE}"`,
    )
    .describe("An iCalendar file or its URL: each event is a shift, and its title is the name of a receiver"),
  "basic-auth": basicAuth().optional().describe("For a calendar that requires a password"),
  "bearer-token": secret().optional().describe("For a calendar that requires a token"),
  fallback: name()
    .optional()
    .describe('Notified while nobody is on duty; without it the receiver called "default", or else all'),
});

export type DutyConfig = z.output<typeof dutySchema>;
