import { z } from "zod";
import { printable, printableName } from "../../core/base/printable.js";
import { Rejection } from "../../core/base/rejection.js";
import { formatLocalTime } from "../../core/chart/time-zone.js";
import { compileNamePatterns } from "../../core/config/host-pattern.js";
import { COSTLY_PATTERNS_MESSAGE, isCheapToMatch, namePatterns, singleLine } from "../../core/control-port/fields.js";
import { parseBody } from "../../core/control-port/parse-body.js";
import { COLLECTOR_LABEL, isAboutCollector, UNSILENCEABLE_MESSAGE } from "../../core/model/alerts/collector-alert.js";
import { COMMON_LOCATION_LENGTH_MAX, formatCommonLocation } from "../../core/model/alerts/common-location.js";
import {
  type AcknowledgedIncident,
  type Acknowledgement,
  formatAcknowledgement,
  type IncidentStatus,
  type SilencePreview,
  type SilenceStatus,
} from "../../core/model/alerts/incident.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { DAY_MS, formatDuration, MINUTE_MS } from "../../core/model/util/duration.js";
import type { CommandsConfig } from "../actions/config.js";
import { type Incident, toIncidentSubject } from "../state/incident.js";
import { type AlertFilter, estimateFilterCost, formatFilter, getCoveredHosts, type Silence } from "../state/silence.js";
import { type Changes, NO_SUBJECT } from "./changes.js";
import type { Notes } from "./notes.js";
import type { Policy } from "./policy.js";
import { type PreviewOptions, previewSilence } from "./silence-preview.js";

const YEAR_MS = 365 * DAY_MS;
const PATTERN_LENGTH_MAX = 512;
const TEXT_LENGTH_MAX = 500;
/** Maximum length of a response. The journal retains responses for a while in case a request is retried. */
const RESPONSE_LENGTH_MAX = 10_000;

const LABELS_MAX = 20;
/** Limits on all current and future silences together, each of which is matched against every alert. */
const SILENCES_MAX = 5_000;
const TOTAL_COST_MAX = 1_000;

const silenceSchema = z.strictObject({
  kind: z.enum(["silence", "maintenance"]).default("silence"),
  hosts: namePatterns().optional(),
  clusters: namePatterns().optional(),
  triggers: namePatterns().optional(),
  labels: z
    .record(z.string().min(1).max(PATTERN_LENGTH_MAX), z.string().max(PATTERN_LENGTH_MAX, { abort: true }))
    .refine((labels) => Object.keys(labels).length <= LABELS_MAX, `expected at most ${LABELS_MAX} labels`)
    .refine((labels) => isCheapToMatch(Object.entries(labels).flat()), COSTLY_PATTERNS_MESSAGE)
    .optional(),
  /** Start time in epoch ms; defaults to now. */
  fromMs: z.number().int().nonnegative().optional(),
  forMs: z.number().int().min(MINUTE_MS).max(YEAR_MS),
  why: singleLine(TEXT_LENGTH_MAX).min(1, "a reason is required"),
  /** Whether the user has confirmed a silence that is larger than usual. */
  isConfirmed: z.boolean().default(false),
});

const endSchema = z.strictObject({ id: z.string().min(1).max(100) });

const createIncidentIdSchema = () => z.string().min(1).max(100);
/**
 * Creates the schema for the timestamp (`atMs`) of the acknowledgement that the user saw, if any. The request fails
 * with a conflict if someone else has acknowledged the incident since then.
 */
const createAcknowledgedMsSchema = () => z.number().int().nonnegative().optional();

const acknowledgeSchema = z.strictObject({
  incident: createIncidentIdSchema(),
  /** The incident version that the user saw. The acknowledgement does not cover alerts that fired later. */
  version: z.number().int().nonnegative(),
  /** If omitted, the note is left unchanged. */
  note: singleLine(TEXT_LENGTH_MAX).optional(),
  /**
   * How long the acknowledgement lasts. By default, it lasts one day for critical incidents and until resolution for
   * all others.
   */
  forMs: z.number().int().min(MINUTE_MS).max(YEAR_MS).optional(),
  acknowledgedMs: createAcknowledgedMsSchema(),
});

