/** The responses to `alerts`, `triggers`, `status` and `metadata`. Times are epoch ms, and their names end in "Ms". */
import { z } from "zod";
import { ALERT_EVENT_KINDS, type Alert, type AlertEvent, NOTICE_STATES, SEVERITIES } from "../../model/alerts/alert.js";
import { type IncidentStatus, REPORT_KINDS, SENDING_MODES, type SilenceStatus } from "../../model/alerts/incident.js";
import type { Note } from "../../model/alerts/note.js";
import type { TriggerList } from "../../model/alerts/trigger-info.js";
import { METRIC_TYPES, SLOPES } from "../../model/hosts/metric.js";
import type { ReceiverStatus, SourceHealth, StoreStatus } from "../../model/hosts/source.js";
import { differenceResponse } from "./difference-response.js";
import { type DeepReadonly, JsonResponse, pairs, quantity, text } from "./json-response.js";
import { pickResponse } from "./pick-response.js";

const count = z.int().nonnegative();
const timeMs = z.number();
const severity = z.enum(SEVERITIES);

const notice = z.object({
  receiver: text,
  state: z.enum(NOTICE_STATES),
  atMs: timeMs,
  reason: text.exactOptional().describe("why the notification has not been delivered"),
});

const alert = z.object({
  trigger: text,
  labels: pairs.describe("labels that identify the alert's subject: a host, cluster, source or disk"),
  severity,
  state: z
    .enum(["pending", "firing", "unknown"])
    .describe("unknown means that the alert fired but its data is now missing"),
  condition: text.describe("the condition as written in the configuration"),
  evidence: text.describe("the values from the most recent evaluation of the condition"),
  description: text.exactOptional(),
  added: pairs.exactOptional().describe("labels that the trigger adds for receivers and routes"),
  activeAtMs: timeMs.describe("when the condition became true"),
  firedAtMs: timeMs.describe("when the alert fired; 0 while it is pending"),
  incident: text.describe("incident ID, set from when the alert fires until it is resolved; empty while pending"),
  audience: z
    .object({
      notices: z.array(notice),
      held: text.exactOptional().describe("why notifications are currently being held"),
    })
    .exactOptional(),
}) satisfies z.ZodType<Alert>;

const incident = z.object({
  id: text.describe("unique ID that is never reused"),
  version: count.describe(
    "incremented whenever an alert fires; an acknowledgement covers all alerts up to a given version",
  ),
  trigger: text,
  severity,
  condition: text,
  forMs: z.number().describe("how long the condition had to hold"),
  cluster: text.describe("the incident's cluster; empty unless all of its alerts belong to the same cluster"),
  place: text,
  firing: count.describe("number of alerts that are currently firing"),
  total: count.describe("number of alerts that have joined the incident so far"),
  returns: count.describe("number of times the incident fired again after clearing"),
  openedMs: timeMs,
  clearedMs: timeMs.describe("when the incident's last alert was resolved; 0 while alerts are firing"),
  sending: z.enum(SENDING_MODES),
  acknowledgement: z
    .object({
      by: text,
      note: text,
      atMs: timeMs,
      untilMs: timeMs.describe("when the acknowledgement expires; 0 if it lasts until the incident is resolved"),
      covered: count.describe("number of firing alerts that the acknowledgement covers"),
      silenced: text.exactOptional().describe("the silence or maintenance that also applies to these alerts"),
    })
    .exactOptional(),
  notified: z
    .array(z.object({ receiver: text, lastMs: timeMs, isEnded: z.boolean() }))
    .describe("the receivers that have accepted a notification"),
  undelivered: z
    .array(notice)
    .exactOptional()
    .describe("receivers whose latest notification is queued, rejected or dropped"),
  next: z
    .object({ receiver: text, kind: z.enum(REPORT_KINDS), atMs: timeMs })
    .exactOptional()
    .describe("the next notification that will be sent if nothing changes"),
  suppressed: z
    .array(z.object({ reason: text, count }))
    .describe("reasons why notifications are suppressed, and the number of alerts affected by each"),
}) satisfies z.ZodType<IncidentStatus>;

const silence = z.object({
  id: text,
  kind: z.enum(["silence", "maintenance"]),
  what: text.describe("description of the alerts that the silence covers"),
  fromMs: timeMs,
  untilMs: timeMs,
  by: text,
  why: text,
  firing: count.describe("number of matching alerts that are currently firing"),
  hosts: text.exactOptional().describe("pattern for the hosts on which all alerts are silenced"),
  clusters: text.exactOptional().describe("pattern for the clusters of the silenced hosts"),
}) satisfies z.ZodType<SilenceStatus>;

const event = z.object({
  sequence: count.describe("event sequence number, which keeps increasing across restarts"),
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
  cluster: text.describe("cluster name; empty unless the note applies to a single cluster"),
  host: text.describe("host name; empty if the note applies to the whole cluster"),
  incident: text.describe("incident ID; empty unless the note relates to an incident"),
  text,
  by: text,
  atMs: timeMs.describe("the time that the note refers to; 0 if unknown"),
  closedMs: timeMs.describe("when the note was closed; 0 while it is open"),
  isDraining: z.literal(true).exactOptional().describe("set on a drain reason if jobs are still running on the host"),
}) satisfies z.ZodType<Note>;

export const alertsResponse = new JsonResponse("alerts", {
  alerts: z.array(alert),
  incidents: z.array(incident).describe("groups of alerts that began together"),
  silences: z.array(silence),
  notes: z.array(note).default([]).describe("user notes and the scheduler's drain reasons, with open notes first"),
  events: z.array(event).describe("events, newest first"),
});
export type Alerts = DeepReadonly<z.output<typeof alertsResponse.schema>>;

