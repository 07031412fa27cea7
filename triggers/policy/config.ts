/** The part of the configuration that decides who is notified, of what and when. Durations are converted to ms. */
import { z } from "zod";
import { checkedBy, duration, hostPatterns, name } from "../../core/config/fields.js";
import { SEVERITIES } from "../../core/model/alerts/alert.js";
import { SENDING } from "../../core/model/alerts/incident.js";
import { LINK_PLACEHOLDERS } from "../../core/model/alerts/links.js";
import { DAY_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { fillPlaceholders, placeholderFault } from "../../core/model/util/placeholders.js";
import { jobOwnersSchema } from "../jobs/job-owners/config.js";
import { query } from "../rules/rule-group.js";
import type { AlertFilter } from "../state/silence.js";
import { Calendar } from "./calendar.js";

const URL_EXPECTED = 'expected a URL such as "https://logs.example.org/?host={{host}}&from={{from}}&to={{to}}"';

const linksSchema = z
  .record(
    z.string().regex(/^[^\p{C}]{1,40}$/u, "expected a name of at most 40 characters"),
    z.string().max(2_000).superRefine(checkedBy(linkFault)),
  )
  .refine((links) => Object.keys(links).length <= 20, "expected at most 20 links")
  .default({})
  .describe("Addresses of other systems, such as logs or an inventory, for pages and notifications");

function linkFault(template: string): string | undefined {
  const fault = placeholderFault(template, LINK_PLACEHOLDERS);
  if (fault !== undefined) return fault;
  const [one, other] = ["a", "b"].map((value) => {
    const url = fillPlaceholders(template, () => value);
    return URL.canParse(url) ? new URL(url) : undefined;
  });
  if (one === undefined || !/^https?:$/.test(one.protocol) || one.username + one.password !== "") return URL_EXPECTED;
  // Host names must not influence which server is contacted.
  return one.origin === other?.origin ? undefined : `${URL_EXPECTED}, with a fixed server`;
}

export const sending = () => z.enum(SENDING, `expected one of ${SENDING.join(", ")}`);

/** Longer texts add nothing. */
const reason = () => z.string().min(1).max(500);

const filterShape = {
  cluster: hostPatterns().optional().describe("Only alerts of these clusters"),
  host: hostPatterns().optional().describe("Only alerts of these hosts"),
  trigger: hostPatterns().optional().describe("Only alerts of these triggers"),
  labels: z
    .record(z.string().min(1).max(200), z.string().max(500))
    .optional()
    .describe("Only alerts with these labels: a pattern for each label"),
};

const filterSchema = z.strictObject(filterShape);

export function filterOf({ cluster, host, trigger, labels }: z.output<typeof filterSchema>): AlertFilter {
  return { clusters: cluster, hosts: host, triggers: trigger, labels };
}

const timezone = () =>
  z
    .string()
    .refine(isTimezone, 'expected a name of the IANA database such as "Europe/Berlin"')
    .default(() => Intl.DateTimeFormat().resolvedOptions().timeZone)
    .meta({ description: "Time zone of the times in notifications; the machine's by default" });

function isTimezone(text: string): boolean {
  try {
    return new Intl.DateTimeFormat("en", { timeZone: text }) !== undefined;
  } catch {
    return false;
  }
}

/** A recurring time, such as `at` in maintenance. */
export const cron = () =>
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
  at: cron().describe("When it begins"),
  for: duration({ minMs: MINUTE_MS, maxMs: 366 * DAY_MS }).describe("How long it lasts"),
};

