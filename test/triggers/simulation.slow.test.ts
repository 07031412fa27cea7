/**
 * Plays seeded random frames and simulates a kill -9 before, during or right after every single write. Regardless of
 * when the kill happens, the restarted process must not lose or repeat anything, even if the journal is gone by then
 * and only the store is left.
 */

import { describe, expect, test } from "vitest";
import { silentLogger } from "../../core/base/log.js";
import { Rejection } from "../../core/base/rejection.js";
import { expandHosts } from "../../core/config/host-pattern.js";
import type { AlertEvent } from "../../core/model/alerts/alert.js";
import type { RunProcess } from "../../core/process/process-runner.js";
import type { LogFile, LogFiles } from "../../core/record-log/record-log.js";
import { commandsSchema } from "../../triggers/actions/config.js";
import { Alerting } from "../../triggers/alerting.js";
import { triggersSchema } from "../../triggers/config.js";
import type { Receiver } from "../../triggers/notify/receiver.js";
import { policySchema } from "../../triggers/policy/config.js";
import type { IncidentTiming } from "../../triggers/state/evaluation.js";
import type { IncidentReport } from "../../triggers/state/incident.js";
import { createRecordLogJournal } from "../../triggers/state/journal.js";
import { MemoryLogFiles } from "../support/memory-log-files.js";
import { nameHosts } from "../support/named-hosts.js";
import { IS_THOROUGH } from "../support/thorough.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { START_MS, SUCCESSFUL_EXIT } from "./support/harness.js";
import { TestOwnSeries } from "./support/own-series.js";
import { TestTable } from "./support/table.js";

const HOSTS = ["node1", "node2", "node3"];
const FRAMES = 20;
const FRAME_S = 15;

const TRIGGERS = triggersSchema.parse([
  { name: "hot", when: "x > 70", recover: "x < 60", notify: ["ops", "night"] },
  { name: "slow", when: "x > 50", for: "30s", notify: ["ops"], run: ["drain"] },
  { name: "quick", when: "x > 80", run: ["drain"] },
  // This trigger fires nearly all the time, so that users have something to react to.
  { name: "warm", when: "x > 30", recover: "x < 12", notify: ["ops"] },
]);
const RECEIVERS_BY_TRIGGER: Readonly<Record<string, readonly string[]>> = {
  hot: ["ops", "night"],
  slow: ["ops"],
  warm: ["ops"],
};
const ESCALATE_MS = 60_000;
const ROUTES = [
  { match: { trigger: "warm" }, notify: ["ops"], escalate: [{ after: "1m", notify: ["second"] }], continue: true },
];
/** Maximum delay of an email. An email can be delayed by 20 s plus several retries, and frames arrive every 15 s. */
const DELAY_MS_MAX = 90_000;
const COMMANDS = commandsSchema.parse({
  drain: {
    run: ["/bin/drain", "{{host}}", "{{incident}}"],
    undo: ["/bin/resume", "{{host}}"],
    "only-if": ["/bin/is-ours", "{{host}}"],
    verify: "x < 95",
  },
});
/**
 * The stride between tested writes. By default, only some writes and a few sequences are tested; `npm run torture --
 * triggers` sets THOROUGH=1.
 */
const WRITE_STRIDE = IS_THOROUGH ? 1 : 9;
const SEQUENCES = IS_THOROUGH ? 500 : 5;

/** Maximum number of hosts that may be drained at the same time. */
const DRAINED_HOSTS_MAX = 2;

/**
 * How alerts become notifications: either individually and immediately, or grouped as usual but with shorter delays.
 */
interface NotificationMode {
  readonly name: string;
  readonly notifications: object;
  readonly timing: IncidentTiming;
  readonly groupWaitMs: number;
}

const AT_ONCE: NotificationMode = {
  name: "at once",
  notifications: { "group-wait": "0s", "cleared-for": "0s", "calm-for": "0s", "per-hour": 10_000 },
  timing: { joinMs: 0, returnMs: 0 },
  groupWaitMs: 0,
};
const GROUPED: NotificationMode = {
  name: "grouped",
  notifications: {
    "group-wait": "20s",
    "cleared-for": "1m",
    "calm-for": "5m",
    "per-hour": 10_000,
  },
  timing: { joinMs: 120_000, returnMs: 300_000 },
  groupWaitMs: 20_000,
};