const withdrawAcknowledgementSchema = z.strictObject({
  incident: createIncidentIdSchema(),
  acknowledgedMs: createAcknowledgedMsSchema(),
});

const resumeSchema = z.strictObject({ command: z.string().min(1).max(100) });

export interface OperationsOptions extends PreviewOptions {
  readonly changes: Changes;
  readonly policy: Pick<Policy, "incidents" | "silences" | "allSilences">;
  readonly notes: Notes;
  /** Whether the trigger's alerts are about the collector itself. */
  readonly isCollectorTrigger: (name: string) => boolean;
  readonly commands: CommandsConfig["commands"];
  /** An IANA time zone name. */
  readonly timezone: string;
}

/**
 * Applies user-initiated changes to alerts: silences, maintenance periods and acknowledgements. Each operation returns
 * a description of its effects.
 */
export class Operations {
  readonly #options: OperationsOptions;

  constructor(options: OperationsOptions) {
    this.#options = options;
  }

  get notes(): Notes {
    return this.#options.notes;
  }

  /**
   * Previews the effects of a silence without creating it.
   * @throws Rejection
   */
  preview(body: unknown, by: string): SilencePreview {
    return previewSilence(this.#parseSilence(body, by).silence, this.#options);
  }

  /**
   * Creates a silence or a maintenance period and returns its effects.
   * @throws Rejection
   */
  silence(body: unknown, by: string, requestId?: string): SilencePreview & { readonly silence: SilenceStatus } {
    const { states, changes, policy, nowMs } = this.#options;
    const id = changes.apply("silence", requestId, (transaction) => {
      const { silence, isConfirmed } = this.#parseSilence(body, by);
      this.#checkCapacity(silence.filter);
      const { doubt } = previewSilence(silence, this.#options);
      if (doubt !== "" && !isConfirmed) throw new Rejection("unconfirmed", doubt);
      const { id, kind, why, filter } = silence;
      const from = new Date(silence.fromMs).toISOString();
      const until = new Date(silence.untilMs).toISOString();
      const description = printableName(formatFilter(filter));
      transaction.add({ k: "silence", silence });
      const details = { by, why, silence: id, kind, what: description, from, until, ...getCoveredHosts(filter) };
      transaction.event("silenced", NO_SUBJECT, `${by} silenced ${description} until ${until}: ${why}`, details);
      return id;
    });
    const silence = states.silences.get(id);
    const status = policy.silences(states, nowMs()).find((entry) => entry.id === id);
    if (silence === undefined || status === undefined) {
      throw new Rejection("conflict", "this silence was created but has since ended");
    }
    return { ...previewSilence(silence, this.#options), silence: status };
  }

  /**
   * Cancels a silence.
   * @returns a description of what the silence covered, and a request body that recreates the silence (omitted if the
   *   host list is too long)
   * @throws Rejection
   */
  cancelSilence(body: unknown, by: string, requestId?: string): { readonly ended: string; readonly again?: object } {
    const { states, changes } = this.#options;
    const response = changes.apply("silence/end", requestId, (transaction) => {
      const { id } = parseBody(endSchema, body);
      const silence = states.silences.get(id);
      if (silence === undefined) {
        throw new Rejection(
          "conflict",
          `there is no silence ${printableName(id)}; it may have expired or been cancelled`,
        );
      }
      const description = printableName(formatFilter(silence.filter));
      transaction.add({ k: "silence-ended", id });
      transaction.event("silence-ended", NO_SUBJECT, `${by} cancelled the silence for ${description}`, {
        by,
        silence: id,
      });
      const { kind, filter, fromMs, untilMs, why } = silence;
      const recreateBody = { kind, ...filter, fromMs, forMs: untilMs - fromMs, why, isConfirmed: true };
      const fullResponse = JSON.stringify({ ended: description, again: recreateBody });
      return fullResponse.length > RESPONSE_LENGTH_MAX ? JSON.stringify({ ended: description }) : fullResponse;
    });
    return JSON.parse(response);
  }

  /**
   * Acknowledges the alerts of an incident that the user saw.
   * @returns the incident, and the number of alerts that were added after the user saw it
   * @throws Rejection
   */
  acknowledge(body: unknown, by: string, requestId?: string): AcknowledgedIncident {
    const { incident: id, version, note: givenNote, forMs, acknowledgedMs } = parseBody(acknowledgeSchema, body);
    this.#options.changes.apply("acknowledge", requestId, (transaction) => {
      const incident = this.#getIncident(id);
      const { trigger, severity, acknowledgement: previous, firing, clearedMs } = incident;
      if (clearedMs > 0) throw new Rejection("conflict", `resolved at ${this.#formatTime(clearedMs)}`);
      const seen = [...firing.values()].filter(({ sequence }) => sequence <= version);
      if (seen.length === 0) {
        throw new Rejection(
          "conflict",
          "the alerts that were shown have ended and others have started: review the incident again",
        );
      }
      if (previous !== undefined && previous.by !== by) this.#checkSeen(previous, acknowledgedMs);
      const note = givenNote ?? previous?.note ?? "";
      const atMs = transaction.nowMs;
      const durationMs = forMs ?? (severity === "critical" ? DAY_MS : undefined);
      const untilMs = durationMs === undefined ? 0 : atMs + durationMs;
      const covers = [...new Set([...(previous?.covers ?? []), ...seen.map(({ joined }) => joined)])];
      transaction.add({ k: "acknowledged", id, acknowledgement: { by, note, atMs, untilMs, covers } });
      const until = durationMs === undefined ? "until it is resolved" : `for ${formatDuration(durationMs)}`;
      const place = printable(formatCommonLocation(seen.map((alert) => alert.labels)), COMMON_LOCATION_LENGTH_MAX);
      const message = `${by} acknowledged ${trigger} on ${place} ${until}${note === "" ? "" : `: ${note}`}`;
      transaction.event("acknowledged", toIncidentSubject(incident), message, { by, note, version: String(version) });
      return id;
    });
    const incident = this.#getStatus(id);
    return { incident, joined: incident.firing - (incident.acknowledgement?.covered ?? 0) };
  }

  /**
   * Withdraws the acknowledgement of an incident.
   * @throws Rejection
   */
  withdrawAcknowledgement(body: unknown, by: string, requestId?: string): { readonly incident: IncidentStatus } {
    const { incident: id, acknowledgedMs } = parseBody(withdrawAcknowledgementSchema, body);
    this.#options.changes.apply("acknowledge/end", requestId, (transaction) => {
      const incident = this.#getIncident(id);
      const { trigger, acknowledgement } = incident;
      if (acknowledgement === undefined) throw new Rejection("conflict", `${trigger} is not acknowledged`);
      if (acknowledgedMs !== undefined) this.#checkSeen(acknowledgement, acknowledgedMs);
      transaction.add({ k: "acknowledged", id });
      const message = `${by} withdrew the acknowledgement of ${trigger}`;
      transaction.event("acknowledged", toIncidentSubject(incident), message, { by, ended: "true" });
      return id;
    });
    return { incident: this.#getStatus(id) };
  }

  /**
   * Resumes a suspended command and releases the hosts for which there is nothing to undo. Call this after fixing
   * whatever made the command ineffective.
   * @throws Rejection
   */
  resume(body: unknown, by: string, requestId?: string): { readonly command: string; readonly freed: string } {
    const { command } = parseBody(resumeSchema, body);
    const { states, changes, commands } = this.#options;
    const config = Object.hasOwn(commands, command) ? commands[command] : undefined;
    if (config === undefined) {
      const known = Object.keys(commands).join(", ") || "none";
      throw new Rejection(
        "invalid",
        `there is no command ${printableName(command)}, expected one of those configured: ${known}`,
      );
    }
    const releasedHosts = changes.apply("command/resume", requestId, (transaction) => {
      const releasedRuns = [...states.commands.runs.values()].filter(
        ({ job, phase }) =>
          job.command === command && (phase === "failed" || (phase === "worked" && config.undo === undefined)),
      );
      transaction.add({ k: "command-unhelpful", command, runs: 0, lastMs: 0 });
      for (const { job } of releasedRuns) transaction.add({ k: "command-done", id: job.id });
      transaction.event("command-resumed", NO_SUBJECT, `${by} resumed ${command}`, { by, command });
      return foldHosts(releasedRuns.map(({ job }) => printableName(job.labels["host"] ?? "")));
    });
    return { command, freed: releasedHosts };
  }

  #getIncident(id: string): Incident {
    const incident = this.#options.states.incidents.get(id);
    if (incident !== undefined) return incident;
    throw new Rejection("conflict", `there is no incident ${printableName(id)}; it may have ended`);
  }