export const notificationsSchema = z
  .strictObject({
    timezone: timezone(),
    link: z
      .url({ protocol: /^https?$/ })
      .optional()
      .describe("Address of the pages, for links in notifications"),
    "group-wait": duration({ maxMs: DAY_MS })
      .prefault("30s")
      .describe("How long the first notification waits, so that alerts which begin together are sent together"),
    repeat: duration({ minMs: MINUTE_MS })
      .prefault("1d")
      .describe("How often a critical incident is reported again until it is acknowledged"),
    "cleared-for": duration({ maxMs: DAY_MS })
      .prefault("5m")
      .describe("How long an incident must be quiet before its end is reported"),
    "calm-for": duration({ maxMs: 7 * DAY_MS })
      .prefault("1h")
      .describe("As `cleared-for`, for alerts that flap"),
    "per-hour": z
      .number()
      .int()
      .min(5)
      .max(10_000)
      .default(10)
      .describe(
        "Maximum number of notifications to each receiver in an hour; the last four are digests, 15 minutes apart. Critical news waits for a minute at most",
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
      .describe("A silence of more hosts than this has to be confirmed"),
    weekly: cron().default("0 8 * * 1").describe("When the weekly report is sent"),
    "quiet-hours": z
      .strictObject(recurrence)
      .optional()
      .describe("A recurring time during which only critical notifications are sent; the others wait"),
  })
  .prefault({})
  .describe("When and how often receivers are notified");

const STEPS_MAX = 10;

const escalateSchema = z
  .array(
    z.strictObject({
      after: duration({ minMs: MINUTE_MS, maxMs: 7 * DAY_MS }).describe(
        "Time since the first notification was delivered",
      ),
      notify: z.array(name()).min(1).max(100).describe("Receivers to notify in addition"),
    }),
  )
  .min(1)
  .max(STEPS_MAX)
  .refine(
    (steps) => steps.every(({ after }, i) => after > (steps[i - 1]?.after ?? 0)),
    "expected each step to come later than the one before",
  )
  .optional()
  .describe("Who else is notified while nobody acknowledges an alert");

export const routesSchema = z
  .array(
    z.strictObject({
      match: z
        .strictObject({
          severity: z.enum(SEVERITIES).optional().describe("Only alerts of this severity"),
          ...filterShape,
        })
        .prefault({})
        .describe("Which alerts the route applies to; by default all"),
      notify: z.array(name()).max(100).optional().describe("Receivers of these alerts"),
      send: sending().optional().describe("When to notify, instead of what the severity implies"),
      escalate: escalateSchema,
      continue: z
        .boolean("expected true or false")
        .default(false)
        .describe("Adds these receivers and continues with the next route"),
    }),
  )
  .max(1_000)
  .default([])
  .describe(
    "Who is notified of which alerts. The first route that matches an alert decides, unless its trigger names receivers",
  );

export const inhibitSchema = z
  .array(
    z.strictObject({
      by: hostPatterns().describe("Triggers that are the cause"),
      suppresses: hostPatterns().describe("Triggers that are not reported while a cause fires"),
      equal: z.array(z.string().min(1)).max(20).default(["cluster", "host"]).describe("Labels that must agree"),
    }),
  )
  .max(1_000)
  .default([])
  .describe("Rules that suppress notifications of alerts while their cause is firing");

export const maintenanceSchema = z
  .array(
    z.strictObject({
      ...recurrence,
      on: filterSchema.prefault({}).describe("Which alerts it covers; by default all"),
      why: reason().describe("The reason, shown to everybody"),
    }),
  )
  .max(1_000)
  .default([])
  .describe("Recurring times during which nobody is notified");

const fullPath = () => z.string().max(4_096).startsWith("/", "expected a full path");

export const plannedAbsenceSchema = z
  .array(
    z.union([
      z.strictObject({
        file: fullPath().describe("Absolute path of a file that lists the hosts"),
        cluster: z.string().max(512).optional().describe("Only hosts of this cluster"),
      }),
      z.strictObject({
        command: z
          .tuple([fullPath()], z.string().max(4_096))
          .describe("Instead of `file`: a program that prints the list, with its absolute path and arguments"),
        every: duration({ minMs: 10_000, maxMs: DAY_MS }).prefault("1m").describe("How often `command` runs"),
        cluster: z.string().max(512).optional().describe("Only hosts of this cluster"),
      }),
      z.strictObject({
        metric: query().describe("Instead of `file`: PromQL; each host with a value above 0 is absent"),
      }),
    ]),
  )
  .max(100)
  .default([])
  .describe(
    "Hosts that are absent on purpose. Each line of the file or of the command's output is a list of hosts and a reason",
  );

export const watchdogSchema = z
  .url({ protocol: /^https?$/ })
  .optional()
  .describe(
    "A URL that Grate requests every minute while polling, evaluation and delivery work, so that another service can notice when they stop",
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
