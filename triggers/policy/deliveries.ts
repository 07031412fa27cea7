import { getOrInsert } from "../../core/base/maps.js";
import type { Notice } from "../../core/model/alerts/alert.js";
import type { IncidentStatus } from "../../core/model/alerts/incident.js";
import type { AlertStates } from "../state/alert-states.js";
import { type FiredAlert, getDeliveredMs, type Incident } from "../state/incident.js";
import { formatReceiverFailure } from "../state/receiver-failure.js";

/**
 * Determines which notifications have reached their receivers at a given moment, and what became of the others. Pages,
 * commands and reports may say "notified" only on its authority.
 */
export class Deliveries {
  readonly #states: AlertStates;
  /** Creation time of the oldest queued notification, by incident and then by receiver. */
  #queued: Map<string, Map<string, number>> | undefined;

  constructor(states: AlertStates) {
    this.#states = states;
  }

  /** Lists the receivers that have accepted a notification about the incident, and those that still lack one. */
  summarize(incident: Incident): Pick<IncidentStatus, "notified" | "undelivered"> {
    const notified = [...incident.notified].flatMap(([receiver, state]) => {
      const lastMs = getDeliveredMs(state);
      return lastMs === 0 ? [] : [{ receiver, lastMs, isEnded: state.state === "ended" && lastMs >= state.lastMs }];
    });
    const receivers = new Set([...incident.notified.keys(), ...(this.#listQueued(incident)?.keys() ?? [])]);
    const undelivered = [...receivers].flatMap((receiver) => this.#findUndelivered(incident, receiver));
    return { notified, ...(undelivered.length > 0 && { undelivered }) };
  }

  /** Lists what became of the receiver's notifications about an alert. Returns undefined if none has been created. */
  listNotices(incident: Incident, { joined }: FiredAlert, receiver: string): Notice[] | undefined {
    const { known, unconfirmed } = incident.notified.get(receiver) ?? {};
    const atMs = known?.get(joined);
    if (atMs === undefined) return undefined;
    const undelivered = this.#findUndelivered(incident, receiver);
    if (unconfirmed?.has(joined) !== true) return [{ receiver, state: "sent", atMs }, ...undelivered];
    return undelivered.length > 0 ? undelivered : [{ receiver, state: "dropped", atMs }];
  }

  #findUndelivered(incident: Incident, receiver: string): Notice[] {
    const atMs = this.#listQueued(incident)?.get(receiver);
    if (atMs === undefined) {
      const { failure } = incident.notified.get(receiver) ?? {};
      return failure === undefined ? [] : [{ receiver, ...failure }];
    }
    const reason = formatReceiverFailure(this.#states.receiverFailures.get(receiver));
    return [{ receiver, state: "queued", atMs, ...(reason !== "" && { reason }) }];
  }

  #listQueued({ id }: Incident): ReadonlyMap<string, number> | undefined {
    if (this.#queued === undefined) {
      this.#queued = new Map();
      for (const { receiver, createdMs, reports } of this.#states.notifications.values()) {
        for (const { incident } of reports) {
          const byReceiver = getOrInsert(this.#queued, incident, () => new Map<string, number>());
          if (!byReceiver.has(receiver)) byReceiver.set(receiver, createdMs);
        }
      }
    }
    return this.#queued.get(id);
  }
}