/** Creates a mulberry32 random number generator. */
function createRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Generates values by frame and host, with undefined for a lost sample. */
function generateFrames(seed: number): (number | undefined)[][] {
  const random = createRandom(seed);
  return Array.from({ length: FRAMES }, (_, frame) =>
    HOSTS.map(() => {
      // The last frames have low values, so that all alerts resolve.
      if (frame >= FRAMES - 4) return frame >= FRAMES - 2 ? 10 : 55;
      return random() < 0.15 ? undefined : 100 * random();
    }),
  );
}

/** What survives when the process dies: sent emails, commands that ran, and the hosts' values. */
class ExternalState {
  readonly table = new TestTable();
  readonly own = new TestOwnSeries();
  readonly mails: { id: string; receiver: string; life: number; reports: readonly IncidentReport[] }[] = [];
  /** One entry per command run, such as "node1 1-life0". */
  readonly runs: string[] = [];
  /** The host affected by each undo. */
  readonly resumes: string[] = [];
  /** Who has drained which host. */
  readonly drained = new Map<string, "grate" | "eva">();
  /** Descriptions of program runs that should not have happened. */
  readonly violations: string[] = [];
  /** Incidents for which a notification is expected. */
  readonly expectedIncidents = new Set<string>();
  /** Incidents that nobody acknowledged in time. */
  readonly escalated = new Set<string>();
  /**
   * User changes that the collector confirmed: silences that were created or cancelled, and firing incidents that were
   * acknowledged.
   */
  readonly silences = new Map<string, "made" | "ended">();
  readonly acknowledged = new Set<string>();
  /** Confirmed changes that were missing after a restart. */
  readonly lostChanges: string[] = [];
}

class KilledError extends Error {}

interface Kill {
  /**
   * Index of the write at which to kill the process, counted from startup. Infinity means that the process is never
   * killed.
   */
  readonly at: number;
  /** Fraction of that write's bytes that are written. */
  readonly fraction: number;
}

const NEVER: Kill = { at: Number.POSITIVE_INFINITY, fraction: 0 };

/**
 * Log files that simulate a kill by writing only part of the nth write. Later operations by the same process instance
 * have no effect.
 */
class KillableFiles implements LogFiles {
  writes = 0;
  dead = false;
  readonly #inner: MemoryLogFiles;
  readonly #killAt: number;
  readonly #fraction: number;

  /**
   * Wraps `inner`.
   * @param fraction 0 kills the process before the write, and 1 right after it
   */
  constructor(inner: MemoryLogFiles, killAt: number, fraction: number) {
    this.#inner = inner;
    this.#killAt = killAt;
    this.#fraction = fraction;
  }

  list = () => this.#inner.list();
  read = (name: string) => this.#inner.read(name);
  remove = (name: string) => {
    this.#throwIfDead();
    this.#inner.remove(name);
  };

  open(name: string): LogFile {
    this.#throwIfDead();
    const file = this.#inner.open(name);
    return {
      write: (bytes) => {
        this.#throwIfDead();
        if (++this.writes !== this.#killAt) return file.write(bytes);
        const part = Math.floor(bytes.length * this.#fraction);
        if (part > 0) file.write(bytes.subarray(0, part));
        this.dead = true;
        throw new KilledError();
      },
      sync: () => {
        this.#throwIfDead();
        file.sync();
      },
      truncate: (lengthBytes) => {
        this.#throwIfDead();
        file.truncate(lengthBytes);
      },
      close: () => file.close(),
    };
  }

  #throwIfDead(): void {
    if (this.dead) throw new KilledError();
  }
}

class ProcessInstance {
  readonly files: KillableFiles;
  readonly alerting: Alerting;
  readonly clock: VirtualClock;
  readonly #world: ExternalState;
  readonly #pace: NotificationMode;
  readonly #people: () => number;
  readonly #eva: () => number;

