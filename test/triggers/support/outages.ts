/** Plays outages in a cluster with the built-in triggers and the default notification settings. */
import { formatNotification } from "../../../triggers/notify/text.js";
import { SITE } from "../notify/notifications.js";
import { Harness, START_MS } from "./harness.js";
import { TestTable } from "./table.js";

export const FRAME_S = 15;

/** A period in which a host sends nothing, in seconds since the start. Hosts are numbered from 1. */
export interface Loss {
  readonly host: number;
  readonly fromS: number;
  readonly untilS: number;
}

/** Returns the name of the host with this number, such as "n0007". */
export const formatHost = (host: number) => `n${String(host).padStart(4, "0")}`;

/** Lists the numbers from `first` to `last`. */
export const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, i) => first + i);

/** Creates the losses of hosts that fail one after the other within `overS`. */
export function lose(hosts: readonly number[], fromS: number, overS = 0, untilS = Number.POSITIVE_INFINITY): Loss[] {
  return hosts.map((host, i) => ({ host, fromS: fromS + (overS * i) / Math.max(1, hosts.length - 1), untilS }));
}

/** A cluster named khab whose hosts fail and recover as scheduled. */
export class FailingCluster {
  h: Harness;
  readonly #size: number;
  readonly #losses: readonly Loss[];
  #nextS = 0;

  private constructor(h: Harness, size: number, losses: readonly Loss[]) {
    this.h = h;
    this.#size = size;
    this.#losses = losses;
  }

  /**
   * Starts alerting for the cluster.
   * @param rackSize 0 if the hosts have no labels; otherwise, racks are numbered from 1
   */
  static async start(size: number, rackSize: number, losses: readonly Loss[]): Promise<FailingCluster> {
    const racks = range(1, rackSize === 0 ? 0 : Math.ceil(size / rackSize)).map((rack) => [
      rack,
      [`n[${formatHost((rack - 1) * rackSize + 1).slice(1)}-${formatHost(rack * rackSize).slice(1)}]`],
    ]);
    const table = new TestTable("khab", size);
    for (const host of range(1, size)) table.set(formatHost(host), "x", 1, START_MS);
    const labels = { rack: Object.fromEntries(racks) };
    const h = await Harness.started({ triggers: [], builtIn: {}, notifications: {}, table, labels });
    return new FailingCluster(h, size, losses);
  }

  /** Sends frames up to the given second, and calls `onFrame` after each. */
  async runUntil(untilS: number, onFrame?: (atS: number) => void): Promise<void> {
    for (; this.#nextS <= untilS; this.#nextS += FRAME_S) {
      const atS = this.#nextS;
      await this.h.clock.advance((atS - this.h.nowS) * 1_000);
      const dead = new Set(
        this.#losses.filter((loss) => loss.fromS < atS && atS < loss.untilS).map(({ host }) => host),
      );
      for (let host = 1; host <= this.#size; host++) {
        if (!dead.has(host)) this.h.table.reportedMs[host - 1] = START_MS + atS * 1_000;
      }
      await this.h.frame(atS, {});
      onFrame?.(atS);
    }
  }

  /** The emails so far. */
  get emails(): { readonly atS: number; readonly subject: string; readonly body: string }[] {
    return this.h.ops.attempts.map((notification) => {
      const { subject, body } = formatNotification(notification, SITE);
      return { atS: (notification.createdMs - START_MS) / 1_000, subject: subject.replace("[grate] ", ""), body };
    });
  }

  /** One line for each email, with the minute in which it was sent: "4 FIRING critical: ...". */
  get subjects(): string[] {
    return this.emails.map(({ atS, subject }) => `${Math.ceil(atS / 60)} ${subject}`);
  }
}
