import type { Clock } from "../../../core/base/clock.js";
import { getOrInsert, setAndEvictOldest } from "../../../core/base/maps.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { NetworkList } from "../../../core/net/access-list.js";
import type { GangliaUdpConfig } from "../../config.js";
import { toAddressKey } from "./addresses.js";

/** The lowest unprivileged port. Only root can send from lower ports. */
const FIRST_USER_PORT = 1_024;

/** Maximum number of cached addresses. When it is exceeded, the cache is cleared and addresses are simply rechecked. */
const CACHE_MAX = 65_536;

/** How many untrusted senders are listed in the source's health message, and for how long. */
const SHOWN_MAX = 5;
const SHOWN_MS = HOUR_MS;

type SendersConfig = Pick<GangliaUdpConfig, "allow" | "require-privileged-port" | "relays">;

/**
 * Decides which senders' datagrams are accepted. Any user of a node can send packets about any host; with
 * `require-privileged-port`, only packets that root sends about its own host are accepted.
 */
export class ListenerSenders {
  /** Number of datagrams ignored. */
  rejected = 0;
  readonly #allowed: NetworkList | undefined;
  readonly #allowedCache = new Map<string, boolean>();
  readonly #isRootRequired: boolean;
  readonly #relays: NetworkList;
  /** Number of datagrams ignored because of `require-privileged-port`; included in `rejected`. */
  #untrusted = 0;
  /** The time of the last datagram from each untrusted sender, monotonic ms. */
  readonly #untrustedMs = new Map<string, number>();
  readonly #clock: Clock;

  constructor({ allow, relays, ...config }: SendersConfig, clock: Clock) {
    this.#allowed = allow.length === 0 ? undefined : new NetworkList(allow, "allow");
    this.#isRootRequired = config["require-privileged-port"];
    this.#relays = new NetworkList(relays, "relays");
    this.#clock = clock;
  }

  /** Returns the reason for ignoring the datagram, or undefined if it is accepted. */
  findRejectionReason(ip: string, port: number): string | undefined {
    if (!this.#isAllowed(ip)) {
      this.rejected++;
      return "datagram from a sender that is not listed in allow";
    }
    if (!this.#isRootRequired || port < FIRST_USER_PORT) return undefined;
    this.#recordUntrusted(ip);
    return "datagram from an unprivileged port";
  }

  /**
   * Checks whether the sender may report the host, and counts the packet as ignored if not.
   * @param host address of the host that the packet is about
   */
  mayReport(sender: string, host: string): boolean {
    if (!this.#isRootRequired || sender === host || this.#relays.has(sender)) return true;
    this.#recordUntrusted(sender);
    return false;
  }

  /** Returns a note for the source's health message, or "" if there is nothing to report. */
  formatNote(): string {
    const sinceMs = this.#clock.monotonicMs() - SHOWN_MS;
    const recent = [...this.#untrustedMs].filter(([, atMs]) => atMs > sinceMs).map(([ip]) => ip);
    if (recent.length === 0) return "";
    return (
      `require-privileged-port: packets ignored because they were not sent by root or describe other hosts: ${this.#untrusted}, ` +
      `most recently from ${recent.reverse().slice(0, SHOWN_MAX).join(", ")}`
    );
  }

  /**
   * Checks the address against the allowlist. The result is cached, because the check is more expensive than decoding a
   * packet.
   */
  #isAllowed(ip: string): boolean {
    const list = this.#allowed;
    if (list === undefined) return true;
    if (this.#allowedCache.size >= CACHE_MAX) this.#allowedCache.clear();
    return getOrInsert(this.#allowedCache, ip, () => list.has(ip));
  }

  #recordUntrusted(ip: string): void {
    this.rejected++;
    this.#untrusted++;
    setAndEvictOldest(this.#untrustedMs, toAddressKey(ip), this.#clock.monotonicMs(), SHOWN_MAX);
  }
}
