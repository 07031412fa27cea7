/** Changes that people make to alerts: silences, maintenance, acknowledgements. Each change returns its consequences. */
import { z } from "zod";
import { printable, printableName } from "../../core/base/printable.js";
import { Rejection } from "../../core/base/rejection.js";
import { clockText } from "../../core/chart/time-zone.js";
import { lineOf, namePatterns } from "../../core/control-port/fields.js";
import { parsedBody } from "../../core/control-port/parsed-body.js";
import { COMMON_PLACE_LENGTH_MAX, commonPlace } from "../../core/model/alerts/common-place.js";
import {
  type AcknowledgedIncident,
  type Acknowledgement,
  acknowledgementText,
  type IncidentStatus,
  type SilencePreview,
  type SilenceStatus,
} from "../../core/model/alerts/incident.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { DAY_MS, formatDuration, MINUTE_MS } from "../../core/model/util/duration.js";
import type { CommandsConfig } from "../actions/config.js";
import { type Incident, incidentSubject } from "../state/incident.js";
import { coveredHosts, filterText, type Silence } from "../state/silence.js";
import { type Changes, NOBODY } from "./changes.js";
import type { Notes } from "./notes.js";
import type { Policy } from "./policy.js";
import { type PreviewOptions, previewSilence } from "./silence-preview.js";

const YEAR_MS = 365 * DAY_MS;
const PATTERN_LENGTH_MAX = 512;
const TEXT_LENGTH_MAX = 500;
/** The journal keeps answers for a while, for repeated requests. */
const ANSWER_LENGTH_MAX = 10_000;

const silenceSchema = z.strictObject({
  kind: z.enum(["silence", "maintenance"]).default("silence"),
  hosts: namePatterns().optional(),
  clusters: namePatterns().optional(),
  triggers: namePatterns().optional(),
  labels: z.record(z.string().min(1).max(PATTERN_LENGTH_MAX), z.string().max(PATTERN_LENGTH_MAX)).optional(),
  /** Epoch ms; default: now. */
  fromMs: z.number().int().nonnegative().optional(),
  forMs: z.number().int().min(MINUTE_MS).max(YEAR_MS),
  why: lineOf(TEXT_LENGTH_MAX).min(1, "expected a reason"),
  /** Whether the person has confirmed a silence that is larger than usual. */
  isConfirmed: z.boolean().default(false),
});

const endSchema = z.strictObject({ id: z.string().min(1).max(100) });

const incidentId = () => z.string().min(1).max(100);
/** `atMs` of the acknowledgement that the person saw, if any. If somebody else has acknowledged since, that is a conflict. */
const acknowledgedMs = () => z.number().int().nonnegative().optional();

const acknowledgeSchema = z.strictObject({
  incident: incidentId(),
  /** The version that the person saw: alerts that fired later are not covered. */
  version: z.number().int().nonnegative(),
  /** Default: unchanged. */
  note: lineOf(TEXT_LENGTH_MAX).optional(),
  /** Default: a day for critical incidents, otherwise until the incident ends. */
  forMs: z.number().int().min(MINUTE_MS).max(YEAR_MS).optional(),
  acknowledgedMs: acknowledgedMs(),
});

const endAcknowledgementSchema = z.strictObject({ incident: incidentId(), acknowledgedMs: acknowledgedMs() });

const resumeSchema = z.strictObject({ command: z.string().min(1).max(100) });

export interface OperationsOptions extends PreviewOptions {
  readonly changes: Changes;
  readonly policy: Pick<Policy, "incidents" | "silences" | "allSilences">;
  readonly notes: Notes;
  readonly commands: CommandsConfig["commands"];
  /** From the IANA database. */
  readonly timezone: string;
}

export class Operations {
  readonly #options: OperationsOptions;

  constructor(options: OperationsOptions) {
    this.#options = options;
  }

  get notes(): Notes {
    return this.#options.notes;
  }

