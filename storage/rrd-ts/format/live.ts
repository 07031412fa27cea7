/** Encodes and decodes the live part of an RRD file, which every update rewrites. */
import type { RrdState } from "../arithmetic/state.js";
import { getCdpOffset, getPdpOffset, getRowPointerOffset, LAST_DS_BYTES, type Layout } from "./layout.js";
import { getCount, getDouble, getSigned, getText, putCount, putDouble, putText } from "./words.js";

const UNKNOWN_SECONDS_OFFSET = 32;
const VALUE_OFFSET = 40;

/** Decodes the live part into the state. */
export function readLive(layout: Layout, bytes: Uint8Array, view: DataView, state: RrdState): void {
  readLiveNumbers(layout, view, state);
  for (let ds = 0; ds < layout.dsCount; ds++)
    state.lastDs[ds] = getText(bytes, getPdpOffset(layout, ds), LAST_DS_BYTES);
}

/**
 * Decodes the live part into the state, skipping the last reading strings, which gauges do not need. This is on the hot
 * path and does not allocate.
 */
export function readLiveNumbers(layout: Layout, view: DataView, state: RrdState): void {
  state.lastUpS = getSigned(view, 0);
  // Microseconds default to 0 in files that do not store them.
  state.lastUpUs = layout.hasMicroseconds ? getSigned(view, 8) : 0;
  for (let ds = 0; ds < layout.dsCount; ds++) {
    const offset = getPdpOffset(layout, ds);
    state.pdpUnknownS[ds] = getCount(view, offset + UNKNOWN_SECONDS_OFFSET);
    state.pdpValue[ds] = getDouble(view, offset + VALUE_OFFSET);
  }
  for (let rra = 0, i = 0; rra < layout.rraCount; rra++) {
    for (let ds = 0; ds < layout.dsCount; ds++, i++) {
      const offset = getCdpOffset(layout, rra, ds, 0);
      state.cdpValue[i] = getDouble(view, offset);
      state.cdpUnknown[i] = getCount(view, offset + 8);
      state.cdpPrimary[i] = getDouble(view, offset + 64);
      state.cdpSecondary[i] = getDouble(view, offset + 72);
    }
    state.curRow[rra] = getCount(view, getRowPointerOffset(layout, rra));
  }
}

/** Encodes the state into the buffer, leaving other words unchanged. This is on the hot path and does not allocate. */
export function writeLive(layout: Layout, state: RrdState, bytes: Uint8Array, view: DataView): void {
  putCount(view, 0, state.lastUpS);
  if (layout.hasMicroseconds) putCount(view, 8, state.lastUpUs);
  for (let ds = 0; ds < layout.dsCount; ds++) {
    const offset = getPdpOffset(layout, ds);
    putText(bytes, offset, LAST_DS_BYTES, state.lastDs[ds] as string);
    putCount(view, offset + UNKNOWN_SECONDS_OFFSET, state.pdpUnknownS[ds] as number);
    putDouble(view, offset + VALUE_OFFSET, state.pdpValue[ds] as number);
  }
  for (let rra = 0, i = 0; rra < layout.rraCount; rra++) {
    for (let ds = 0; ds < layout.dsCount; ds++, i++) {
      const offset = getCdpOffset(layout, rra, ds, 0);
      putDouble(view, offset, state.cdpValue[i] as number);
      putCount(view, offset + 8, state.cdpUnknown[i] as number);
      putDouble(view, offset + 64, state.cdpPrimary[i] as number);
      putDouble(view, offset + 72, state.cdpSecondary[i] as number);
    }
    putCount(view, getRowPointerOffset(layout, rra), state.curRow[rra] as number);
  }
}
