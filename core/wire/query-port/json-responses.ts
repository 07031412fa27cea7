/** The answers to `alerts`, `triggers`, `status` and `metadata`. Times are epoch ms, and their names end in "Ms". */
import { z } from "zod";
import { ALERT_EVENT_KINDS, type Alert, type AlertEvent, NOTICE_STATES, SEVERITIES } from "../../model/alerts/alert.js";
import { type IncidentStatus, REPORT_KINDS, SENDING, type SilenceStatus } from "../../model/alerts/incident.js";
import type { Note } from "../../model/alerts/note.js";
import type { TriggerList } from "../../model/alerts/trigger-info.js";
import { METRIC_TYPES, SLOPES } from "../../model/hosts/metric.js";
import type { ReceiverStatus, SourceHealth, StoreStatus } from "../../model/hosts/source.js";
import { differenceAnswer } from "./difference-response.js";
import { type Frozen, JsonAnswer, pairs, quantity, text } from "./json-response.js";
import { pickAnswer } from "./pick-response.js";

const count = z.int().nonnegative();
const timeMs = z.number();
const severity = z.enum(SEVERITIES);

const notice = z.object({ receiver: text, state: z.enum(NOTICE_STATES), atMs: timeMs });

const alert = z.object({
  trigger: text,
  labels: pairs.describe("what it is about: cluster and host, cluster alone, source, disk"),
  severity,
  state: z.enum(["pending", "firing", "unknown"]).describe("unknown: it fired, and its data is missing now"),
  condition: text.describe("as configured"),
  evidence: text.describe("what the condition compared last"),
  description: text.exactOptional(),
  added: pairs.exactOptional().describe("labels that the trigger adds for receivers and routes"),
  activeAtMs: timeMs.describe("when the condition became true"),
  firedAtMs: timeMs.describe("0 while pending"),
  incident: text.describe("its id, from firing to its end; empty while pending"),
  audience: z
    .object({ notices: z.array(notice), held: text.exactOptional().describe("why nobody is notified for now") })
    .exactOptional(),
}) satisfies z.ZodType<Alert>;

const incident = z.object({
  id: text.describe("never reused"),
  version: count.describe("grows with each alert that fires; an acknowledgement covers those up to a version"),
  trigger: text,
  severity,
  condition: text,
  forMs: z.number().describe("how long the condition had to hold"),
  cluster: text.describe("empty if its alerts are in none, or in several"),
  place: text,
  firing: count.describe("alerts that fire now"),
  total: count.describe("alerts that joined it so far"),
  returns: count.describe("how often it fired again after it had cleared"),
  openedMs: timeMs,
  clearedMs: timeMs.describe("when its last alert ended; 0 while alerts are firing"),
  sending: z.enum(SENDING),
  acknowledgement: z
    .object({
      by: text,
      note: text,
      atMs: timeMs,
      untilMs: timeMs.describe("0: until it is over"),
      covered: count.describe("how many of the firing alerts it covers"),
      silenced: text.exactOptional().describe("the silence or maintenance that applies to them too"),
    })
    .exactOptional(),
  notified: z.array(z.object({ receiver: text, lastMs: timeMs, isEnded: z.boolean() })),
  next: z
    .object({ receiver: text, kind: z.enum(REPORT_KINDS), atMs: timeMs })
    .exactOptional()
    .describe("what is sent next if nothing changes"),
  suppressed: z.array(z.object({ reason: text, count })).describe("why nobody is notified, with the number of alerts"),
}) satisfies z.ZodType<IncidentStatus>;

const silence = z.object({
  id: text,
  kind: z.enum(["silence", "maintenance"]),
  what: text.describe("which alerts, in words"),
  fromMs: timeMs,
  untilMs: timeMs,
  by: text,
  why: text,
  firing: count.describe("alerts that fire now and match"),
  hosts: text.exactOptional().describe("pattern of the hosts that are covered completely"),
  clusters: text.exactOptional().describe("pattern of their clusters"),
}) satisfies z.ZodType<SilenceStatus>;

const event = z.object({
  sequence: count.describe("grows with each event, even across restarts"),
  timeMs,
  kind: z.enum(ALERT_EVENT_KINDS),
  trigger: text,
  labels: pairs,
  added: pairs.exactOptional(),
  severity,
  incident: text,
  message: text,
  details: pairs,
}) satisfies z.ZodType<AlertEvent>;

const note = z.object({
  id: text,
  cluster: text.describe("empty if it is not about a single cluster"),
  host: text.describe("empty if it is about the whole cluster"),
  incident: text.describe("empty if it is about none"),
  text,
  by: text,
  atMs: timeMs.describe("its place on the time axis; 0: unknown"),
  closedMs: timeMs.describe("0: open"),
  isDraining: z.literal(true).exactOptional().describe("for a drain reason: jobs are still running there"),
}) satisfies z.ZodType<Note>;

export const alertsAnswer = new JsonAnswer("alerts", {
  alerts: z.array(alert),
  incidents: z.array(incident).describe("alerts that began together"),
  silences: z.array(silence),
  notes: z
    .array(note)
    .default([])
    .describe("by people, and the scheduler's reasons for draining hosts; open ones first"),
  events: z.array(event).describe("newest first"),
});
export type Alerts = Frozen<z.output<typeof alertsAnswer.schema>>;

