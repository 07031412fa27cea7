import { DS_TYPES, PLAIN_CFS, type RrdDefinition } from "../format/definition.js";
import { RrdError } from "../rrd-error.js";
import type { PendingRows } from "./pending-rows.js";
import type { RrdState } from "./state.js";

const AVERAGE = PLAIN_CFS.indexOf("AVERAGE");
const MIN = PLAIN_CFS.indexOf("MIN");
const MAX = PLAIN_CFS.indexOf("MAX");

/**
 * The state machine of an RRD file: converts readings to rates, rates to steps, and steps to rows. The order of
 * operations is part of the file format, because each division and multiplication rounds, and files must be bit-for-bit
 * identical.
 *
 * One machine serves all files with the same definition; a file's state is passed as an argument. It is on the hot path
 * and allocates nothing per update.
 */
export class RrdMachine {
  readonly dsCount: number;
  readonly rraCount: number;
  readonly stepS: number;
  /** Type of each data source, as an index into DS_TYPES. */
  readonly types: Uint8Array;
  readonly heartbeatsS: Float64Array;
  readonly mins: Float64Array;
  readonly maxs: Float64Array;
  /**
   * Input to advance(), one entry per data source: the rate multiplied by the seconds since the last update, or NaN if
   * unknown.
   */
  readonly amounts: Float64Array;

  readonly #cfs: Uint8Array;
  readonly #rowCounts: Float64Array;
  readonly #pdpCounts: Float64Array;
  readonly #xffs: Float64Array;
  readonly #rates: Float64Array;
  readonly #firstAmounts: Float64Array;

  /**
   * Creates the machine for a definition.
   * @throws RrdError if the definition has parts that are supported only for reading
   */
  constructor({ stepS, dataSources, archives }: RrdDefinition) {
    this.dsCount = dataSources.length;
    this.rraCount = archives.length;
    this.stepS = stepS;
    for (const { name, type } of dataSources) {
      if (type === "COMPUTE")
        throw new RrdError(`data source '${name}' is computed: such files can be read but not updated`);
    }
    for (const { cf } of archives) {
      if (!(PLAIN_CFS as readonly string[]).includes(cf)) {
        throw new RrdError(`an archive uses ${cf}: files with forecasts can be read but not updated`);
      }
    }
    this.types = Uint8Array.from(dataSources, ({ type }) => DS_TYPES.indexOf(type));
    this.heartbeatsS = Float64Array.from(dataSources, ({ heartbeatS }) => heartbeatS);
    this.mins = Float64Array.from(dataSources, ({ min }) => min);
    this.maxs = Float64Array.from(dataSources, ({ max }) => max);
    this.amounts = new Float64Array(this.dsCount);
    this.#cfs = Uint8Array.from(archives, ({ cf }) => (PLAIN_CFS as readonly string[]).indexOf(cf));
    this.#rowCounts = Float64Array.from(archives, ({ rowCount }) => rowCount);
    this.#pdpCounts = Float64Array.from(archives, ({ pdpCount }) => pdpCount);
    this.#xffs = Float64Array.from(archives, ({ xff }) => xff);
    this.#rates = new Float64Array(this.dsCount);
    this.#firstAmounts = new Float64Array(this.dsCount);
  }

  /** Returns the number of seconds between the last update and the given time. */
  intervalS(state: RrdState, timeS: number, timeUs: number): number {
    return timeS - state.lastUpS + toSeconds(timeUs - state.lastUpUs);
  }