const trigger = z.object({
  name: text,
  severity,
  condition: text.describe("PromQL condition; contains the placeholder $limit if the limit varies by host"),
  recover: text.describe("PromQL recovery condition; empty if an alert is resolved as soon as the condition is false"),
  forMs: z.number().describe("how long the condition must hold"),
  group: text.exactOptional().describe("rule group name, for Prometheus rules"),
  runbook: text.exactOptional().describe("runbook URL, or the path of a Grate page"),
  nearest: z
    .object({
      measure: text.describe("PromQL expression whose value is compared with the limit"),
      units: text,
      value: quantity,
      limit: quantity,
      share: quantity.describe("how close the value is to the limit; 1 means that the limit has been reached"),
      labels: pairs,
    })
    .exactOptional()
    .describe("the series closest to its limit; absent if the condition has several comparisons"),
});

const recording = z.object({ name: text, expression: text, group: text, intervalMs: z.number(), labels: pairs });

export const triggersResponse = new JsonResponse("triggers", {
  triggers: z.array(trigger),
  receivers: count.describe("number of notification receivers; if 0, no notifications are sent"),
  recordings: z.array(recording).exactOptional(),
});
triggersResponse.schema satisfies z.ZodType<TriggerList>;

const source = z.object({
  name: text,
  type: text,
  state: z.enum(["starting", "ok", "failing", "stopped"]),
  message: text.describe("the most recent error; empty while healthy"),
  lastFrameMs: timeMs.describe("time of the most recent frame; 0 if there is none yet"),
  frames: count,
  failures: count.describe("number of failed polls or reads since startup"),
  malformed: count.describe("number of malformed hosts, metrics or datagrams since startup"),
  skewMs: z.number().describe("offset of the source's clock from the collector's clock"),
  address: text,
  hosts: count.exactOptional(),
}) satisfies z.ZodType<SourceHealth>;

const clusterStatus = z.object({
  name: text,
  hostsUp: count,
  hostsDown: count,
  hostsUnknown: count.default(0).describe("number of hosts that were up when the cluster's sources last responded"),
  metrics: count.describe("number of distinct metrics seen"),
  frame: count.describe("most recent frame that updated the cluster; 0 if there is none yet"),
  frameTimeMs: timeMs,
  answeredMs: timeMs
    .optional()
    .describe("when the cluster's sources last responded; absent if hosts push their own values"),
  silentSources: z
    .array(text)
    .readonly()
    .optional()
    .describe("the cluster's sources; present only if none of them is responding"),
});

const summariesStatus = z.object({
  kind: z.enum(["grid", "cluster"]),
  name: text,
  source: text,
  hostsUp: count,
  hostsDown: count.describe("number of hosts that are down; all hosts count as down if the summaries are stale"),
  metrics: count.describe("number of metrics that have a sum"),
  timeMs: timeMs.describe("when the summaries were read"),
});

const stores = z.array(
  z.object({
    name: text,
    isFailing: z.boolean(),
    behindMs: z.number().describe("age of the oldest sample that has not been stored yet"),
  }) satisfies z.ZodType<StoreStatus>,
);
const receivers = z.array(
  z.object({
    name: text,
    isFailing: z.boolean(),
    isUntested: z.boolean().optional(),
    queued: count,
  }) satisfies z.ZodType<ReceiverStatus>,
);

export const statusResponse = new JsonResponse("status", {
  version: text.describe("Grate version"),
  startedMs: timeMs,
  uptimeMs: z.number(),
  frame: count.describe("number of the newest frame"),
  sources: z.array(source),
  clusters: z.array(clusterStatus),
  summaries: z.array(summariesStatus).optional().describe("clusters and grids for which only summaries are available"),
  stores,
  receivers,
  faultCount: count.describe(
    "number of problems that prevent the collector from working; the control port has the details",
  ),
  noteCount: count,
  triggersWithoutData: z
    .array(z.string())
    .optional()
    .describe("built-in triggers that cannot fire because no source sends their metrics"),
});
export type Status = DeepReadonly<z.output<typeof statusResponse.schema>>;
export type ClusterStatus = DeepReadonly<z.output<typeof clusterStatus>>;
/** A grid or cluster for which only summaries are available. */
export type SummariesStatus = DeepReadonly<z.output<typeof summariesStatus>>;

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
  hosts: count.describe("number of known hosts, whether up or down"),
  hostNames: z.array(text).describe("host names; empty unless requested"),
  metrics: z.array(
    z.object({
      name: text,
      kind: z.enum(["number", "text"]),
      meta: metricMeta.optional().describe("metric metadata, as reported by the first host"),
      hosts: count.describe("number of hosts that currently have a value"),
    }),
  ),
});
export type ClusterMetadata = DeepReadonly<z.output<typeof clusterMetadata>>;

export const metadataResponse = new JsonResponse("metadata", { clusters: z.array(clusterMetadata) });

/** Returns the JSON Schemas of all JSON responses, keyed by verb, as formatted text. */
export function formatJsonSchemas(): string {
  const responses = [
    alertsResponse,
    triggersResponse,
    statusResponse,
    metadataResponse,
    differenceResponse,
    pickResponse,
  ];
  const schemas = responses.map(({ verb, schema }) => [verb, z.toJSONSchema(schema, { io: "input" })]);
  return `${JSON.stringify(Object.fromEntries(schemas), undefined, 2)}\n`;
}