  #getStatus(id: string): IncidentStatus {
    const { states, policy, nowMs } = this.#options;
    const { id: known } = this.#getIncident(id);
    return policy.incidents(states, nowMs()).find((status) => status.id === known) as IncidentStatus;
  }

  /**
   * Detects a concurrent acknowledgement.
   * @throws Rejection if the user has not seen this acknowledgement
   */
  #checkSeen(acknowledgement: Acknowledgement, seenMs: number | undefined): void {
    const { atMs } = acknowledgement;
    if (atMs === seenMs) return;
    throw new Rejection("conflict", formatAcknowledgement(acknowledgement, ` at ${this.#formatTime(atMs)}`));
  }

  #formatTime(timeMs: number): string {
    return formatLocalTime(timeMs, this.#options.nowMs(), this.#options.timezone);
  }

  #parseSilence(body: unknown, by: string): { silence: Silence; isConfirmed: boolean } {
    const { limits, nowMs, changes } = this.#options;
    const atMs = nowMs();
    const { kind, fromMs = atMs, forMs, why, isConfirmed, ...filter } = parseBody(silenceSchema, body);
    if (Object.keys(filter).length === 0) {
      throw new Rejection("invalid", "a silence must specify at least one host, cluster, trigger or label");
    }
    this.#checkSilenceable(filter);
    if (forMs > limits.longestMs) {
      throw new Rejection("invalid", `a silence can last at most ${formatDuration(limits.longestMs)}`);
    }
    const untilMs = fromMs + forMs;
    if (untilMs <= atMs) throw new Rejection("invalid", "the end time is in the past");
    if (fromMs - atMs > YEAR_MS) throw new Rejection("invalid", "the start time must be within one year");
    const id = changes.generateId("s");
    return { silence: { id, kind, filter, fromMs: Math.max(fromMs, atMs), untilMs, by, why }, isConfirmed };
  }

  /**
   * Checks that one more silence would not slow down alerting.
   * @throws Rejection
   */
  #checkCapacity(filter: AlertFilter): void {
    const silences = [...this.#options.states.silences.values()];
    if (silences.length >= SILENCES_MAX)
      throw new Rejection("conflict", `there are ${SILENCES_MAX} silences, which is the limit; cancel some first`);
    const cost = estimateFilterCost(filter);
    if (cost === 0 || silences.reduce((sum, other) => sum + estimateFilterCost(other.filter), cost) <= TOTAL_COST_MAX)
      return;
    throw new Rejection("conflict", "too many silences have wildcards or host lists; cancel some, or name each host");
  }

  /**
   * Checks that a filter does not single out alerts about the collector. A broad pattern such as * is allowed, because
   * it has an effect on other alerts.
   * @throws Rejection
   */
  #checkSilenceable({ triggers: patterns = [], labels = {}, hosts }: AlertFilter): void {
    const { triggers, isCollectorTrigger } = this.#options;
    const pattern = patterns.find((candidate) => {
      const names = triggers.filter(compileNamePatterns([candidate]));
      return names.length > 0 && names.every(isCollectorTrigger);
    });
    const hasLabel = hosts === undefined && isAboutCollector(labels);
    if (pattern === undefined && !hasLabel) return;
    const what = pattern === undefined ? `label ${COLLECTOR_LABEL}` : `trigger ${printableName(pattern)}`;
    throw new Rejection("invalid", `${what}: ${UNSILENCEABLE_MESSAGE}; acknowledge the incident to stop its reminders`);
  }
}