  /**
   * Initializes the state of a new file.
   * @param startS all updates must be later
   */
  reset(state: RrdState, startS: number): void {
    state.lastUpS = startS;
    state.lastUpUs = 0;
    state.lastDs.fill("U");
    state.pdpUnknownS.fill(remainder(startS, this.stepS));
    state.pdpValue.fill(Number.NaN);
    state.cdpValue.fill(Number.NaN);
    state.cdpPrimary.fill(0);
    state.cdpSecondary.fill(0);
    for (let rra = 0; rra < this.rraCount; rra++) {
      const widthS = this.stepS * (this.#pdpCounts[rra] as number);
      // In the first row, the steps before the start of the file are unknown.
      const elapsedSteps = remainder(startS - remainder(startS, this.stepS), widthS) / this.stepS;
      state.cdpUnknown.fill(elapsedSteps, rra * this.dsCount, (rra + 1) * this.dsCount);
    }
  }

  /**
   * Advances the state to a time, using `amounts` for the interval since the last update.
   * @param rows receives completed rows
   */
  advance(state: RrdState, timeS: number, timeUs: number, rows: PendingRows): void {
    const { stepS, amounts } = this;
    const intervalS = this.intervalS(state, timeS, timeUs);
    const firstStep = Math.floor(state.lastUpS / stepS);
    const newStep = Math.floor(timeS / stepS);
    const steps = newStep - firstStep;
    if (steps === 0) this.#addToStep(state, intervalS);
    else {
      const newOpenS = newStep * stepS;
      const beforeS = newOpenS - state.lastUpS - toSeconds(state.lastUpUs);
      const afterS = timeS - newOpenS + toSeconds(timeUs);
      const currentStepS = steps === 1 ? 0 : remainder(Math.trunc(beforeS), stepS);
      if (currentStepS === 0) {
        this.#completeSteps(state, amounts, intervalS, beforeS, afterS, steps, firstStep, rows);
      } else {
        // Complete the current step separately with its share of the amount, so that a long gap after it does not mark
        // the step as unknown.
        const first = this.#firstAmounts;
        for (let ds = 0; ds < this.dsCount; ds++) {
          const amount = amounts[ds] as number;
          const portion = (amount * currentStepS) / intervalS;
          first[ds] = portion;
          amounts[ds] = amount - portion;
        }
        this.#completeSteps(state, first, currentStepS, currentStepS, 0, 1, firstStep, rows);
        this.#completeSteps(
          state,
          amounts,
          intervalS - currentStepS,
          beforeS - currentStepS,
          afterS,
          steps - 1,
          firstStep + 1,
          rows,
        );
      }
    }
    state.lastUpS = timeS;
    state.lastUpUs = timeUs;
  }