const trigger = z.object({
  name: text,
  severity,
  condition: text.describe("PromQL, with $limit if hosts have different limits"),
  recover: text.describe("PromQL; empty if an alert ends with the condition"),
  forMs: z.number().describe("how long the condition must hold"),
  group: text.exactOptional().describe("of a Prometheus rule"),
  runbook: text.exactOptional().describe("an address, or the path of a page of Grate"),
  nearest: z
    .object({
      measure: text.describe("PromQL that is compared with the limit"),
      units: text,
      value: quantity,
      limit: quantity,
      share: quantity.describe("how close the value is to the limit; 1: reached"),
      labels: pairs,
    })
    .exactOptional()
    .describe("the series closest to its limit; absent if several comparisons decide"),
});

const recording = z.object({ name: text, expression: text, group: text, intervalMs: z.number(), labels: pairs });

export const triggersAnswer = new JsonAnswer("triggers", {
  triggers: z.array(trigger),
  receivers: count.describe("of notifications; 0: nobody is notified"),
  recordings: z.array(recording).exactOptional(),
});
triggersAnswer.schema satisfies z.ZodType<TriggerList>;

const source = z.object({
  name: text,
  type: text,
  state: z.enum(["starting", "ok", "failing", "stopped"]),
  message: text.describe("the last error; empty while all is well"),
  lastFrameMs: timeMs.describe("0: none yet"),
  frames: count,
  failures: count.describe("polls or reads that failed since the start"),
  malformed: count.describe("hosts, metrics or datagrams that were malformed, since the start"),
  skewMs: z.number().describe("its clock minus the collector's"),
  address: text,
  hosts: count.exactOptional(),
}) satisfies z.ZodType<SourceHealth>;

const clusterStatus = z.object({
  name: text,
  hostsUp: count,
  hostsDown: count,
  hostsUnknown: count.default(0).describe("they were up when its sources last answered"),
  metrics: count.describe("distinct metrics seen"),
  frame: count.describe("newest frame that touched it; 0: none yet"),
  frameTimeMs: timeMs,
  answeredMs: timeMs.optional().describe("when its sources last answered; absent if hosts report on their own"),
  silentSources: z.array(text).readonly().optional().describe("its sources while none of them answers"),
});

const summariesStatus = z.object({
  kind: z.enum(["grid", "cluster"]),
  name: text,
  source: text,
  hostsUp: count,
  hostsDown: count.describe("all of them if the summaries were not renewed in time"),
  metrics: count.describe("metrics with a sum"),
  timeMs: timeMs.describe("when they were read"),
});

const stores = z.array(
  z.object({
    name: text,
    isFailing: z.boolean(),
    behindMs: z.number().describe("age of the oldest sample that is not stored yet"),
  }) satisfies z.ZodType<StoreStatus>,
);
const receivers = z.array(
  z.object({ name: text, isFailing: z.boolean(), queued: count }) satisfies z.ZodType<ReceiverStatus>,
);

export const statusAnswer = new JsonAnswer("status", {
  version: text.describe("of the program"),
  startedMs: timeMs,
  uptimeMs: z.number(),
  frame: count.describe("number of the newest frame"),
  sources: z.array(source),
  clusters: z.array(clusterStatus),
  summaries: z.array(summariesStatus).optional().describe("clusters and grids of which only summaries are known"),
  stores,
  receivers,
  faultCount: count.describe("problems that keep the collector from working; the control port has the details"),
  noteCount: count,
});
export type Status = Frozen<z.output<typeof statusAnswer.schema>>;
export type ClusterStatus = Frozen<z.output<typeof clusterStatus>>;
/** A grid or cluster known only by summaries. */
export type SummariesStatus = Frozen<z.output<typeof summariesStatus>>;

const metricMeta = z.object({
  name: text,
  type: z.enum(METRIC_TYPES),
  units: text,
  slope: z.enum(SLOPES),
  tmaxS: quantity,
  dmaxS: quantity,
  extra: z.array(z.tuple([text, text])),
});

const clusterMetadata = z.object({
  name: text,
  hosts: count.describe("of the current state, up or down"),
  hostNames: z.array(text).describe("if requested"),
  metrics: z.array(
    z.object({
      name: text,
      kind: z.enum(["number", "text"]),
      meta: metricMeta.optional().describe("as reported by the first host"),
      hosts: count.describe("hosts that have a value at the moment"),
    }),
  ),
});
export type ClusterMetadata = Frozen<z.output<typeof clusterMetadata>>;

export const metadataAnswer = new JsonAnswer("metadata", { clusters: z.array(clusterMetadata) });

/** JSON Schema of all JSON answers, by verb. */
export function jsonSchemas(): string {
  const answers = [alertsAnswer, triggersAnswer, statusAnswer, metadataAnswer, differenceAnswer, pickAnswer];
  const schemas = answers.map(({ verb, schema }) => [verb, z.toJSONSchema(schema, { io: "input" })]);
  return `${JSON.stringify(Object.fromEntries(schemas), undefined, 2)}\n`;
}
