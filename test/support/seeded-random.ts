/** A reproducible random number generator. Tests include the seed in their titles. */
export class SeededRandom {
  #state: number;

  constructor(seed: number) {
    this.#state = seed >>> 0;
  }

  /** Returns an integer in [0, `limit`). */
  below(limit: number): number {
    return Math.floor(this.next() * limit);
  }

  /** Returns a number in [0, 1). Uses mulberry32, whose 32 bits of state are enough for tests. */
  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0;
    let mixed = this.#state;
    mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)] as T;
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  /**
   * Returns a copy of the bytes with one to four random mutations, such as changed, removed, inserted or repeated
   * bytes.
   */
  mutate(bytes: Uint8Array, alphabet: Uint8Array): Uint8Array {
    let list = Array.from(bytes);
    for (let i = 1 + this.below(4); i > 0; i--) {
      const at = this.below(list.length + 1);
      const byte = this.chance(0.5) ? this.below(256) : (alphabet[this.below(alphabet.length)] as number);
      const length = this.below(12);
      switch (this.below(5)) {
        case 0:
          list[at] = byte;
          break;
        case 1:
          list.splice(at, length);
          break;
        case 2:
          list.splice(at, 0, byte);
          break;
        case 3:
          list = [...list.slice(0, at), ...list.slice(this.below(list.length + 1)).slice(0, 200), ...list.slice(at)];
          break;
        default:
          list.splice(at, 0, ...new Array<number>(length).fill(byte));
      }
    }
    return Uint8Array.from(list);
  }
}
