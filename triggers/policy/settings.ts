/** What the policy needs from the configuration. */
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import type { Note } from "../../core/model/alerts/note.js";
import { Calendar } from "./calendar.js";
import { filterOf, type PolicyConfig } from "./config.js";
import { type RoutedTrigger, routing } from "./routes.js";
import { type PlannedAbsence, Suppression, type SuppressionOptions } from "./suppression.js";

/** What the policy can ask. Defaults: no host is known or absent on purpose, no command runs, only hosts measure themselves. */
export interface PolicyContext extends Partial<Pick<SuppressionOptions, "isMeasuredElsewhere">> {
  readonly absenceReason?: PlannedAbsence;
  /** Whether commands of the incident with this id may still fail. */
  readonly isAwaited?: (incident: string) => boolean;
  /** Duty rosters. */
  readonly duty?: {
    readonly names: readonly string[];
    /** @returns the people on duty at that time for a roster, otherwise the receiver itself */
    peopleOf(receiver: string, nowMs: number): readonly string[];
  };
  /** Labels of every known host. */
  readonly hosts?: () => Iterable<AlertLabels>;
  /** Receivers that show who has acknowledged an incident. */
  readonly chats?: readonly string[];
  readonly openNotes?: () => readonly Note[];
}

export type PolicySettings = ReturnType<typeof policySettings>;

/** @param receivers names of all receivers */
export function policySettings(
  { notifications, routes, inhibit, maintenance }: PolicyConfig,
  triggers: ReadonlyMap<string, RoutedTrigger>,
  receivers: readonly string[],
  { returnMs }: { readonly returnMs: number },
  context: PolicyContext = {},
) {
  const { absenceReason = () => undefined, isMeasuredElsewhere = () => false } = context;
  const { isAwaited = () => false, hosts = () => [], openNotes = () => [], chats = [], duty } = context;
  const { timezone, "quiet-hours": quiet } = notifications;
  return {
    triggers,
    receivers: new Set(receivers),
    chats: new Set(chats),
    findRoutes: routing(routes, [...receivers, ...(duty?.names ?? [])]),
    suppression: new Suppression({
      inhibitions: inhibit,
      maintenance: maintenance.map(({ at, for: durationMs, on, why }) => ({
        calendar: new Calendar({ at, durationMs, timezone }),
        filter: filterOf(on),
        why,
      })),
      isPlanned: absenceReason,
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
    duty: duty?.names.length === 0 ? undefined : duty,
    hosts,
    openNotes,
  };
}