  /** @throws Rejection */
  preview(body: unknown, by: string): SilencePreview {
    return previewSilence(this.#silenceOf(body, by).silence, this.#options);
  }

  /** @throws Rejection */
  silence(body: unknown, by: string, requestId?: string): SilencePreview & { readonly silence: SilenceStatus } {
    const { states, changes, policy, nowMs } = this.#options;
    const id = changes.make("silence", requestId, (transaction) => {
      const { silence, isConfirmed } = this.#silenceOf(body, by);
      const { doubt } = previewSilence(silence, this.#options);
      if (doubt !== "" && !isConfirmed) throw new Rejection("unconfirmed", doubt);
      const { id, kind, why, filter } = silence;
      const from = new Date(silence.fromMs).toISOString();
      const until = new Date(silence.untilMs).toISOString();
      const what = printableName(filterText(filter));
      transaction.add({ k: "silence", silence });
      const details = { by, why, silence: id, kind, what, from, until, ...coveredHosts(filter) };
      transaction.event("silenced", NOBODY, `${by} silenced ${what} until ${until}: ${why}`, details);
      return id;
    });
    const silence = states.silences.get(id);
    const status = policy.silences(states, nowMs()).find((one) => one.id === id);
    if (silence === undefined || status === undefined) {
      throw new Rejection("conflict", "this silence was made, and has ended since");
    }
    return { ...previewSilence(silence, this.#options), silence: status };
  }

  /**
   * @returns what the silence was for, and a request body that creates it again, unless it lists too many hosts
   * @throws Rejection
   */
  endSilence(body: unknown, by: string, requestId?: string): { readonly ended: string; readonly again?: object } {
    const { states, changes } = this.#options;
    const answer = changes.make("silence/end", requestId, (transaction) => {
      const { id } = parsedBody(endSchema, body);
      const silence = states.silences.get(id);
      if (silence === undefined) {
        throw new Rejection("conflict", `there is no silence ${printableName(id)}; it may have ended`);
      }
      const what = printableName(filterText(silence.filter));
      transaction.add({ k: "silence-ended", id });
      transaction.event("silence-ended", NOBODY, `${by} ended the silence for ${what}`, { by, silence: id });
      const { kind, filter, fromMs, untilMs, why } = silence;
      const again = { kind, ...filter, fromMs, forMs: untilMs - fromMs, why, isConfirmed: true };
      const whole = JSON.stringify({ ended: what, again });
      return whole.length > ANSWER_LENGTH_MAX ? JSON.stringify({ ended: what }) : whole;
    });
    return JSON.parse(answer);
  }

  /**
   * Covers the alerts that the person saw.
   * @returns the incident, and how many alerts have joined since then
   * @throws Rejection
   */
  acknowledge(body: unknown, by: string, requestId?: string): AcknowledgedIncident {
    const { incident: id, version, note: given, forMs, acknowledgedMs } = parsedBody(acknowledgeSchema, body);
    this.#options.changes.make("acknowledge", requestId, (transaction) => {
      const incident = this.#incidentOf(id);
      const { trigger, severity, acknowledgement: before, firing, clearedMs } = incident;
      if (clearedMs > 0) throw new Rejection("conflict", `resolved at ${this.#clock(clearedMs)}`);
      const seen = [...firing.values()].filter(({ sequence }) => sequence <= version);
      if (seen.length === 0) {
        throw new Rejection("conflict", "the alerts that were shown have ended, and others have begun: look again");
      }
      if (before !== undefined && before.by !== by) this.#checkSeen(before, acknowledgedMs);
      const note = given ?? before?.note ?? "";
      const atMs = transaction.nowMs;
      const lastsMs = forMs ?? (severity === "critical" ? DAY_MS : undefined);
      const untilMs = lastsMs === undefined ? 0 : atMs + lastsMs;
      const covers = [...new Set([...(before?.covers ?? []), ...seen.map(({ joined }) => joined)])];
      transaction.add({ k: "acknowledged", id, acknowledgement: { by, note, atMs, untilMs, covers } });
      const until = lastsMs === undefined ? "until it is over" : `for ${formatDuration(lastsMs)}`;
      const place = printable(commonPlace(seen.map((alert) => alert.labels)), COMMON_PLACE_LENGTH_MAX);
      const message = `${by} acknowledged ${trigger} on ${place} ${until}${note === "" ? "" : `: ${note}`}`;
      transaction.event("acknowledged", incidentSubject(incident), message, { by, note, version: String(version) });
      return id;
    });
    const incident = this.#statusOf(id);
    return { incident, joined: incident.firing - (incident.acknowledgement?.covered ?? 0) };
  }

  /** @throws Rejection */
  endAcknowledgement(body: unknown, by: string, requestId?: string): { readonly incident: IncidentStatus } {
    const { incident: id, acknowledgedMs } = parsedBody(endAcknowledgementSchema, body);
    this.#options.changes.make("acknowledge/end", requestId, (transaction) => {
      const incident = this.#incidentOf(id);
      const { trigger, acknowledgement } = incident;
      if (acknowledgement === undefined) throw new Rejection("conflict", `${trigger} is not acknowledged`);
      if (acknowledgedMs !== undefined) this.#checkSeen(acknowledgement, acknowledgedMs);
      transaction.add({ k: "acknowledged", id });
      const message = `${by} withdrew the acknowledgement of ${trigger}`;
      transaction.event("acknowledged", incidentSubject(incident), message, { by, ended: "true" });
      return id;
    });
    return { incident: this.#statusOf(id) };
  }

  /**
   * Call this when the reason why a command did not help is fixed: it may run again, and hosts without an undo are released.
   * @throws Rejection
   */
  resume(body: unknown, by: string, requestId?: string): { readonly command: string; readonly freed: string } {
    const { command } = parsedBody(resumeSchema, body);
    const { states, changes, commands } = this.#options;
    const config = Object.hasOwn(commands, command) ? commands[command] : undefined;
    if (config === undefined) {
      const known = Object.keys(commands).join(", ") || "none";
      throw new Rejection(
        "invalid",
        `there is no command ${printableName(command)}, expected one of those configured: ${known}`,
      );
    }
    const freed = changes.make("command/resume", requestId, (transaction) => {
      const free = [...states.commands.runs.values()].filter(
        ({ job, phase }) =>
          job.command === command && (phase === "failed" || (phase === "worked" && config.undo === undefined)),
      );
      transaction.add({ k: "command-unhelpful", command, runs: 0, lastMs: 0 });
      for (const { job } of free) transaction.add({ k: "command-done", id: job.id });
      transaction.event("command-resumed", NOBODY, `${by} resumed ${command}`, { by, command });
      return foldHosts(free.map(({ job }) => printableName(job.labels["host"] ?? "")));
    });
    return { command, freed };
  }

  #incidentOf(id: string): Incident {
    const incident = this.#options.states.incidents.get(id);
    if (incident !== undefined) return incident;
    throw new Rejection("conflict", `there is no incident ${printableName(id)}; it may be over`);
  }

