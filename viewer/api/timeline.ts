/** Types of what the time axis shows on all pages. */
import type { Severity } from "../../core/model/alerts/alert.js";
import type { Note } from "../../core/model/alerts/note.js";

export interface TimelineAnswer {
  /** Newest first. */
  readonly spans: readonly TimelineSpan[];
  /** Open notes, and others about this time. */
  readonly notes: readonly Note[];
  /** There were too many events to search, so the oldest alerts are missing. */
  readonly isCut: boolean;
}

export interface TimelineSpan {
  /** alert: an uninterrupted period in which alerts of one incident fired. */
  readonly kind: "alert" | "silence" | "maintenance";
  /** For an alert, the incident's id, which several spans may share; otherwise unique. */
  readonly id: string;
  /** "" except for alerts. */
  readonly trigger: string;
  readonly severity: Severity;
  /** "" if there is none, or more than one. */
  readonly cluster: string;
  /** For an alert, its hosts if all are in one cluster; otherwise patterns of hosts that are covered completely. */
  readonly hosts: readonly string[];
  /** "cn042", "40 hosts: cn[121-160]", "rack r1" */
  readonly place: string;
  /** Epoch ms. */
  readonly fromMs: number;
  /** Epoch ms; 0: not over yet. */
  readonly toMs: number;
  /** Acknowledged, or its notifications are held back. */
  readonly isHandled: boolean;
  /** It is still firing, but can wait: see `isQuiet` in core/model/alerts/incident.ts. */
  readonly isQuiet?: true;
}
