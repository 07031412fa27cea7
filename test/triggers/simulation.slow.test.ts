/**
 * Random frames from a seed, and a kill -9 at every single write: before, during or right after it. Whatever the moment, the
 * next start must neither lose nor repeat anything, even if the journal is gone by then and only the store is left.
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
import { recordLogJournal } from "../../triggers/state/journal.js";
import { MemoryLogFiles } from "../support/memory-log-files.js";
import { IS_THOROUGH } from "../support/thorough.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { ENDED_WELL, START_MS } from "./support/harness.js";
import { TestOwnSeries } from "./support/own-series.js";
import { TestTable } from "./support/table.js";

const HOSTS = ["node1", "node2", "node3"];
const FRAMES = 20;
const FRAME_S = 15;

const TRIGGERS = triggersSchema.parse([
  { name: "hot", when: "x > 70", recover: "x < 60", notify: ["ops", "night"] },
  { name: "slow", when: "x > 50", for: "30s", notify: ["ops"], run: ["drain"] },
  { name: "quick", when: "x > 80", run: ["drain"] },
  // Fires nearly all the time, so that people have to react.
  { name: "warm", when: "x > 30", recover: "x < 12", notify: ["ops"] },
]);
const RECEIVERS_OF: Readonly<Record<string, readonly string[]>> = {
  hot: ["ops", "night"],
  slow: ["ops"],
  warm: ["ops"],
};
const ESCALATE_MS = 60_000;
const ROUTES = [
  { match: { trigger: "warm" }, notify: ["ops"], escalate: [{ after: "1m", notify: ["second"] }], continue: true },
];
/** An email may be delayed by 20 s and by several retries, and frames arrive every 15 s. */
const LATE_MS = 90_000;
const COMMANDS = commandsSchema.parse({
  drain: {
    run: ["/bin/drain", "{{host}}", "{{incident}}"],
    undo: ["/bin/resume", "{{host}}"],
    "only-if": ["/bin/is-ours", "{{host}}"],
    verify: "x < 95",
  },
});
/** By default only some writes and a few sequences are tested; `npm run torture -- triggers` sets THOROUGH=1. */
const WRITES_STEP = IS_THOROUGH ? 1 : 9;
const SEQUENCES = IS_THOROUGH ? 500 : 5;

/** Hosts that may be drained at the same time. */
const CAPACITY = 2;

/** How alerts become notifications: each at once, or grouped as usual, but with shorter times. */
interface Pace {
  readonly name: string;
  readonly notifications: object;
  readonly timing: IncidentTiming;
  readonly groupWaitMs: number;
}

