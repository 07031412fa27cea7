/**
 * Decides whose datagrams are accepted. Any user of a node can send packets about any host; `require-privileged-port` accepts
 * only those that root sends about its own host.
 */

import type { Clock } from "../../../core/base/clock.js";
import { getOrInsert, keepNewest } from "../../../core/base/maps.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { NetworkList } from "../../../core/net/access-list.js";
import type { GangliaUdpConfig } from "../../config.js";
import { addressKey } from "./addresses.js";

/** Only root can send from lower ports. */
const FIRST_USER_PORT = 1_024;

/** If more addresses are remembered, all are forgotten, which only costs comparing them again. */
const REMEMBERED_MAX = 65_536;

/** Senders of ignored packets that the source's health names, and how long it does so. */
const SHOWN_MAX = 5;
const SHOWN_MS = HOUR_MS;

type SendersConfig = Pick<GangliaUdpConfig, "allow" | "require-privileged-port" | "relays">;

export class ListenerSenders {
  /** Datagrams that were ignored. */
  rejected = 0;
  readonly #allowed: NetworkList | undefined;
  readonly #known = new Map<string, boolean>();
  readonly #isRootRequired: boolean;
  readonly #relays: NetworkList;
  /** Of those, datagrams ignored because of `require-privileged-port`. */
  #untrusted = 0;
  /** Their senders, and when each last sent one, monotonic ms. */
  readonly #untrustedMs = new Map<string, number>();
  readonly #clock: Clock;

  constructor({ allow, relays, ...config }: SendersConfig, clock: Clock) {
    this.#allowed = allow.length === 0 ? undefined : new NetworkList(allow, "allow");
    this.#isRootRequired = config["require-privileged-port"];
    this.#relays = new NetworkList(relays, "relays");
    this.#clock = clock;
  }

  /** @returns why the datagram is ignored; undefined if it is accepted */
  faultOf(ip: string, port: number): string | undefined {
    if (!this.#isAllowed(ip)) {
      this.rejected++;
      return "datagram from a sender that is not listed in allow";
    }
    if (!this.#isRootRequired || port < FIRST_USER_PORT) return undefined;
    this.#distrust(ip);
    return "datagram from a port that any user can open";
  }

  /**
   * Also counts the packet if it is ignored.
   * @param host address of the host that the packet is about
   */
  mayReport(sender: string, host: string): boolean {
    if (!this.#isRootRequired || sender === host || this.#relays.has(sender)) return true;
    this.#distrust(sender);
    return false;
  }

  /** @returns a note for the source's health; "" if there is nothing to report */
  note(): string {
    const sinceMs = this.#clock.monotonicMs() - SHOWN_MS;
    const recent = [...this.#untrustedMs].filter(([, atMs]) => atMs > sinceMs).map(([ip]) => ip);
    if (recent.length === 0) return "";
    return (
      `require-privileged-port: packets that root did not send, or that are about other hosts, are ignored: ${this.#untrusted}, ` +
      `lately from ${recent.reverse().slice(0, SHOWN_MAX).join(", ")}`
    );
  }

  /** Compares each address with the list only once, because that costs more than reading a packet. */
  #isAllowed(ip: string): boolean {
    const list = this.#allowed;
    if (list === undefined) return true;
    if (this.#known.size >= REMEMBERED_MAX) this.#known.clear();
    return getOrInsert(this.#known, ip, () => list.has(ip));
  }

  #distrust(ip: string): void {
    this.rejected++;
    this.#untrusted++;
    keepNewest(this.#untrustedMs, addressKey(ip), this.#clock.monotonicMs(), SHOWN_MAX);
  }
}
