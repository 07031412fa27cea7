/**
 * The state of an RRD file between updates. It is stored in typed arrays with one entry per data source, or one entry
 * per archive and data source.
 */
export class RrdState {
  /** Time of the last update, as Unix time in seconds plus microseconds (0 to 999,999). */
  lastUpS = 0;
  lastUpUs = 0;
  /** The raw last reading: up to 29 characters, one per byte. */
  readonly lastDs: string[];
  /**
   * State of the current step: the number of unknown seconds, and the sum of rate * seconds (NaN if there is no data).
   */
  readonly pdpUnknownS: Float64Array;
  readonly pdpValue: Float64Array;
  /**
   * State of the current row in archives with multiple steps per row: the accumulated value and the number of unknown
   * steps.
   */
  readonly cdpValue: Float64Array;
  readonly cdpUnknown: Float64Array;
  /**
   * Values from the most recent write: the primary value went into the first row, and the secondary value into all
   * subsequent rows.
   */
  readonly cdpPrimary: Float64Array;
  readonly cdpSecondary: Float64Array;
  /** The most recently written row of each archive. */
  readonly curRow: Float64Array;

  constructor(dsCount: number, rraCount: number) {
    this.lastDs = new Array<string>(dsCount).fill("U");
    this.pdpUnknownS = new Float64Array(dsCount);
    this.pdpValue = new Float64Array(dsCount);
    this.cdpValue = new Float64Array(rraCount * dsCount);
    this.cdpUnknown = new Float64Array(rraCount * dsCount);
    this.cdpPrimary = new Float64Array(rraCount * dsCount);
    this.cdpSecondary = new Float64Array(rraCount * dsCount);
    this.curRow = new Float64Array(rraCount);
  }
}
