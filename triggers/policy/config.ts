/** The configuration section that determines who is notified, about what, and when. Durations are converted to ms. */
import { z } from "zod";
import { createRefinement, duration, hostPatterns, name } from "../../core/config/fields.js";
import { SEVERITIES } from "../../core/model/alerts/alert.js";
import { SENDING_MODES } from "../../core/model/alerts/incident.js";
import { LINK_PLACEHOLDERS } from "../../core/model/alerts/links.js";
import { DAY_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { fillPlaceholders, findPlaceholderProblem } from "../../core/model/util/placeholders.js";
import { jobOwnersSchema } from "../jobs/job-owners/config.js";
import { query } from "../rules/rule-group.js";
import type { AlertFilter } from "../state/silence.js";
import { Calendar } from "./calendar.js";

const URL_EXPECTED = 'expected a URL such as "https://logs.example.org/?host={{host}}&from={{from}}&to={{to}}"';

const linksSchema = z
  .record(
    z.string().regex(/^[^\p{C}]{1,40}$/u, "the name must be 1 to 40 printable characters"),
    z.string().max(2_000).superRefine(createRefinement(findLinkProblem)),
  )
  .refine((links) => Object.keys(links).length <= 20, "at most 20 links are allowed")
  .default({})
  .describe("URLs of other systems, such as logs or an inventory, for pages and notifications");

function findLinkProblem(template: string): string | undefined {
  const problem = findPlaceholderProblem(template, LINK_PLACEHOLDERS);
  if (problem !== undefined) return problem;
  const [first, second] = ["a", "b"].map((value) => {
    const url = fillPlaceholders(template, () => value);
    return URL.canParse(url) ? new URL(url) : undefined;
  });
  if (first === undefined || !/^https?:$/.test(first.protocol) || first.username + first.password !== "")
    return URL_EXPECTED;
  // Reject templates in which a monitored host's name could change the server that the link points to.
  return first.origin === second?.origin ? undefined : `${URL_EXPECTED}; the server name must not contain placeholders`;
}

/** Creates the schema for an alert's sending mode: immediately, weekly or never. */
export const createSendingModeSchema = () => z.enum(SENDING_MODES, `expected one of ${SENDING_MODES.join(", ")}`);

/** Creates the schema for a short, non-empty reason. */
const createReasonSchema = () => z.string().min(1).max(500);

const filterShape = {
  cluster: hostPatterns().optional().describe("Only alerts from these clusters"),
  host: hostPatterns().optional().describe("Only alerts from these hosts"),
  trigger: hostPatterns().optional().describe("Only alerts from these triggers"),
  labels: z
    .record(z.string().min(1).max(200), z.string().max(500))
    .optional()
    .describe("Only alerts whose labels match these patterns"),
};

const filterSchema = z.strictObject(filterShape);

/** Converts a filter from the configuration to an AlertFilter. */
export function toAlertFilter({ cluster, host, trigger, labels }: z.output<typeof filterSchema>): AlertFilter {
  return { clusters: cluster, hosts: host, triggers: trigger, labels };
}

const timezone = () =>
  z
    .string()
    .refine(isTimezone, 'expected an IANA time zone such as "Europe/Berlin"')
    .default(() => Intl.DateTimeFormat().resolvedOptions().timeZone)
    .meta({ description: "Time zone used in notifications; defaults to the machine's time zone" });

function isTimezone(text: string): boolean {
  try {
    return new Intl.DateTimeFormat("en", { timeZone: text }) !== undefined;
  } catch {
    return false;
  }
}

/** Creates the schema for a cron expression, such as the `at` setting of a maintenance period. */
export const createCronSchema = () =>
  z
    .string()
    .superRefine((text, context) => {
      try {
        new Calendar({ at: text, durationMs: 0, timezone: "UTC" });
      } catch (error) {
        const message = `expected minute, hour, day, month and weekday as in crontab, for example "0 22 * * *": ${String(error)}`;
        context.addIssue({ code: "custom", message });
      }
    })
    .meta({ title: "schedule" });

const recurrence = {
  at: createCronSchema().describe("Start time, as a cron expression"),
  for: duration({ minMs: MINUTE_MS, maxMs: 366 * DAY_MS }).describe("Duration of the period"),
};

export const notificationsSchema = z
  .strictObject({
    timezone: timezone(),
    link: z
      .url({ protocol: /^https?$/ })
      .optional()
      .describe("Base URL of the web interface, used for links in notifications"),
    "group-wait": duration({ maxMs: DAY_MS })
      .prefault("30s")
      .describe("Delay before the first notification, so that alerts that start at about the same time are grouped"),
    repeat: duration({ minMs: MINUTE_MS })
      .prefault("1d")
      .describe("Interval between reminders for an unacknowledged critical incident"),
    "cleared-for": duration({ maxMs: DAY_MS })
      .prefault("5m")
      .describe("How long an incident must be quiet before it is reported as resolved"),
    "calm-for": duration({ maxMs: 7 * DAY_MS })
      .prefault("1h")
      .describe("Like `cleared-for`, but for flapping alerts"),
    "per-hour": z
      .number()
      .int()
      .min(5)
      .max(10_000)
      .default(10)
      .describe(
        "Maximum number of notifications per receiver per hour. The last four are sent as digests, 15 minutes apart. New critical alerts are delayed by at most a minute",
      ),
    "longest-silence": duration({ minMs: MINUTE_MS, maxMs: 365 * DAY_MS })
      .prefault("30d")
      .describe("Maximum duration of a silence"),
    "largest-silence": z
      .number()
      .int()
      .min(1)
      .max(1_000_000)
      .default(100)
      .describe("Silences that match more hosts than this require confirmation"),
    weekly: createCronSchema().default("0 8 * * 1").describe("When the weekly report is sent"),
    "quiet-hours": z
      .strictObject(recurrence)
      .optional()
      .describe("A recurring period during which only critical notifications are sent; all others are deferred"),
  })
  .prefault({})
  .describe("When and how often receivers are notified");

const STEPS_MAX = 10;

const escalateSchema = z
  .array(
    z.strictObject({
      after: duration({ minMs: MINUTE_MS, maxMs: 7 * DAY_MS }).describe(
        "Delay before this escalation step, measured from delivery of the first notification",
      ),
      notify: z.array(name()).min(1).max(100).describe("Additional receivers to notify"),
    }),
  )
  .min(1)
  .max(STEPS_MAX)
  .refine(
    (steps) => steps.every(({ after }, i) => after > (steps[i - 1]?.after ?? 0)),
    "each step must be later than the previous step",
  )
  .optional()
  .describe("Additional receivers to notify when an alert remains unacknowledged");

export const routesSchema = z
  .array(
    z.strictObject({
      match: z
        .strictObject({
          severity: z.enum(SEVERITIES).optional().describe("Only alerts of this severity"),
          ...filterShape,
        })
        .prefault({})
        .describe("Which alerts the route applies to (default: all)"),
      notify: z.array(name()).max(100).optional().describe("Receivers of these alerts"),
      send: createSendingModeSchema()
        .optional()
        .describe("When to notify; overrides the timing that the severity implies"),
      escalate: escalateSchema,
      continue: z
        .boolean("expected true or false")
        .default(false)
        .describe("Notifies this route's receivers and also evaluates the following routes"),
    }),
  )
  .max(1_000)
  .default([])
  .describe(
    "Who is notified of which alerts. The first matching route is used, unless the alert's trigger specifies its own receivers",
  );

export const inhibitSchema = z
  .array(
    z.strictObject({
      by: hostPatterns().describe("Triggers that indicate the root cause"),
      suppresses: hostPatterns().describe("Triggers that are suppressed while the cause is firing"),
      equal: z
        .array(z.string().min(1))
        .max(20)
        .default(["cluster", "host"])
        .describe("Labels that must be equal on the root-cause alert and the suppressed alert"),
    }),
  )
  .max(1_000)
  .default([])
  .describe("Rules that suppress notifications for alerts while their cause is firing");

export const maintenanceSchema = z
  .array(
    z.strictObject({
      ...recurrence,
      on: filterSchema
        .prefault({})
        .describe("Which alerts the maintenance window covers (default: all except those about the collector itself)"),
      why: createReasonSchema().describe("The reason, visible to all users"),
    }),
  )
  .max(1_000)
  .default([])
  .describe("Recurring maintenance windows during which no notifications are sent");

const fullPath = () => z.string().max(4_096).startsWith("/", "must be an absolute path");

export const plannedAbsenceSchema = z
  .array(
    z.union([
      z.strictObject({
        file: fullPath().describe("Absolute path of a file that lists the hosts"),
        cluster: z.string().max(512).optional().describe("Only hosts in this cluster"),
      }),
      z.strictObject({
        command: z
          .tuple([fullPath()], z.string().max(4_096))
          .describe("Instead of `file`: the absolute path and arguments of a program that prints the host list"),
        every: duration({ minMs: 10_000, maxMs: DAY_MS }).prefault("1m").describe("How often `command` runs"),
        cluster: z.string().max(512).optional().describe("Only hosts in this cluster"),
      }),
      z.strictObject({
        metric: query().describe(
          "Instead of `file`: a PromQL query. Hosts with a value above 0 are treated as intentionally absent",
        ),
      }),
    ]),
  )
  .max(100)
  .default([])
  .describe(
    "Hosts that are intentionally absent. Each line of the file or of the command's output is a list of hosts and a reason",
  );

export const watchdogSchema = z
  .url({ protocol: /^https?$/ })
  .optional()
  .describe(
    "A URL that Grate requests every minute as long as polling, evaluation and delivery are working, so that an external service can detect an outage",
  );

export const policyShape = {
  notifications: notificationsSchema,
  routes: routesSchema,
  inhibit: inhibitSchema,
  maintenance: maintenanceSchema,
  "planned-absence": plannedAbsenceSchema,
  links: linksSchema,
  watchdog: watchdogSchema,
  "job-owners": jobOwnersSchema,
};

export const policySchema = z.object(policyShape);
export type PolicyConfig = z.output<typeof policySchema>;
