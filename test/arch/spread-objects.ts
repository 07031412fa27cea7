/** Bundled by leading-spreads.test.ts. There are many, because V8 treats the first few differently. */
export const objects = Array.from({ length: 1_000 }, (_, a) => ({ a })).map((one) => ({ ...one, b: 1 }));
