/** @returns a copy with another length; additional elements are `rest` */
export function resized<T extends Uint8Array | Uint32Array | Float64Array>(array: T, length: number, rest = 0): T {
  const other = new (array.constructor as new (length: number) => T)(length);
  other.set(array.subarray(0, length));
  if (rest !== 0) other.fill(rest, array.length);
  return other;
}
