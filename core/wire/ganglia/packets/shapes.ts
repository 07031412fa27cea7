/**
 * Recognizes value packets that differ from a known packet only in their value. A host repeats about 40 packets:
 * id, host, metric and format are the same bytes each time, and comparing them is faster than decoding them again.
 *
 *   u32 id | string host | string metric | u32 spoof | string format | value
 *            identity      tail, shared by all hosts in the cluster
 *
 * This is a hot path, so it allocates no objects or strings.
 */
import type { ValueFormat } from "../printf-format.js";
import { hash } from "../text.js";
import type { XdrReader } from "../xdr.js";
import { getPrintedDecimals, PACKET_STRING, readNumber } from "./current.js";

/** The fixed parts of one kind of value packet. */
export interface ValueShape {
  /** The shape's index. Shapes are numbered consecutively from 0. */
  readonly index: number;
  readonly id: number;
  readonly tail: Uint8Array;
  readonly format: ValueFormat;
  readonly isText: boolean;
  /** Number of decimal places. */
  readonly decimals: number;
}

const ID_BYTES = 4;
/** Maximum number of cached shapes. A cluster has about a hundred. Beyond this limit, packets are decoded in full. */
const SHAPES_MAX = 2_048;
/** Size of the hash table, a power of two. If two shapes collide, packets with the later shape are decoded in full. */
const SLOT_COUNT = 16_384;
const NAME_BYTES_MAX = 64;

/** A cache of packet shapes, used to read a value without decoding the rest of its packet. */
export class ValueShapes {
  readonly #xdr: XdrReader;
  readonly #slots: (ValueShape | undefined)[] = new Array(SLOT_COUNT).fill(undefined);
  #count = 0;

  /** Creates an empty cache. It shares the given reader, and changes the reader's position. */
  constructor(xdr: XdrReader) {
    this.#xdr = xdr;
  }

  /**
   * Looks up the shape of a datagram and positions the reader at its value. Returns undefined if the shape is unknown.
   * @param identity the bytes after the ID in this sender's packets
   */
  find(datagram: Uint8Array, identity: Uint8Array): ValueShape | undefined {
    if (!matchesAt(datagram, ID_BYTES, identity)) return undefined;
    const tailAt = ID_BYTES + identity.length;
    const shape = this.#slots[computeSlot(datagram, tailAt)];
    if (shape === undefined || !hasId(datagram, shape.id) || !matchesAt(datagram, tailAt, shape.tail)) return undefined;
    this.#xdr.open(datagram, tailAt + shape.tail.length);
    return shape;
  }

  /** Caches the shape of a valid datagram that has just been decoded. Returns undefined if the cache has no room. */
  add(datagram: Uint8Array, id: number, tailAt: number, valueAt: number, format: ValueFormat): ValueShape | undefined {
    const slot = computeSlot(datagram, tailAt);
    const cached = this.#slots[slot];
    if (cached !== undefined) {
      const isSame =
        cached.id === id && cached.tail.length === valueAt - tailAt && matchesAt(datagram, tailAt, cached.tail);
      return isSame ? cached : undefined;
    }
    if (this.#count >= SHAPES_MAX) return undefined;
    const tail = Uint8Array.from(datagram.subarray(tailAt, valueAt));
    const shape = {
      index: this.#count++,
      id,
      tail,
      format,
      isText: id === PACKET_STRING,
      decimals: getPrintedDecimals(id, format),
    };
    this.#slots[slot] = shape;
    return shape;
  }

  /**
   * Reads a numeric value after find(). Returns it as gmond would print it, or NaN if it is not finite or is truncated
   * (see `isTruncated`).
   */
  readNumericValue(shape: ValueShape): number {
    return readNumber(this.#xdr, shape.id, shape.format);
  }

  /**
   * Reads a text value after find(). Returns `cached` itself if the packet contains the same string, or "" if the value
   * is truncated (see `isTruncated`).
   */
  readTextValue(cached: string): string {
    return this.#xdr.stringReusing(cached);
  }

  /** Whether the last value was truncated, which means that the packet is malformed. */
  get isTruncated(): boolean {
    return this.#xdr.error !== "";
  }
}

/** Returns the hash table slot for a packet. The metric name is hashed, because it is what distinguishes the shapes. */
function computeSlot(datagram: Uint8Array, at: number): number {
  const start = at + 4;
  const length = Math.min(datagram[at + 3] as number, NAME_BYTES_MAX);
  return hash(datagram, start, Math.min(start + length, datagram.length)) & (SLOT_COUNT - 1);
}

/** Whether the datagram begins with the given ID. All value packet IDs are below 256. */
function hasId(datagram: Uint8Array, id: number): boolean {
  return datagram[3] === id && datagram[2] === 0 && datagram[1] === 0 && datagram[0] === 0;
}

function matchesAt(datagram: Uint8Array, at: number, bytes: Uint8Array): boolean {
  if (at + bytes.length > datagram.length) return false;
  for (let i = 0; i < bytes.length; i++) {
    if (datagram[at + i] !== bytes[i]) return false;
  }
  return true;
}