  constructor(
    world: ExternalState,
    files: MemoryLogFiles,
    atMs: number,
    life: number,
    { at, fraction }: Kill,
    seed: number,
    pace: NotificationMode,
  ) {
    this.#world = world;
    this.#pace = pace;
    this.files = new KillableFiles(files, at, fraction);
    this.clock = new VirtualClock(atMs);
    const random = createRandom(seed + 1_000 * life);
    this.#people = createRandom(seed + 1_000 * life + 500);
    this.#eva = createRandom(seed + 1_000 * life + 600);
    const createReceiver = (name: string): Receiver => ({
      recipients: ["root@khab"],
      deliver: async (notification, recipients) => {
        const later = random() < 0.3;
        if (random() < 0.5) await new Promise<void>((resolve) => this.clock.setTimer(resolve, random() * 20_000));
        if (this.files.dead) return new Promise(() => {});
        if (later) return { delivered: [], rejected: [], deferred: [{ recipient: "root@khab", reason: "later" }] };
        world.mails.push({ id: notification.id, receiver: name, life, reports: notification.reports });
        return { delivered: recipients, rejected: [], deferred: [] };
      },
    });
    const runProcess: RunProcess = ({ argv: [program = "", host = "", incident = ""] }) => {
      if (!this.files.dead) this.#applyProgram(program, host, incident);
      const isAllowed = () => program !== "/bin/is-ours" || world.drained.get(host) !== "eva";
      const result = new Promise<typeof SUCCESSFUL_EXIT>((resolve) =>
        this.clock.setTimer(() => resolve({ ...SUCCESSFUL_EXIT, exitCode: isAllowed() ? 0 : 1 }), random() * 40_000),
      );
      return { result, terminate: () => {} };
    };
    this.alerting = new Alerting({
      config: {
        ...policySchema.parse({ notifications: pace.notifications, routes: ROUTES }),
        receivers: {},
        commands: COMMANDS,
        resources: { drain: DRAINED_HOSTS_MAX },
        triggers: TRIGGERS,
      },
      clock: this.clock,
      logger: silentLogger,
      namedHosts: nameHosts(() => [world.table, world.own.table]),
      views: () => [world.table, world.own.table],
      openJournal: createRecordLogJournal(this.files),
      receivers: new Map([
        ["ops", createReceiver("ops")],
        ["night", createReceiver("night")],
        ["second", createReceiver("second")],
      ]),
      runProcess,
      run: `life${life}`,
      timing: pace.timing,
      // Keep this small, so that the journal is compacted several times.
      compactBytes: 3_000,
    });
  }

