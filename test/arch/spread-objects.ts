/**
 * Test objects that are bundled by leading-spreads.slow.test.ts. Many are needed because V8 treats the first few
 * differently.
 */
export const objects = Array.from({ length: 1_000 }, (_, a) => ({ a })).map((object) => ({ ...object, b: 1 }));
