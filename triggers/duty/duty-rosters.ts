/**
 * The duty rosters in the configuration: who is currently notified for each. Shifts of the coming weeks are saved in the state
 * directory, in case the calendar cannot be reached after a restart.
 */
import { createHash } from "node:crypto";
import { z } from "zod";
import { type Timer, withDeadline } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { TextStore } from "../../core/base/text-store.js";
import { storedEntries } from "../../core/base/text-store.js";
import type { DutyAnswer, Turn } from "../../core/control-port/duty-response.js";
import { DAY_MS, formatDuration } from "../../core/model/util/duration.js";
import type { TriggersConfig } from "../config.js";
import type { DutyConfig } from "./config.js";
import { type ReadingOptions, readCalendar } from "./read-calendar.js";
import { type ReadShifts, readShifts, type Shift } from "./shifts.js";
import { rosterFaults, type Team, turnsOf } from "./turns.js";

const CHECK_EVERY_MS = 5 * 60_000;
/** Longer than a request may take, because its own error is more precise. */
export const ANSWER_MS_MAX = 20_000;
/** Later gaps can still be filled and are not reported. */
const WEEKS_MS = 28 * DAY_MS;
/** How long rosters keep working while their calendar cannot be reached. */
const AHEAD_MS = 56 * DAY_MS;
/** Number of turns in an answer: who is on duty now and next. */
const TURNS_MAX = 7;

export interface DutyOptions extends ReadingOptions {
  readonly config: Pick<TriggersConfig, "receivers" | "notifications">;
  /** By default without a thread of its own. */
  readonly readShifts?: ReadShifts | undefined;
  readonly store: TextStore;
  readonly logger: Logger;
}

interface Roster {
  readonly name: string;
  readonly config: DutyConfig;
  readonly team: Team;
  shifts: readonly Shift[];
  turns: readonly Turn[];
  /** Why the calendar cannot be read; "" if it can, undefined before the first attempt. */
  fault: string | undefined;
  reading: Promise<string> | undefined;
  timer: Timer | undefined;
}

const shiftsSchema = z.array(z.object({ title: z.string(), fromMs: z.number(), untilMs: z.number() }));
/** By roster name. */
const keptSchema = z.record(z.string(), z.object({ calendar: z.string(), shifts: shiftsSchema }));

/** @returns the receivers that a roster can name, and those notified when nobody is on duty */
export function teamOf(receivers: TriggersConfig["receivers"], { fallback }: DutyConfig): Team {
  const members = Object.entries(receivers).flatMap(([name, { type }]) => (type === "duty" ? [] : [name]));
  const usual = members.includes("default") ? ["default"] : members;
  return { members, fallback: fallback === undefined ? usual : [fallback] };
}

export class DutyRosters implements Component {
  readonly #options: DutyOptions;
  readonly #rosters: ReadonlyMap<string, Roster>;
  readonly #abort = new AbortController();

  constructor(options: DutyOptions) {
    this.#options = options;
    const { config, store, clock } = options;
    const kept = new Map(storedEntries(store, keptSchema));
    this.#rosters = new Map(
      Object.entries(config.receivers).flatMap(([name, receiver]) => {
        if (receiver.type !== "duty") return [];
        const { calendar, shifts = [] } = kept.get(name) ?? {};
        const own = calendar === keyOf(receiver) ? shifts : [];
        const team = teamOf(config.receivers, receiver);
        const turns = turnsOf(own, team, spanAt(clock.nowMs()));
        const state = { fault: undefined, reading: undefined, timer: undefined };
        return [[name, { name, config: receiver, team, shifts: own, turns, ...state }]];
      }),
    );
  }

  get names(): string[] {
    return [...this.#rosters.keys()];
  }

  /** Whether each calendar has been read, or could not be. */
  get isKnown(): boolean {
    return [...this.#rosters.values()].every(({ fault, shifts }) => fault !== undefined || shifts.length > 0);
  }

  async start(): Promise<void> {
    await Promise.all([...this.#rosters.values()].map((roster) => this.#check(roster)));
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    for (const { timer } of this.#rosters.values()) timer?.cancel();
  }

  /** @returns who is notified at that time if the name is that of a roster, otherwise the receiver itself */
  peopleOf(receiver: string, nowMs: number): readonly string[] {
    const roster = this.#rosters.get(receiver);
    if (roster === undefined) return [receiver];
    const turn = roster.turns.find(({ fromMs, untilMs }) => fromMs <= nowMs && nowMs < untilMs);
    return turn?.receivers ?? roster.team.fallback;
  }

  answer(): DutyAnswer {
    const nowMs = this.#options.clock.nowMs();
    const rosters = [...this.#rosters.values()].map((roster) => {
      const turns = turnsOf(roster.shifts, roster.team, spanAt(nowMs));
      return { name: roster.name, turns: turns.slice(0, TURNS_MAX), faults: this.#faultsOf(roster, WEEKS_MS) };
    });
    return { rosters };
  }

  /** Problems of the next 24 hours, one line each. */
  messages(): string[] {
    return [...this.#rosters.values()].flatMap((roster) =>
      this.#faultsOf(roster, DAY_MS).map((fault) => `duty roster ${roster.name}: ${fault}`),
    );
  }

  #faultsOf({ fault = "", shifts, team }: Roster, aheadMs: number): string[] {
    const { clock, config } = this.#options;
    const fromMs = clock.nowMs();
    const span = { fromMs, untilMs: fromMs + aheadMs };
    return [...(fault === "" ? [] : [fault]), ...rosterFaults(shifts, team, span, config.notifications.timezone)];
  }

  async #check(roster: Roster): Promise<void> {
    const { clock, config, logger, readShifts: read = readShifts } = this.#options;
    const { signal } = this.#abort;
    const span = spanAt(clock.nowMs());
    // Reading from a dead mount may never end; no second read starts in the meantime.
    roster.reading ??= readCalendar(roster.config, this.#options, signal).finally(() => {
      roster.reading = undefined;
    });
    const late = () => new Error(`no answer within ${formatDuration(ANSWER_MS_MAX)}`);
    try {
      const text = await withDeadline(clock, roster.reading, ANSWER_MS_MAX, late, signal);
      roster.shifts = await read(text, span, config.notifications.timezone);
      roster.turns = turnsOf(roster.shifts, roster.team, span);
      roster.fault = "";
      this.#keep();
    } catch (error) {
      if (signal.aborted) return;
      const copy = roster.shifts.length > 0 ? "; its last copy is used" : "";
      const fault = `its calendar cannot be read: ${messageOf(error)}${copy}`;
      if (roster.fault !== fault) logger.warn(`duty roster ${roster.name}: ${fault}`);
      roster.fault = fault;
    }
    if (!signal.aborted) roster.timer = clock.setTimer(() => void this.#check(roster), CHECK_EVERY_MS);
  }

  #keep(): void {
    const { store, logger } = this.#options;
    const kept = Object.fromEntries(
      [...this.#rosters.values()].map(({ name, config, shifts }) => [name, { calendar: keyOf(config), shifts }]),
    );
    const text = `${JSON.stringify(kept)}\n`;
    try {
      if (text !== store.load()) store.save(text);
    } catch (error) {
      logger.warn({ error: messageOf(error) }, "cannot keep a copy of the duty rosters");
    }
  }
}

/** Identifies a calendar. The URL itself may be a secret, and the copy ends up in backups. */
function keyOf({ calendar }: DutyConfig): string {
  return createHash("sha256").update(JSON.stringify(calendar)).digest("hex");
}

function spanAt(nowMs: number) {
  return { fromMs: nowMs, untilMs: nowMs + AHEAD_MS };
}
