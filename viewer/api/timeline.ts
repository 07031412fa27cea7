/** Types for the items shown on every page's time axis. */
import type { Severity } from "../../core/model/alerts/alert.js";
import type { Note } from "../../core/model/alerts/note.js";

export interface TimelineResponse {
  /** Spans, newest first. */
  readonly spans: readonly TimelineSpan[];
  /** Open notes, and other notes that refer to this time range. */
  readonly notes: readonly Note[];
  /** Whether the oldest alerts are missing because there were too many events to search. */
  readonly isCut: boolean;
}

export interface TimelineSpan {
  /** An "alert" span is an uninterrupted period in which an incident's alerts were firing. */
  readonly kind: "alert" | "silence" | "maintenance";
  /** For an alert span, the incident's id, which several spans may share. For other kinds, a unique id. */
  readonly id: string;
  /** The trigger name for an alert span; otherwise "". */
  readonly trigger: string;
  readonly severity: Severity;
  /** The affected cluster; "" unless there is exactly one. */
  readonly cluster: string;
  /**
   * For an alert span, the affected hosts if they are all in one cluster. For a silence or maintenance period, patterns
   * for the hosts that it covers entirely.
   */
  readonly hosts: readonly string[];
  /** A description of the location, such as "cn042", "40 hosts: cn[121-160]" or "rack r1". */
  readonly place: string;
  /** Start time in epoch ms. */
  readonly fromMs: number;
  /** End time in epoch ms; 0 if the span is ongoing. */
  readonly toMs: number;
  /** Whether the incident is acknowledged or its notifications are suppressed. */
  readonly isHandled: boolean;
  /** Set if the incident is still firing but is not urgent. See `isQuiet` in core/model/alerts/incident.ts. */
  readonly isQuiet?: true;
}
