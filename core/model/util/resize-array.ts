/** Returns a copy of a typed array with a different length. Additional elements are set to `fillValue`. */
export function resizeArray<T extends Uint8Array | Uint32Array | Float64Array>(
  array: T,
  length: number,
  fillValue = 0,
): T {
  const copy = new (array.constructor as new (length: number) => T)(length);
  copy.set(array.subarray(0, length));
  if (fillValue !== 0) copy.fill(fillValue, array.length);
  return copy;
}