  /**
   * Plays frames until the process is killed, and returns the index of the first frame that this instance did not
   * complete.
   */
  async runUntilKilled(frames: (number | undefined)[][], from: number): Promise<number> {
    // The process may die during startup.
    await this.alerting.start().catch(() => {});
    if (!this.files.dead) this.#recordLostChanges();
    for (let i = from; i < frames.length; i++) {
      const timeMs = START_MS + i * FRAME_S * 1_000;
      if (this.clock.nowMs() < timeMs) await this.clock.advance(timeMs - this.clock.nowMs());
      if (this.files.dead) return i;
      for (const [h, value] of (frames[i] ?? []).entries()) {
        if (value !== undefined)
          this.#world.table.set(HOSTS[h] as string, "x", value, timeMs, { tmaxS: FRAME_S / 4 + 1 });
        else this.#world.table.markSeen(HOSTS[h] as string, timeMs);
      }
      this.#world.own.update([this.#world.table], this.clock.nowMs());
      this.alerting.engine.evaluate([this.#world.table.index.name]);
      await this.clock.advance(0);
      if (this.files.dead) return i + 1;
      this.#recordExpectedNotifications();
      this.#toggleOperatorDrain();
      this.#simulateOperator();
      if (this.files.dead) return i + 1;
    }
    await this.clock.advance(45 * 60_000);
    return this.files.dead ? frames.length : -1;
  }

  /** Simulates the effect of a program on a host. */
  #applyProgram(program: string, host: string, incident: string): void {
    const { drained, runs, resumes, violations } = this.#world;
    const before = drained.get(host);
    if (program === "/bin/drain") {
      runs.push(`${host} ${incident}`);
      drained.set(host, "grate");
      const count = [...drained.values()].filter((who) => who === "grate").length;
      if (count > DRAINED_HOSTS_MAX) violations.push(`${count} hosts are drained`);
      if (before === "eva") violations.push(`${host} was drained, which eva has`);
    } else if (program === "/bin/resume") {
      drained.delete(host);
      resumes.push(host);
      // Eva may have resumed it herself.
      if (before === "eva") violations.push(`${host} was resumed, which eva has drained`);
      const drains = runs.filter((run) => run.startsWith(`${host} `)).length;
      if (resumes.filter((entry) => entry === host).length > drains) violations.push(`${host} was resumed twice`);
    }
  }

  /** Simulates an operator who drains a host for unrelated reasons, or resumes it. */
  #toggleOperatorDrain(): void {
    const { drained } = this.#world;
    const host = HOSTS[Math.floor(this.#eva() * HOSTS.length)] as string;
    if (this.#eva() > 0.05) return;
    if (drained.get(host) === "eva") drained.delete(host);
    else drained.set(host, "eva");
  }

  /**
   * Simulates an operator who silences an unknown host, cancels that silence, or acknowledges an incident. None of
   * these actions affects a notification in this test.
   */
  #simulateOperator(): void {
    const { silences, acknowledged } = this.#world;
    const { operations } = this.alerting.reporting;
    const firing = this.alerting.reporting.incidents().filter((incident) => incident.firing > 0);
    // An acknowledgement lasts until the incident clears.
    for (const id of acknowledged) if (!firing.some((incident) => incident.id === id)) acknowledged.delete(id);
    try {
      if (this.#people() < 0.2) {
        const request = { hosts: ["spare"], forMs: 86_400_000, why: "not there yet", isConfirmed: true };
        silences.set(operations.silence(request, "eva").silence.id, "made");
      }
      const [oldest] = [...silences].find(([, state]) => state === "made") ?? [];
      if (oldest !== undefined && this.#people() < 0.1) {
        // Without a response, the silence may or may not have been cancelled.
        silences.delete(oldest);
        operations.cancelSilence({ id: oldest }, "eva");
        silences.set(oldest, "ended");
      }
      const [incident] = firing;
      if (incident !== undefined && this.#people() < 0.3) {
        operations.acknowledge({ incident: incident.id, version: incident.version }, "eva");
        acknowledged.add(incident.id);
      }
    } catch (error) {
      if (!(error instanceof Rejection && this.files.dead)) throw error;
    }
  }

  #recordLostChanges(): void {
    const { silences, acknowledged, lostChanges } = this.#world;
    const present = new Set(this.alerting.reporting.silences().map(({ id }) => id));
    for (const [id, state] of silences)
      if (present.has(id) !== (state === "made")) lostChanges.push(`silence ${id}, ${state}`);
    for (const { id, firing, acknowledgement } of this.alerting.reporting.incidents()) {
      if (firing > 0 && acknowledged.has(id) && acknowledgement === undefined)
        lostChanges.push(`acknowledgement of ${id}`);
    }
  }

  /**
   * Records which notifications are expected. At this point, the decision to send them has already been written to
   * disk.
   */
  #recordExpectedNotifications(): void {
    const waitedMs = this.clock.nowMs() - this.#pace.groupWaitMs;
    const { incidents, notifications } = this.alerting.store.states;
    for (const { id, trigger, acknowledgement, openedMs, returns } of incidents.values()) {
      if (trigger !== "warm" || returns > 0) continue;
      if (acknowledgement === undefined && openedMs + ESCALATE_MS + DELAY_MS_MAX <= waitedMs)
        this.#world.escalated.add(id);
    }
    for (const { createdMs, reports } of notifications.values()) {
      for (const { kind, incident, alerts } of reports) {
        const { atMs = createdMs, covers = [] } = incidents.get(incident)?.acknowledgement ?? {};
        const isTaken = atMs < createdMs && alerts.every((joined) => covers.includes(joined));
        if (kind === "escalated" && isTaken)
          this.#world.violations.push(`${incident} was escalated after an acknowledgement`);
      }
    }
    for (const { incident, firedAtMs, audience } of this.alerting.alerts()) {
      const isHeld = audience?.held !== undefined;
      if (incident !== "" && !isHeld && firedAtMs <= waitedMs) this.#world.expectedIncidents.add(incident);
    }
  }
}

interface Outcome {
  readonly world: ExternalState;
  readonly events: readonly AlertEvent[];
  readonly alerts: number;
  readonly writes: number;
  /** Notifications that had a recorded result when a process instance died, along with that instance's number. */
  readonly finished: { id: string; life: number }[];
}

async function play(seed: number, kills: readonly Kill[], pace: NotificationMode): Promise<Outcome> {
  const world = new ExternalState();
  const frames = generateFrames(seed);
  let files = new MemoryLogFiles();
  let from = 0;
  let atMs = START_MS;
  const finished: { id: string; life: number }[] = [];
  for (let life = 0; ; life++) {
    const entry = new ProcessInstance(world, files, atMs, life, kills[life] ?? NEVER, seed, pace);
    from = await entry.runUntilKilled(frames, from);
    if (from < 0) {
      const events = entry.alerting.store.states.events.newest(100_000).toReversed();
      return { world, events, alerts: entry.alerting.alerts().length, writes: entry.files.writes, finished };
    }
    atMs = Math.max(entry.clock.nowMs(), atMs);
    files = files.afterKill();
    for (const event of await readRecordedEvents(files)) {
      if (event.kind === "notification-sent" || event.kind === "notification-failed") {
        finished.push({ id: String(event.details["notification"]), life });
      }
    }
  }
}

/** Reads the events that a restarted process would find in the journal. */
async function readRecordedEvents(files: MemoryLogFiles): Promise<readonly AlertEvent[]> {
  const reader = new ProcessInstance(new ExternalState(), files.afterKill(), START_MS, 99, NEVER, 0, AT_ONCE);
  await reader.alerting.start();
  return reader.alerting.store.states.events.newest(100_000);
}

function check({ world, events, alerts, finished }: Outcome, label: string): void {
  const fail = (what: string) => {
    throw new Error(`${label}: ${what}\n${events.map((event) => `${event.sequence} ${event.message}`).join("\n")}`);
  };
  const getEventsByKind = (kind: AlertEvent["kind"]) => events.filter((event) => event.kind === kind);

  // Sequence numbers increase by one, even across restarts.
  events.forEach((event, i) => {
    if (event.sequence !== i + 1) fail(`event ${event.sequence} stands at place ${i + 1}`);
  });
  if (world.lostChanges.length > 0) fail(`forgotten: ${world.lostChanges.join("; ")}`);
  // Every alert resolves as many times as it fires, and none remain open.
  const getAlertKey = ({ labels, incident }: AlertEvent) => `${labels["host"]} ${incident}`;
  const begun = getEventsByKind("fired").map(getAlertKey).sort();
  const ended = getEventsByKind("resolved").map(getAlertKey).sort();
  if (begun.join() !== ended.join()) fail("alerts begun and ended differ");
  if (alerts !== 0) fail(`${alerts} alerts are left`);

  // No command runs twice for an alert, and each has exactly one outcome.
  const countOccurrences = (list: readonly string[], wanted: string) => list.filter((entry) => entry === wanted).length;
  const outcomes = events.filter(
    ({ kind, details }) => /^command-(finished|rejected|unknown)$/.test(kind) && details["step"] !== "undo",
  );
  for (const alert of new Set(begun)) {
    const { trigger } = getEventsByKind("fired").find((event) => getAlertKey(event) === alert) as AlertEvent;
    const hasCommand = TRIGGERS.some(({ name, run }) => name === trigger && run.length > 0);
    const times = hasCommand ? countOccurrences(begun, alert) : 0;
    const results = outcomes.filter((event) => getAlertKey(event) === alert);
    if (results.length !== times)
      fail(`${alert} fired ${times} times and has ${results.length} outcomes of its command`);
    const ran = countOccurrences(world.runs, alert);
    const finished = results.filter(({ kind }) => kind === "command-finished").length;
    const rejected = results.filter(({ kind }) => kind === "command-rejected").length;
    if (ran < finished || ran > times - rejected) {
      fail(`a command ran ${ran} times for ${alert}, ${finished} finished and ${rejected} were rejected of ${times}`);
    }
  }

  // Changes made by operators are never undone, and every host that stays drained has been reported.
  if (world.violations.length > 0) fail(world.violations.join("; "));
  const problems = world.mails.flatMap(({ reports }) => reports.flatMap((report) => report.problems ?? []));
  const reported = new Set(problems.flatMap(({ hosts }) => expandHosts(hosts, HOSTS.length) ?? []));
  for (const [host, who] of world.drained) {
    if (who === "grate" && !reported.has(host)) fail(`${host} stays drained, and nobody knows`);
  }

  for (const incident of world.escalated) {
    const isRecipient = world.mails.some(
      ({ receiver, reports }) => receiver === "second" && reports.some((report) => report.incident === incident),
    );
    if (!isRecipient) fail(`${incident} was not escalated`);
  }

  // No notification is lost. Every receiver of an incident was notified first that it fired and last that it resolved.
  for (const [incident, trigger] of new Map(getEventsByKind("fired").map((event) => [event.incident, event.trigger]))) {
    for (const receiver of RECEIVERS_BY_TRIGGER[trigger] ?? []) {
      const kinds = world.mails
        .filter((mail) => mail.receiver === receiver)
        .flatMap(({ reports }) => reports.filter((report) => report.incident === incident))
        // An incident that ended while its start was still queued gets one report that says both.
        .flatMap(({ kind, isMissed }) => (isMissed ? ["firing", kind] : [kind]))
        // Failed commands are reported independently.
        .filter((kind) => kind !== "command");
      if (kinds.length === 0 && !world.expectedIncidents.has(incident)) continue;
      if (kinds[0] !== "firing" || kinds.at(-1) !== "ended") {
        fail(`${receiver} was notified of "${kinds.join()}" of ${incident}`);
      }
    }
  }
  // Only notifications that were being sent when the process died can arrive twice, with the same id.
  for (const mail of world.mails) {
    const copies = world.mails.filter(({ id }) => id === mail.id);
    if (new Set(copies.map(({ life }) => life)).size !== copies.length) fail(`${mail.id} was sent twice in one life`);
    const done = finished.find(({ id }) => id === mail.id);
    if (done !== undefined && mail.life > done.life) fail(`${mail.id} was sent again although its end was recorded`);
    for (const { incident, items } of mail.reports) {
      for (const { labels } of items) {
        if (!begun.includes(`${labels["host"]} ${incident}`)) fail(`${mail.id} names what is not in the history`);
      }
    }
  }
}

describe("killing the process at each write in turn", () => {
  test.each([
    { pace: AT_ONCE, seed: 1 },
    { pace: GROUPED, seed: 3 },
  ])("does not lose or repeat anything when notified $pace.name (seed $seed)", async ({ pace, seed }) => {
    const whole = await play(seed, [], pace);
    check(whole, `seed ${seed}, not killed`);
    expect(whole.events.length).toBeGreaterThan(30);
    expect(whole.world.runs.length).toBeGreaterThan(3);
    expect(whole.world.resumes.length).toBeGreaterThan(0);
    expect(whole.world.expectedIncidents.size).toBeGreaterThan(1);
    expect(whole.world.escalated.size).toBeGreaterThan(0);
    expect(whole.world.silences.size).toBeGreaterThan(1);
    expect(whole.events.filter(({ kind }) => kind === "acknowledged").length).toBeGreaterThan(1);
    for (let at = IS_THOROUGH ? 1 : seed; at <= whole.writes; at += WRITE_STRIDE) {
      // Kill before, during or after the write, in turn.
      const fraction = (at % 3) / 2;
      check(await play(seed, [{ at, fraction }], pace), `seed ${seed}, killed at write ${at}, fraction ${fraction}`);
    }
    expect(whole.writes).toBeGreaterThan(60);
  });
});

describe.each([AT_ONCE, GROUPED])("repeated kills when notified $name", (pace) => {
  test(`does not lose or repeat anything in ${SEQUENCES} random kill sequences`, { timeout: 0 }, async () => {
    let played = 0;
    for (let seed = 100; seed < 100 + SEQUENCES; seed++) {
      const random = createRandom(seed);
      const kills = Array.from({ length: 1 + Math.floor(random() * 6) }, () => ({
        at: 1 + Math.floor(random() * 25),
        fraction: [0, random(), 1][Math.floor(random() * 3)] as number,
      }));
      check(await play(seed, kills, pace), `seed ${seed}, kills ${JSON.stringify(kills)}`);
      played++;
    }
    expect(played).toBe(SEQUENCES);
  });
});
