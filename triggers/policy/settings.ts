/** Policy settings derived from the configuration. */
import type { Note } from "../../core/model/alerts/note.js";
import type { HostPresence } from "../engine/places.js";
import { Calendar } from "./calendar.js";
import { type PolicyConfig, toAlertFilter } from "./config.js";
import type { FindNode } from "./out-of-service.js";
import { createRouter, type RoutedTrigger } from "./routes.js";
import { Suppression, type SuppressionOptions } from "./suppression.js";

/**
 * Lookups available to the policy. The defaults assume no known hosts, no planned absences, no running commands, and no
 * hosts measured by other devices.
 */
export interface PolicyContext extends Partial<Pick<SuppressionOptions, "isMeasuredElsewhere" | "findExplanation">> {
  /** Looks up a host in the scheduler. */
  readonly findNode?: FindNode;
  /** Whether the incident with this ID still has commands that could fail. */
  readonly isAwaited?: (incident: string) => boolean;
  /** Duty rosters. */
  readonly duty?: {
    readonly names: readonly string[];
    /** Returns the people on duty at the given time for a roster, otherwise the receiver itself. */
    resolveReceiver(receiver: string, nowMs: number): readonly string[];
    /** Whether the receiver has shifts in a roster, but none at the given time. */
    isOffDuty(receiver: string, nowMs: number): boolean;
  };
  /** Whether only some of the receiver's recipients are failing. */
  readonly isPartlyFailing?: (receiver: string) => boolean;
  /** Returns every known host, and whether it is silent. */
  readonly presence?: () => readonly HostPresence[];
  /** Receivers that show who has acknowledged an incident. */
  readonly chats?: readonly string[];
  /** Receivers that get every start and end of an alert at once. */
  readonly unpaced?: readonly string[];
  readonly openNotes?: () => readonly Note[];
}

const DRAIN_INHIBITION = { by: ["many-hosts-drained"], suppresses: ["host-drained"], equal: ["cluster", "host"] };

export type PolicySettings = ReturnType<typeof createPolicySettings>;

/**
 * Builds the policy's routes, suppression rules, timing and calendars from the configuration.
 * @param receivers names of all receivers
 */
export function createPolicySettings(
  { notifications, routes, inhibit, maintenance }: PolicyConfig,
  triggers: ReadonlyMap<string, RoutedTrigger>,
  receivers: readonly string[],
  { returnMs }: { readonly returnMs: number },
  context: PolicyContext = {},
) {
  const { findExplanation = () => undefined, findNode = () => undefined, isMeasuredElsewhere = () => false } = context;
  const { isAwaited = () => false, presence = () => [], openNotes = () => [], chats = [], duty } = context;
  const { timezone, "quiet-hours": quiet } = notifications;
  const unpaced = new Set(context.unpaced);
  return {
    triggers,
    unpaced,
    receivers: new Set(receivers),
    chats: new Set(chats),
    findRoutes: createRouter(routes, [...receivers, ...(duty?.names ?? [])], unpaced),
    suppression: new Suppression({
      inhibitions: [...inhibit, DRAIN_INHIBITION],
      maintenance: maintenance.map(({ at, for: durationMs, on, why }) => ({
        calendar: new Calendar({ at, durationMs, timezone }),
        filter: toAlertFilter(on),
        why,
      })),
      findExplanation,
      aboutInactivity: new Set(
        [...triggers].flatMap(([name, { isAboutInactivity }]) => (isAboutInactivity ? [name] : [])),
      ),
      isMeasuredElsewhere,
      despiteAbsence: new Set([...triggers].flatMap(([name, { despiteAbsence }]) => (despiteAbsence ? [name] : []))),
    }),
    timing: {
      groupWaitMs: notifications["group-wait"],
      repeatMs: notifications.repeat,
      clearedForMs: notifications["cleared-for"],
      calmForMs: notifications["calm-for"],
      returnMs,
    },
    quietHours: quiet && new Calendar({ at: quiet.at, durationMs: quiet.for, timezone }),
    weekly: new Calendar({ at: notifications.weekly, durationMs: 0, timezone }),
    timezone,
    perHour: notifications["per-hour"],
    isAwaited,
    isPartlyFailing: context.isPartlyFailing ?? (() => false),
    duty: duty?.names.length === 0 ? undefined : duty,
    presence,
    openNotes,
    findNode,
  };
}
