/** Corrupts datagrams. The same seed always produces the same result. */
import type { SeededRandom } from "./seeded-random.js";

/**
 * Bytes that have special meaning to decoders: message IDs from every protocol family, bogus counts, formats and the
 * ":" name separator.
 */
const MUTATION_ALPHABET = Buffer.from(
  "000000800000008500000086ffffffff7fffffff0000100000001001000000001a25732e666e3a",
  "hex",
);

/** Bogus counts and IDs that claim more data than the packet contains. */
const BOGUS_WORDS = [
  0, 1, 51, 127, 128, 133, 136, 137, 4_096, 4_097, 65_535, 0x7fffffff, 0x80000000, 0xfffffffc, 0xffffffff,
];

/** An upper bound on the size of a received datagram. */
const BYTES_MAX = 65_535;

/** Returns a copy of the datagram with some bytes changed, removed, inserted or repeated. */
export function mutatePacket(random: SeededRandom, base: Uint8Array): Uint8Array {
  switch (random.below(8)) {
    case 0:
      return base.slice(0, random.below(base.length + 1));
    case 1:
      return withWord(base, random.below(base.length), random.pick(BOGUS_WORDS));
    case 2:
      // Keep the message body but use an ID from a different protocol family.
      return withWord(base, 0, random.pick(BOGUS_WORDS));
    case 3:
      return repeatPart(random, base);
    case 4:
      return Uint8Array.from({ length: random.below(200) }, () => random.below(256));
    default:
      return random.mutate(base, MUTATION_ALPHABET);
  }
}

function withWord(base: Uint8Array, at: number, word: number): Uint8Array {
  const bytes = Uint8Array.from(base);
  const aligned = at - (at % 4);
  if (aligned + 4 <= bytes.length) new DataView(bytes.buffer).setUint32(aligned, word);
  return bytes;
}

/** Repeats part of the datagram many times, up to the UDP size limit. */
function repeatPart(random: SeededRandom, base: Uint8Array): Uint8Array {
  const at = random.below(base.length + 1);
  const part = base.slice(at, at + 1 + random.below(40));
  const times = Math.min(random.below(2_000), Math.floor((BYTES_MAX - base.length) / Math.max(part.length, 1)));
  const bytes = new Uint8Array(base.length + times * part.length);
  bytes.set(base.slice(0, at));
  for (let i = 0; i < times; i++) bytes.set(part, at + i * part.length);
  bytes.set(base.slice(at), at + times * part.length);
  return bytes;
}