  #addToStep(state: RrdState, intervalS: number): void {
    const { amounts } = this;
    const { pdpUnknownS, pdpValue } = state;
    for (let ds = 0; ds < this.dsCount; ds++) {
      const amount = amounts[ds] as number;
      if (Number.isNaN(amount)) pdpUnknownS[ds] = (pdpUnknownS[ds] as number) + Math.floor(intervalS);
      else {
        const value = pdpValue[ds] as number;
        pdpValue[ds] = Number.isNaN(value) ? amount : value + amount;
      }
    }
  }

  /**
   * Completes the current step and all subsequent steps up to a boundary.
   * @param beforeS seconds from the last update to the boundary
   * @param afterS seconds from the boundary to the new time
   * @param steps number of steps to complete, at least 1
   * @param firstStep number of the current step, counted from the Unix epoch
   */
  #completeSteps(
    state: RrdState,
    amounts: Float64Array,
    intervalS: number,
    beforeS: number,
    afterS: number,
    steps: number,
    firstStep: number,
    rows: PendingRows,
  ): void {
    const { stepS } = this;
    const { pdpUnknownS, pdpValue } = state;
    for (let ds = 0; ds < this.dsCount; ds++) {
      const amount = amounts[ds] as number;
      const unknownS = pdpUnknownS[ds] as number;
      const isUnknown = Number.isNaN(amount);
      const rate = amount / intervalS;
      let value = pdpValue[ds] as number;
      if (!isUnknown) value = (Number.isNaN(value) ? 0 : value) + rate * beforeS;
      // Unknown time at the end only reduces the divisor; it does not make the step unknown.
      const lastUnknownS = isUnknown ? beforeS : 0;
      this.#rates[ds] =
        intervalS > (this.heartbeatsS[ds] as number) || stepS / 2 < unknownS
          ? Number.NaN
          : value / (steps * stepS - unknownS - lastUnknownS);
      pdpUnknownS[ds] = isUnknown ? Math.floor(afterS) : 0;
      pdpValue[ds] = isUnknown ? Number.NaN : rate * afterS;
    }
    for (let rra = 0; rra < this.rraCount; rra++) {
      const count = this.#consolidate(state, rra, steps, firstStep);
      if (count > 0) this.#writeRows(state, rra, count, rows);
    }
  }

  /** Consolidates completed steps into an archive, and returns the number of rows completed as a result. */
  #consolidate(state: RrdState, rra: number, steps: number, firstStep: number): number {
    const { dsCount } = this;
    const rates = this.#rates;
    const pdpCount = this.#pdpCounts[rra] as number;
    const rowCount = this.#rowCounts[rra] as number;
    const begin = rra * dsCount;
    if (pdpCount === 1) {
      const { cdpPrimary, cdpSecondary } = state;
      for (let ds = 0; ds < dsCount; ds++) {
        cdpPrimary[begin + ds] = rates[ds] as number;
        if (steps > 1) cdpSecondary[begin + ds] = rates[ds] as number;
      }
      return Math.min(rowCount, steps);
    }
    const missingSteps = pdpCount - remainder(firstStep, pdpCount);
    if (missingSteps > steps) {
      for (let ds = 0; ds < dsCount; ds++) this.#accumulate(state, rra, begin + ds, rates[ds] as number, steps);
      return 0;
    }
    const carriedSteps = remainder(steps - missingSteps, pdpCount);
    for (let ds = 0; ds < dsCount; ds++) {
      this.#completeRow(state, rra, begin + ds, rates[ds] as number, missingSteps, carriedSteps);
    }
    return Math.min(rowCount, Math.floor((steps - missingSteps) / pdpCount) + 1);
  }

  /** Adds steps to the current row, which remains incomplete. */
  #accumulate(state: RrdState, rra: number, cell: number, rate: number, steps: number): void {
    const { cdpValue, cdpUnknown } = state;
    if (Number.isNaN(rate)) {
      cdpUnknown[cell] = (cdpUnknown[cell] as number) + steps;
      return;
    }
    const cf = this.#cfs[rra] as number;
    const value = cdpValue[cell] as number;
    if (cf === AVERAGE) cdpValue[cell] = Number.isNaN(value) ? rate * steps : value + rate * steps;
    else if (Number.isNaN(value)) cdpValue[cell] = rate;
    else if (cf === MIN) cdpValue[cell] = pickMin(rate, value);
    else if (cf === MAX) cdpValue[cell] = pickMax(rate, value);
    else cdpValue[cell] = rate;
  }

  /**
   * Completes the current row, and possibly additional rows. The remaining steps start the next row.
   * @param missingSteps number of steps needed to complete the current row
   * @param carriedSteps number of steps in the next row
   */
  #completeRow(
    state: RrdState,
    rra: number,
    cell: number,
    rate: number,
    missingSteps: number,
    carriedSteps: number,
  ): void {
    const { cdpValue, cdpUnknown, cdpPrimary, cdpSecondary } = state;
    const cf = this.#cfs[rra] as number;
    const pdpCount = this.#pdpCounts[rra] as number;
    const isUnknown = Number.isNaN(rate);
    let unknownSteps = cdpUnknown[cell] as number;
    if (isUnknown) unknownSteps += missingSteps;
    cdpSecondary[cell] = rate;
    const identity = getIdentityValue(cf);
    if (unknownSteps > pdpCount * (this.#xffs[rra] as number)) cdpPrimary[cell] = Number.NaN;
    else {
      const stored = cdpValue[cell] as number;
      const value = Number.isNaN(stored) ? identity : stored;
      const last = isUnknown ? identity : rate;
      if (cf === AVERAGE) cdpPrimary[cell] = (value + last * missingSteps) / (pdpCount - unknownSteps);
      else if (cf === MAX) cdpPrimary[cell] = pickMax(last, value);
      else if (cf === MIN) cdpPrimary[cell] = pickMin(last, value);
      else cdpPrimary[cell] = rate;
    }
    if (carriedSteps === 0 || isUnknown) cdpValue[cell] = identity;
    else cdpValue[cell] = cf === AVERAGE ? rate * carriedSteps : rate;
    cdpUnknown[cell] = isUnknown ? carriedSteps : 0;
  }

  /**
   * Queues completed rows. The first row receives the primary values, and all other rows receive the secondary values.
   */
  #writeRows(state: RrdState, rra: number, count: number, rows: PendingRows): void {
    const rowCount = this.#rowCounts[rra] as number;
    const begin = rra * this.dsCount;
    let row = state.curRow[rra] as number;
    for (let i = 0; i < count; i++) {
      row = row + 1 >= rowCount ? 0 : row + 1;
      rows.push(rra, row, i === 0 ? state.cdpPrimary : state.cdpSecondary, begin);
    }
    state.curRow[rra] = row;
  }
}

/**
 * Computes the remainder of integers from 0 to 2^53. The result is exact, because a fractional quotient in this range
 * is never rounded up to an integer. The % operator is avoided because it makes a function call for doubles, which
 * accounted for half of the update time.
 */
function remainder(dividend: number, divisor: number): number {
  return dividend - Math.floor(dividend / divisor) * divisor;
}

/** Converts microseconds to seconds, skipping the division for updates at whole seconds. */
function toSeconds(us: number): number {
  return us === 0 ? 0 : us / 1e6;
}

/** Returns the identity value of a consolidation function; NaN for LAST, which accumulates nothing. */
function getIdentityValue(cf: number): number {
  if (cf === AVERAGE) return 0;
  if (cf === MAX) return Number.NEGATIVE_INFINITY;
  return cf === MIN ? Number.POSITIVE_INFINITY : Number.NaN;
}

// These replace Math.min and Math.max, because the stored value must win when comparing 0 and -0.
function pickMin(value: number, stored: number): number {
  // biome-ignore lint/complexity/useMathMinMax: see above
  return value < stored ? value : stored;
}

function pickMax(value: number, stored: number): number {
  // biome-ignore lint/complexity/useMathMinMax: see above
  return value > stored ? value : stored;
}