const AT_ONCE: Pace = {
  name: "at once",
  notifications: { "group-wait": "0s", "cleared-for": "0s", "calm-for": "0s", "per-hour": 10_000 },
  timing: { joinMs: 0, returnMs: 0 },
  groupWaitMs: 0,
};
const GROUPED: Pace = {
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

/** mulberry32 */
function randomOf(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Values by frame and host; undefined for a lost sample. */
function script(seed: number): (number | undefined)[][] {
  const random = randomOf(seed);
  return Array.from({ length: FRAMES }, (_, frame) =>
    HOSTS.map(() => {
      // The last frames are calm, so that everything ends.
      if (frame >= FRAMES - 4) return frame >= FRAMES - 2 ? 10 : 55;
      return random() < 0.15 ? undefined : 100 * random();
    }),
  );
}

/** What survives when the process dies: sent emails, commands that ran, and the hosts' values. */
class World {
  readonly table = new TestTable();
  readonly own = new TestOwnSeries();
  readonly mails: { id: string; receiver: string; life: number; reports: readonly IncidentReport[] }[] = [];
  /** "node1 1-life0" for each run */
  readonly runs: string[] = [];
  /** One host for each undo. */
  readonly resumes: string[] = [];
  /** Who has drained which host. */
  readonly drained = new Map<string, "grate" | "eva">();
  /** Reasons why programs should not have been started. */
  readonly wrongs: string[] = [];
  /** Incidents that somebody should have been notified of. */
  readonly owed = new Set<string>();
  /** Incidents that nobody acknowledged in time. */
  readonly escalated = new Set<string>();
  /** What people were told: the silences that they made or ended, and the firing incidents that they acknowledged. */
  readonly silences = new Map<string, "made" | "ended">();
  readonly acknowledged = new Set<string>();
  /** Those of them that a later life did not know. */
  readonly forgotten: string[] = [];
}

class Killed extends Error {}

interface Kill {
  /** Number of the write at which to kill, counted from the start; Infinity for none. */
  readonly at: number;
  /** Share of that write's bytes that are written. */
  readonly share: number;
}

const NEVER: Kill = { at: Number.POSITIVE_INFINITY, share: 0 };

/** Writes only a part of the n-th write's bytes. After that, nothing that this life does counts any more. */
class KillableFiles implements LogFiles {
  writes = 0;
  dead = false;
  readonly #inner: MemoryLogFiles;
  readonly #killAt: number;
  readonly #share: number;

  /** @param share 0 kills before the write, 1 right after it */
  constructor(inner: MemoryLogFiles, killAt: number, share: number) {
    this.#inner = inner;
    this.#killAt = killAt;
    this.#share = share;
  }

  list = () => this.#inner.list();
  read = (name: string) => this.#inner.read(name);
  remove = (name: string) => {
    this.#live();
    this.#inner.remove(name);
  };

  open(name: string): LogFile {
    this.#live();
    const file = this.#inner.open(name);
    return {
      write: (bytes) => {
        this.#live();
        if (++this.writes !== this.#killAt) return file.write(bytes);
        const part = Math.floor(bytes.length * this.#share);
        if (part > 0) file.write(bytes.subarray(0, part));
        this.dead = true;
        throw new Killed();
      },
      sync: () => {
        this.#live();
        file.sync();
      },
      truncate: (lengthBytes) => {
        this.#live();
        file.truncate(lengthBytes);
      },
      close: () => file.close(),
    };
  }

  #live(): void {
    if (this.dead) throw new Killed();
  }
}

class Life {
  readonly files: KillableFiles;
  readonly alerting: Alerting;
  readonly clock: VirtualClock;
  readonly #world: World;
  readonly #pace: Pace;
  readonly #people: () => number;
  readonly #eva: () => number;

  constructor(
    world: World,
    files: MemoryLogFiles,
    atMs: number,
    life: number,
    { at, share }: Kill,
    seed: number,
    pace: Pace,
  ) {
    this.#world = world;
    this.#pace = pace;
    this.files = new KillableFiles(files, at, share);
    this.clock = new VirtualClock(atMs);
    const random = randomOf(seed + 1_000 * life);
    this.#people = randomOf(seed + 1_000 * life + 500);
    this.#eva = randomOf(seed + 1_000 * life + 600);
    const receiver = (name: string): Receiver => ({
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
      if (!this.files.dead) this.#do(program, host, incident);
      const isAllowed = () => program !== "/bin/is-ours" || world.drained.get(host) !== "eva";
      const result = new Promise<typeof ENDED_WELL>((resolve) =>
        this.clock.setTimer(() => resolve({ ...ENDED_WELL, exitCode: isAllowed() ? 0 : 1 }), random() * 40_000),
      );
      return { result, terminate: () => {} };
    };
    this.alerting = new Alerting({
      config: {
        ...policySchema.parse({ notifications: pace.notifications, routes: ROUTES }),
        receivers: {},
        commands: COMMANDS,
        resources: { drain: CAPACITY },
        triggers: TRIGGERS,
      },
      clock: this.clock,
      logger: silentLogger,
      views: () => [world.table, world.own.table],
      openJournal: recordLogJournal(this.files),
      receivers: new Map([
        ["ops", receiver("ops")],
        ["night", receiver("night")],
        ["second", receiver("second")],
      ]),
      runProcess,
      run: `life${life}`,
      timing: pace.timing,
      // Small, so that the journal is rewritten several times.
      compactBytes: 3_000,
    });
  }

  /** @returns index of the first frame that this life did not complete */
  async live(frames: (number | undefined)[][], from: number): Promise<number> {
    // The process may die during the start.
    await this.alerting.start().catch(() => {});
    if (!this.files.dead) this.#noteForgotten();
    for (let i = from; i < frames.length; i++) {
      const timeMs = START_MS + i * FRAME_S * 1_000;
      if (this.clock.nowMs() < timeMs) await this.clock.advance(timeMs - this.clock.nowMs());
      if (this.files.dead) return i;
      for (const [h, value] of (frames[i] ?? []).entries()) {
        if (value !== undefined)
          this.#world.table.set(HOSTS[h] as string, "x", value, timeMs, { tmaxS: FRAME_S / 4 + 1 });
        else this.#world.table.seen(HOSTS[h] as string, timeMs);
      }
      this.#world.own.look([this.#world.table], this.clock.nowMs());
      this.alerting.engine.evaluate([this.#world.table.index.name]);
      await this.clock.advance(0);
      if (this.files.dead) return i + 1;
      this.#noteOwed();
      this.#drain();
      this.#operate();
      if (this.files.dead) return i + 1;
    }
    await this.clock.advance(45 * 60_000);
    return this.files.dead ? frames.length : -1;
  }

  /** Simulates the effect of a program on a host. */
  #do(program: string, host: string, incident: string): void {
    const { drained, runs, resumes, wrongs } = this.#world;
    const before = drained.get(host);
    if (program === "/bin/drain") {
      runs.push(`${host} ${incident}`);
      drained.set(host, "grate");
      const count = [...drained.values()].filter((who) => who === "grate").length;
      if (count > CAPACITY) wrongs.push(`${count} hosts are drained`);
      if (before === "eva") wrongs.push(`${host} was drained, which eva has`);
    } else if (program === "/bin/resume") {
      drained.delete(host);
      resumes.push(host);
      // Eva may have resumed it herself.
      if (before === "eva") wrongs.push(`${host} was resumed, which eva has drained`);
      const drains = runs.filter((run) => run.startsWith(`${host} `)).length;
      if (resumes.filter((one) => one === host).length > drains) wrongs.push(`${host} was resumed twice`);
    }
  }

  /** Somebody drains a host for other reasons, or is done with it. */
  #drain(): void {
    const { drained } = this.#world;
    const host = HOSTS[Math.floor(this.#eva() * HOSTS.length)] as string;
    if (this.#eva() > 0.05) return;
    if (drained.get(host) === "eva") drained.delete(host);
    else drained.set(host, "eva");
  }

  /** Somebody silences an unknown host, ends that, or acknowledges an incident, which changes no notification here. */
  #operate(): void {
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
        // Without an answer, it may or may not have ended.
        silences.delete(oldest);
        operations.endSilence({ id: oldest }, "eva");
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

  #noteForgotten(): void {
    const { silences, acknowledged, forgotten } = this.#world;
    const there = new Set(this.alerting.reporting.silences().map(({ id }) => id));
    for (const [id, state] of silences)
      if (there.has(id) !== (state === "made")) forgotten.push(`silence ${id}, ${state}`);
    for (const { id, firing, acknowledgement } of this.alerting.reporting.incidents()) {
      if (firing > 0 && acknowledged.has(id) && acknowledgement === undefined)
        forgotten.push(`acknowledgement of ${id}`);
    }
  }

  /** The decision is on disk by now. */
  #noteOwed(): void {
    const waitedMs = this.clock.nowMs() - this.#pace.groupWaitMs;
    const { incidents, notifications } = this.alerting.store.states;
    for (const { id, trigger, acknowledgement, openedMs, returns } of incidents.values()) {
      if (trigger !== "warm" || returns > 0) continue;
      if (acknowledgement === undefined && openedMs + ESCALATE_MS + LATE_MS <= waitedMs) this.#world.escalated.add(id);
    }
    for (const { createdMs, reports } of notifications.values()) {
      for (const { kind, incident, alerts } of reports) {
        const { atMs = createdMs, covers = [] } = incidents.get(incident)?.acknowledgement ?? {};
        const isTaken = atMs < createdMs && alerts.every((joined) => covers.includes(joined));
        if (kind === "escalated" && isTaken)
          this.#world.wrongs.push(`${incident} was escalated after an acknowledgement`);
      }
    }
    for (const { incident, firedAtMs, audience } of this.alerting.alerts()) {
      const isHeld = audience?.held !== undefined;
      if (incident !== "" && !isHeld && firedAtMs <= waitedMs) this.#world.owed.add(incident);
    }
  }
}

interface Outcome {
  readonly world: World;
  readonly events: readonly AlertEvent[];
  readonly alerts: number;
  readonly writes: number;
  /** Notifications that had a recorded result when a life ended, with the number of that life. */
  readonly finished: { id: string; life: number }[];
}

async function play(seed: number, kills: readonly Kill[], pace: Pace): Promise<Outcome> {
  const world = new World();
  const frames = script(seed);
  let files = new MemoryLogFiles();
  let from = 0;
  let atMs = START_MS;
  const finished: { id: string; life: number }[] = [];
  for (let life = 0; ; life++) {
    const one = new Life(world, files, atMs, life, kills[life] ?? NEVER, seed, pace);
    from = await one.live(frames, from);
    if (from < 0) {
      const events = one.alerting.store.states.events.newest(100_000).toReversed();
      return { world, events, alerts: one.alerting.alerts().length, writes: one.files.writes, finished };
    }
    atMs = Math.max(one.clock.nowMs(), atMs);
    files = files.afterKill();
    for (const event of await recorded(files)) {
      if (event.kind === "notification-sent" || event.kind === "notification-failed") {
        finished.push({ id: String(event.details["notification"]), life });
      }
    }
  }
}

/** The events that a start finds in the journal. */
async function recorded(files: MemoryLogFiles): Promise<readonly AlertEvent[]> {
  const reader = new Life(new World(), files.afterKill(), START_MS, 99, NEVER, 0, AT_ONCE);
  await reader.alerting.start();
  return reader.alerting.store.states.events.newest(100_000);
}

function check({ world, events, alerts, finished }: Outcome, label: string): void {
  const fail = (what: string) => {
    throw new Error(`${label}: ${what}\n${events.map((event) => `${event.sequence} ${event.message}`).join("\n")}`);
  };
  const of = (kind: AlertEvent["kind"]) => events.filter((event) => event.kind === kind);

  // Sequence numbers increase by one, across all lives.
  events.forEach((event, i) => {
    if (event.sequence !== i + 1) fail(`event ${event.sequence} stands at place ${i + 1}`);
  });
  if (world.forgotten.length > 0) fail(`forgotten: ${world.forgotten.join("; ")}`);
  // Every alert ends as often as it begins, and none are left.
  const alertOf = ({ labels, incident }: AlertEvent) => `${labels["host"]} ${incident}`;
  const begun = of("fired").map(alertOf).sort();
  const ended = of("resolved").map(alertOf).sort();
  if (begun.join() !== ended.join()) fail("alerts begun and ended differ");
  if (alerts !== 0) fail(`${alerts} alerts are left`);

  // No command runs twice for an alert, and each has exactly one outcome.
  const countOf = (list: readonly string[], wanted: string) => list.filter((one) => one === wanted).length;
  const outcomes = events.filter(
    ({ kind, details }) => /^command-(finished|rejected|unknown)$/.test(kind) && details["step"] !== "undo",
  );
  for (const alert of new Set(begun)) {
    const { trigger } = of("fired").find((event) => alertOf(event) === alert) as AlertEvent;
    const hasCommand = TRIGGERS.some(({ name, run }) => name === trigger && run.length > 0);
    const times = hasCommand ? countOf(begun, alert) : 0;
    const results = outcomes.filter((event) => alertOf(event) === alert);
    if (results.length !== times)
      fail(`${alert} fired ${times} times and has ${results.length} outcomes of its command`);
    const ran = countOf(world.runs, alert);
    const finished = results.filter(({ kind }) => kind === "command-finished").length;
    const rejected = results.filter(({ kind }) => kind === "command-rejected").length;
    if (ran < finished || ran > times - rejected) {
      fail(`a command ran ${ran} times for ${alert}, ${finished} finished and ${rejected} were rejected of ${times}`);
    }
  }

  // Nobody's changes are undone, and hosts that stay drained have been reported.
  if (world.wrongs.length > 0) fail(world.wrongs.join("; "));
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

  // No notification is lost: whoever should know about an incident was notified, first of its beginning and last of its end.
  for (const [incident, trigger] of new Map(of("fired").map((event) => [event.incident, event.trigger]))) {
    for (const receiver of RECEIVERS_OF[trigger] ?? []) {
      const kinds = world.mails
        .filter((mail) => mail.receiver === receiver)
        .flatMap(({ reports }) => reports.filter((report) => report.incident === incident).map(({ kind }) => kind))
        // Failed commands are reported independently.
        .filter((kind) => kind !== "command");
      if (kinds.length === 0 && !world.owed.has(incident)) continue;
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

describe("killed at one write after another", () => {
  test.each([
    { pace: AT_ONCE, seed: 1 },
    { pace: GROUPED, seed: 3 },
  ])("notified $pace.name, seed $seed", async ({ pace, seed }) => {
    const whole = await play(seed, [], pace);
    check(whole, `seed ${seed}, not killed`);
    expect(whole.events.length).toBeGreaterThan(30);
    expect(whole.world.runs.length).toBeGreaterThan(3);
    expect(whole.world.resumes.length).toBeGreaterThan(0);
    expect(whole.world.owed.size).toBeGreaterThan(1);
    expect(whole.world.escalated.size).toBeGreaterThan(0);
    expect(whole.world.silences.size).toBeGreaterThan(1);
    expect(whole.events.filter(({ kind }) => kind === "acknowledged").length).toBeGreaterThan(1);
    for (let at = IS_THOROUGH ? 1 : seed; at <= whole.writes; at += WRITES_STEP) {
      // Before, during or after the write, in turn.
      const share = (at % 3) / 2;
      check(await play(seed, [{ at, share }], pace), `seed ${seed}, killed at write ${at}, share ${share}`);
    }
    expect(whole.writes).toBeGreaterThan(60);
  });
});

describe.each([AT_ONCE, GROUPED])("killed again and again, notified $name", (pace) => {
  test(`${SEQUENCES} random sequences of kills`, { timeout: 0 }, async () => {
    let played = 0;
    for (let seed = 100; seed < 100 + SEQUENCES; seed++) {
      const random = randomOf(seed);
      const kills = Array.from({ length: 1 + Math.floor(random() * 6) }, () => ({
        at: 1 + Math.floor(random() * 25),
        share: [0, random(), 1][Math.floor(random() * 3)] as number,
      }));
      check(await play(seed, kills, pace), `seed ${seed}, kills ${JSON.stringify(kills)}`);
      played++;
    }
    expect(played).toBe(SEQUENCES);
  });
});