  #statusOf(id: string): IncidentStatus {
    const { states, policy, nowMs } = this.#options;
    const { id: known } = this.#incidentOf(id);
    return policy.incidents(states, nowMs()).find((status) => status.id === known) as IncidentStatus;
  }

  /** @throws Rejection if the person has not seen this acknowledgement */
  #checkSeen(acknowledgement: Acknowledgement, seenMs: number | undefined): void {
    const { atMs } = acknowledgement;
    if (atMs === seenMs) return;
    throw new Rejection("conflict", acknowledgementText(acknowledgement, ` at ${this.#clock(atMs)}`));
  }

  #clock(timeMs: number): string {
    return clockText(timeMs, this.#options.nowMs(), this.#options.timezone);
  }

  #silenceOf(body: unknown, by: string): { silence: Silence; isConfirmed: boolean } {
    const { limits, nowMs, changes } = this.#options;
    const atMs = nowMs();
    const { kind, fromMs = atMs, forMs, why, isConfirmed, ...filter } = parsedBody(silenceSchema, body);
    if (Object.keys(filter).length === 0) {
      throw new Rejection(
        "invalid",
        "expected hosts, a cluster, a trigger or a label: a silence needs at least one of them",
      );
    }
    if (forMs > limits.longestMs) {
      throw new Rejection("invalid", `a silence can last at most ${formatDuration(limits.longestMs)}`);
    }
    const untilMs = fromMs + forMs;
    if (untilMs <= atMs) throw new Rejection("invalid", "its end is in the past");
    if (fromMs - atMs > YEAR_MS) throw new Rejection("invalid", "expected a start within a year");
    const id = changes.newId("s");
    return { silence: { id, kind, filter, fromMs: Math.max(fromMs, atMs), untilMs, by, why }, isConfirmed };
  }
}
