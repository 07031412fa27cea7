/** Requests the processes of hosts from their node sensors, while someone is viewing them. */
import { type Clock, sleep, withDeadline } from "../../../core/base/clock.js";
import { GrateError } from "../../../core/base/errors.js";
import { printableName } from "../../../core/base/printable.js";
import type { HostProcess, HostProcesses, Login } from "../../../core/model/jobs/host-processes.js";
import type { Address } from "../../../core/net/address.js";

const REQUEST = "grate1 top 10";
/** First line of an answer. */
const ANSWER = "grate1 top\n";
const ANSWER_BYTES_MAX = 1_472;
const ANSWER_MS_MAX = 2_000;
/** Answers are reused for this long, so that many viewers cost a host no more than one. */
const KEPT_MS = 2_000;
/** Faults are kept longer: further requests then fail at once, instead of waiting for another timeout. */
const FAULT_KEPT_MS = 10_000;
/** A sensor measures CPU time between two requests, so a second one may have to follow after this time. */
const MEASURED_AFTER_MS = 1_000;
const HOSTS_MAX = 1_000;

interface Kept {
  untilMs: number;
  readonly answer: Promise<HostProcesses>;
}

export class SensorProcesses {
  /** Datagrams that were not requested, or are malformed. */
  rejected = 0;
  readonly #clock: Clock;
  readonly #send: (text: string, to: Address) => void;
  /** Callers that wait for an answer, by keyOf. */
  readonly #open = new Map<string, (answer: HostProcesses) => void>();
  readonly #kept = new Map<string, Kept>();

  constructor(clock: Clock, send: (text: string, to: Address) => void) {
    this.#clock = clock;
    this.#send = send;
  }

  /** @param sensor address that its packets come from @throws GrateError without an answer */
  of(sensor: Address): Promise<HostProcesses> {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, { untilMs }] of this.#kept) if (nowMs >= untilMs) this.#kept.delete(key);
    const key = keyOf(sensor);
    const known = this.#kept.get(key);
    if (known !== undefined) return known.answer;
    if (this.#kept.size >= HOSTS_MAX) return Promise.reject(new GrateError("too many hosts are being watched"));
    const kept: Kept = { untilMs: Number.POSITIVE_INFINITY, answer: this.#ask(sensor) };
    this.#kept.set(key, kept);
    const keepFor = (ms: number) => () => {
      kept.untilMs = this.#clock.monotonicMs() + ms;
    };
    kept.answer.then(keepFor(KEPT_MS), keepFor(FAULT_KEPT_MS));
    return kept.answer;
  }

  /** @returns whether the datagram is an answer */
  take(bytes: Uint8Array, from: Address): boolean {
    // Nearly all datagrams are packets of Ganglia, which begin with 0.
    if (bytes[0] === 0 || decoder.decode(bytes.subarray(0, ANSWER.length)) !== ANSWER) return false;
    const answered = this.#open.get(keyOf(from));
    const isRead = answered !== undefined && bytes.length <= ANSWER_BYTES_MAX;
    const answer = isRead ? parseProcesses(decoder.decode(bytes)) : undefined;
    if (answer === undefined) this.rejected++;
    else answered?.(answer);
    return true;
  }

  async #ask(sensor: Address): Promise<HostProcesses> {
    const first = await this.#askOnce(sensor);
    if (first.processes.length === 0 || first.processes.some(({ cores }) => cores !== null)) return first;
    await sleep(this.#clock, MEASURED_AFTER_MS);
    return this.#askOnce(sensor);
  }

  async #askOnce(sensor: Address): Promise<HostProcesses> {
    const key = keyOf(sensor);
    const answer = new Promise<HostProcesses>((resolve) => {
      this.#open.set(key, resolve);
    });
    const late = () => new GrateError(`the sensor at ${sensor.host} has not answered`);
    try {
      this.#send(REQUEST, sensor);
      return await withDeadline(this.#clock, answer, ANSWER_MS_MAX, late);
    } finally {
      this.#open.delete(key);
    }
  }
}

const decoder = new TextDecoder();

const keyOf = ({ host, port }: Address) => `${host} ${port}`;

const PROCESS = /^(\d{1,10}) (\d{1,10}) (.) (-|\d{1,7}(?:\.\d{1,3})?) (\d{1,12}) (.{0,100})$/su;
const LOGIN = /^([^ ]{1,100}) ([^ ]{1,100}) (\d{1,12})$/u;

/** @param text an answer @returns undefined if it is malformed */
export function parseProcesses(text: string): HostProcesses | undefined {
  const [, ...lines] = text.split("\n");
  const processes: HostProcess[] = [];
  const logins: Login[] = [];
  const end = lines.indexOf("");
  for (const [i, line] of lines.entries()) {
    if (line === "") continue;
    // Any user can give a process a name that reverses the text after it.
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
