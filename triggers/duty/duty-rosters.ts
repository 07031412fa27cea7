import { createHash } from "node:crypto";
import { z } from "zod";
import { type Timer, withDeadline } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { TextStore } from "../../core/base/text-store.js";
import { loadEntries } from "../../core/base/text-store.js";
import type { DutyResponse, Shift } from "../../core/control-port/duty-response.js";
import { DAY_MS, formatDuration } from "../../core/model/util/duration.js";
import type { TriggersConfig } from "../config.js";
import type { DutyConfig } from "./config.js";
import { type CalendarReadOptions, readCalendar } from "./read-calendar.js";
import { buildSchedule, findRosterProblems, type Team } from "./schedule.js";
import { type CalendarShift, type ReadShifts, readShifts } from "./shifts.js";

const CHECK_INTERVAL_MS = 5 * 60_000;
/**
 * Timeout for reading a calendar. It is longer than the HTTP request timeout, so that the more specific HTTP error is
 * reported first.
 */
export const READ_TIMEOUT_MS = 20_000;
/** How far ahead gaps in a roster are reported. Later gaps are not urgent yet. */
const GAP_HORIZON_MS = 28 * DAY_MS;
/** How far ahead shifts are loaded. Rosters keep working for this long if their calendar is unreachable. */
const LOOKAHEAD_MS = 56 * DAY_MS;
/** Maximum number of shifts per roster in the status response, which shows the current and upcoming shifts. */
const SHIFTS_LISTED_MAX = 7;

export interface DutyOptions extends CalendarReadOptions {
  readonly config: Pick<TriggersConfig, "receivers" | "notifications">;
  /** Parses a calendar; by default on the calling thread. */
  readonly readShifts?: ReadShifts | undefined;
  readonly store: TextStore;
  readonly logger: Logger;
}

interface Roster {
  readonly name: string;
  readonly config: DutyConfig;
  readonly team: Team;
  shifts: readonly CalendarShift[];
  turns: readonly Shift[];
  /** Why the calendar could not be read; "" after a successful read, undefined before the first attempt. */
  problem: string | undefined;
  reading: Promise<string> | undefined;
  timer: Timer | undefined;
}

const shiftsSchema = z.array(z.object({ title: z.string(), fromMs: z.number(), untilMs: z.number() }));
/** Saved shifts by roster name. */
const savedSchema = z.record(z.string(), z.object({ calendar: z.string(), shifts: shiftsSchema }));

/** Returns the receivers that a roster can refer to, and the fallback receivers for when nobody is on duty. */
export function getTeam(receivers: TriggersConfig["receivers"], { fallback }: DutyConfig): Team {
  const members = Object.entries(receivers).flatMap(([name, { type }]) => (type === "duty" ? [] : [name]));
  const defaults = members.includes("default") ? ["default"] : members;
  return { members, fallback: fallback === undefined ? defaults : [fallback] };
}

/**
 * Tracks who is currently on duty for each configured roster. Shifts for the coming weeks are saved in the state
 * directory, in case the calendar is unreachable after a restart.
 */
export class DutyRosters implements Component {
  readonly #options: DutyOptions;
  readonly #rosters: ReadonlyMap<string, Roster>;
  readonly #abort = new AbortController();

