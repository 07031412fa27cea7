import { type Clock, sleep, withDeadline } from "../../../core/base/clock.js";
import { GrateError } from "../../../core/base/errors.js";
import { printableName } from "../../../core/base/printable.js";
import type { HostProcess, HostProcesses, Login } from "../../../core/model/jobs/host-processes.js";
import type { Address } from "../../../core/net/address.js";

const REQUEST = "grate1 top 10";
/** First line of a response. */
const RESPONSE_HEADER = "grate1 top\n";
const RESPONSE_BYTES_MAX = 1_472;
const RESPONSE_TIMEOUT_MS = 2_000;
/** How long responses are cached, so that many viewers put no more load on a host than a single viewer. */
const CACHE_MS = 2_000;
/**
 * How long failures are cached, so that subsequent requests fail immediately instead of waiting for another timeout.
 */
const FAILURE_CACHE_MS = 10_000;
/**
 * Delay before the second request. A sensor measures CPU usage between two requests, so its first response may lack CPU
 * values.
 */
const MEASUREMENT_DELAY_MS = 1_000;
const HOSTS_MAX = 1_000;

interface CacheEntry {
  untilMs: number;
  readonly response: Promise<HostProcesses>;
}

/** Requests process lists from a host's node sensor while a user is viewing that host. */
export class SensorProcesses {
  /** Number of unsolicited or malformed datagrams. */
  rejected = 0;
  readonly #clock: Clock;
  readonly #send: (text: string, to: Address) => void;
  /** Callers waiting for a response, by the key from toKey. */
  readonly #pending = new Map<string, (response: HostProcesses) => void>();
  readonly #cache = new Map<string, CacheEntry>();

  constructor(clock: Clock, send: (text: string, to: Address) => void) {
    this.#clock = clock;
    this.#send = send;
  }

  /**
   * Returns the sensor's process list, possibly from the cache.
   * @param sensor the source address of the sensor's packets
   * @throws GrateError if there is no response
   */
  fetch(sensor: Address): Promise<HostProcesses> {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, { untilMs }] of this.#cache) if (nowMs >= untilMs) this.#cache.delete(key);
    const key = toKey(sensor);
    const cached = this.#cache.get(key);
    if (cached !== undefined) return cached.response;
    if (this.#cache.size >= HOSTS_MAX) return Promise.reject(new GrateError("too many hosts are being watched"));
    const entry: CacheEntry = { untilMs: Number.POSITIVE_INFINITY, response: this.#request(sensor) };
    this.#cache.set(key, entry);
    const cacheFor = (ms: number) => () => {
      entry.untilMs = this.#clock.monotonicMs() + ms;
    };
    entry.response.then(cacheFor(CACHE_MS), cacheFor(FAILURE_CACHE_MS));
    return entry.response;
  }

  /**
   * Handles a datagram if it is a process list.
   * @returns true if the datagram was a process list
   */
  handleResponse(bytes: Uint8Array, from: Address): boolean {
    // Nearly all datagrams are Ganglia packets, which begin with 0.
    if (bytes[0] === 0 || decoder.decode(bytes.subarray(0, RESPONSE_HEADER.length)) !== RESPONSE_HEADER) return false;
    const resolve = this.#pending.get(toKey(from));
    const shouldParse = resolve !== undefined && bytes.length <= RESPONSE_BYTES_MAX;
    const response = shouldParse ? parseProcesses(decoder.decode(bytes)) : undefined;
    if (response === undefined) this.rejected++;
    else resolve?.(response);
    return true;
  }

  async #request(sensor: Address): Promise<HostProcesses> {
    const first = await this.#requestOnce(sensor);
    if (first.processes.length === 0 || first.processes.some(({ cores }) => cores !== null)) return first;
    await sleep(this.#clock, MEASUREMENT_DELAY_MS);
    return this.#requestOnce(sensor);
  }

  async #requestOnce(sensor: Address): Promise<HostProcesses> {
    const key = toKey(sensor);
    const response = new Promise<HostProcesses>((resolve) => {
      this.#pending.set(key, resolve);
    });
    const createTimeoutError = () => new GrateError(`the sensor at ${sensor.host} did not respond`);
    try {
      this.#send(REQUEST, sensor);
      return await withDeadline(this.#clock, response, RESPONSE_TIMEOUT_MS, createTimeoutError);
    } finally {
      this.#pending.delete(key);
    }
  }
}

const decoder = new TextDecoder();

const toKey = ({ host, port }: Address) => `${host} ${port}`;

const PROCESS = /^(\d{1,10}) (\d{1,10}) (.) (-|\d{1,7}(?:\.\d{1,3})?) (\d{1,12}) (.{0,100})$/su;
const LOGIN = /^([^ ]{1,100}) ([^ ]{1,100}) (\d{1,12})$/u;

/** Parses a sensor's response into processes and logins, or returns undefined if it is malformed. */
export function parseProcesses(text: string): HostProcesses | undefined {
  const [, ...lines] = text.split("\n");
  const processes: HostProcess[] = [];
  const logins: Login[] = [];
  const end = lines.indexOf("");
  for (const [i, line] of lines.entries()) {
    if (line === "") continue;
    // Sanitize the names: any user can put bidirectional control characters in a process name.
    const [, ...words] = (i < end ? PROCESS : LOGIN).exec(line)?.map(printableName) ?? [];
    const [first = "", second = "", third = "", cores, memoryMb, name = ""] = words;
    if (words.length === 0) return undefined;
    if (i > end) logins.push({ user: first, terminal: second, sinceMs: Number(third) * 1_000 });
    else {
      processes.push({
        pid: Number(first),
        uid: Number(second),
        state: third,
        cores: cores === "-" ? null : Number(cores),
        memoryMb: Number(memoryMb),
        name,
      });
    }
  }
  return { processes, logins };
}
