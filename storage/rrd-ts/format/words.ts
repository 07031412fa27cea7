/**
 * Reads and writes the words of RRD files. A word is 8 bytes, little-endian, and holds either a double or an unsigned
 * count. Every NaN is written as the negative quiet NaN, because that is what x86-64 processors produce and what files
 * written on them contain.
 */

/** Upper half of the NaN fff8000000000000; the lower half is 0. */
export const NAN_HIGH = 0xfff80000;

/** Writes a double, using the negative quiet NaN for every NaN. */
export function putDouble(view: DataView, offset: number, value: number): void {
  if (Number.isNaN(value)) {
    view.setUint32(offset, 0, true);
    view.setUint32(offset + 4, NAN_HIGH, true);
  } else view.setFloat64(offset, value, true);
}

/** Reads a little-endian double. */
export function getDouble(view: DataView, offset: number): number {
  return view.getFloat64(offset, true);
}

/**
 * Reads an unsigned count. Values above 2^53 lose precision, which does not matter because they are rejected anyway.
 */
export function getCount(view: DataView, offset: number): number {
  return view.getUint32(offset + 4, true) * 2 ** 32 + view.getUint32(offset, true);
}

/** Writes a count as a little-endian 64-bit word. */
export function putCount(view: DataView, offset: number, count: number): void {
  view.setUint32(offset, count % 2 ** 32, true);
  view.setUint32(offset + 4, Math.floor(count / 2 ** 32), true);
}

/** Reads a signed word, such as a time. */
export function getSigned(view: DataView, offset: number): number {
  return view.getInt32(offset + 4, true) * 2 ** 32 + view.getUint32(offset, true);
}

/**
 * Returns functions that read the nth word after an offset and format it as a string, either as a double in the given
 * format or as a count.
 */
export function createSlotReaders(view: DataView, offset: number, format: (value: number) => string) {
  return {
    double: (slot: number) => format(getDouble(view, offset + 8 * slot)),
    count: (slot: number) => String(getCount(view, offset + 8 * slot)),
  };
}

/** Reads a NUL-terminated string, one character per byte. */
export function getText(bytes: Uint8Array, offset: number, size: number): string {
  let text = "";
  for (let i = offset; i < offset + size && bytes[i] !== 0; i++) text += String.fromCharCode(bytes[i] as number);
  return text;
}

/** Writes at most size - 1 characters, one byte each, and pads the field with NUL bytes. */
export function putText(bytes: Uint8Array, offset: number, size: number, text: string): void {
  const length = Math.min(text.length, size - 1);
  for (let i = 0; i < length; i++) bytes[offset + i] = text.charCodeAt(i);
  bytes.fill(0, offset + length, offset + size);
}