  constructor(options: DutyOptions) {
    this.#options = options;
    const { config, store, clock } = options;
    const saved = new Map(loadEntries(store, savedSchema));
    this.#rosters = new Map(
      Object.entries(config.receivers).flatMap(([name, receiver]) => {
        if (receiver.type !== "duty") return [];
        const { calendar, shifts = [] } = saved.get(name) ?? {};
        const savedShifts = calendar === hashCalendar(receiver) ? shifts : [];
        const team = getTeam(config.receivers, receiver);
        const turns = buildSchedule(savedShifts, team, getLookaheadSpan(clock.nowMs()));
        const state = { problem: undefined, reading: undefined, timer: undefined };
        return [[name, { name, config: receiver, team, shifts: savedShifts, turns, ...state }]];
      }),
    );
  }

  get names(): string[] {
    return [...this.#rosters.keys()];
  }

  /** Whether the first read of every calendar has either succeeded or failed. */
  get isKnown(): boolean {
    return [...this.#rosters.values()].every(({ problem, shifts }) => problem !== undefined || shifts.length > 0);
  }

  async start(): Promise<void> {
    await Promise.all([...this.#rosters.values()].map((roster) => this.#check(roster)));
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    for (const { timer } of this.#rosters.values()) timer?.cancel();
  }

  /** Returns the receivers on duty at the given time if the name is a roster, otherwise the receiver itself. */
  resolveReceiver(receiver: string, nowMs: number): readonly string[] {
    const roster = this.#rosters.get(receiver);
    if (roster === undefined) return [receiver];
    const turn = roster.turns.find(({ fromMs, untilMs }) => fromMs <= nowMs && nowMs < untilMs);
    return turn?.receivers ?? roster.team.fallback;
  }

  /** Whether the receiver has upcoming shifts in a roster, but is not on duty at the given time. */
  isOffDuty(receiver: string, nowMs: number): boolean {
    const hasShifts = ({ turns }: Roster) =>
      turns.some(({ receivers, isGap }) => !isGap && receivers.includes(receiver));
    const isOnDuty = this.names.some((name) => this.resolveReceiver(name, nowMs).includes(receiver));
    return !isOnDuty && [...this.#rosters.values()].some(hasShifts);
  }

  getStatus(): DutyResponse {
    const nowMs = this.#options.clock.nowMs();
    const rosters = [...this.#rosters.values()].map((roster) => {
      const turns = buildSchedule(roster.shifts, roster.team, getLookaheadSpan(nowMs));
      return {
        name: roster.name,
        turns: turns.slice(0, SHIFTS_LISTED_MAX),
        faults: this.#listProblems(roster, GAP_HORIZON_MS),
      };
    });
    return { rosters };
  }

  /** Returns one line for each calendar that cannot be read. */
  listReadErrors(): string[] {
    return [...this.#rosters.values()].flatMap(({ name, problem = "" }) =>
      problem === "" ? [] : [`duty roster ${name}: ${problem}`],
    );
  }

  /** Describes roster problems in the next 24 hours, one per line. */
  messages(): string[] {
    return [...this.#rosters.values()].flatMap((roster) =>
      this.#listProblems(roster, DAY_MS).map((problem) => `duty roster ${roster.name}: ${problem}`),
    );
  }

  #listProblems({ problem = "", shifts, team }: Roster, aheadMs: number): string[] {
    const { clock, config } = this.#options;
    const fromMs = clock.nowMs();
    const span = { fromMs, untilMs: fromMs + aheadMs };
    return [
      ...(problem === "" ? [] : [problem]),
      ...findRosterProblems(shifts, team, span, config.notifications.timezone),
    ];
  }

  async #check(roster: Roster): Promise<void> {
    const { clock, config, logger, readShifts: read = readShifts } = this.#options;
    const { signal } = this.#abort;
    const span = getLookaheadSpan(clock.nowMs());
    // A read from a dead mount may hang forever, so do not start another read while one is in progress.
    roster.reading ??= readCalendar(roster.config, this.#options, signal).finally(() => {
      roster.reading = undefined;
    });
    const createTimeoutError = () => new Error(`no response within ${formatDuration(READ_TIMEOUT_MS)}`);
    try {
      const text = await withDeadline(clock, roster.reading, READ_TIMEOUT_MS, createTimeoutError, signal);
      roster.shifts = await read(text, span, config.notifications.timezone);
      roster.turns = buildSchedule(roster.shifts, roster.team, span);
      roster.problem = "";
      this.#save();
    } catch (error) {
      if (signal.aborted) return;
      const copy = roster.shifts.length > 0 ? "; using the last saved copy" : "";
      const problem = `its calendar cannot be read: ${getErrorMessage(error)}${copy}`;
      if (roster.problem !== problem) logger.warn(`duty roster ${roster.name}: ${problem}`);
      roster.problem = problem;
    }
    if (!signal.aborted) roster.timer = clock.setTimer(() => void this.#check(roster), CHECK_INTERVAL_MS);
  }

  #save(): void {
    const { store, logger } = this.#options;
    const saved = Object.fromEntries(
      [...this.#rosters.values()].map(({ name, config, shifts }) => [name, { calendar: hashCalendar(config), shifts }]),
    );
    const text = `${JSON.stringify(saved)}\n`;
    try {
      if (text !== store.load()) store.save(text);
    } catch (error) {
      logger.warn({ error: getErrorMessage(error) }, "cannot save a copy of the duty rosters");
    }
  }
}

/**
 * Returns a hash that identifies a calendar. The URL itself may be a secret, and the saved shifts end up in backups.
 */
function hashCalendar({ calendar }: DutyConfig): string {
  return createHash("sha256").update(JSON.stringify(calendar)).digest("hex");
}

function getLookaheadSpan(nowMs: number) {
  return { fromMs: nowMs, untilMs: nowMs + LOOKAHEAD_MS };
}
