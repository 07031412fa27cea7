/**
 * Corrupts Ganglia documents, either with random bytes or by imitating known gmond, gmetad and network failures. The
 * imitated failures operate on lines, because gmond and gmetad write one tag per line.
 */
import type { SeededRandom } from "./seeded-random.js";

/** Characters that have special meaning in XML. */
const MUTATION_ALPHABET = Buffer.from(
  "<>/\"'&;#=!?-[] \n\0\u0001\u00ff<HOST </HOST></CLUSTER><METRIC <METRICS <GRID <EXTRA_DATA>NAMEVALTNSUM0123456789",
  "latin1",
);

/** Size of gmond's line buffer. */
const LINE_BYTES = 1_023;

const RAW_FRAGMENTS = [
  "&",
  "<",
  ">",
  '"',
  "&#",
  "&#0;",
  "&#xD800;",
  "&amp",
  "\0",
  "\u00e9",
  "\u00c3\u00a9",
  "\u007f",
  "'/>",
  '">',
];
const NUMBERS = ["", "-1", "nan", "inf", "1e400", "99999999999999999999", "4294967296", "0x10", "-", "1.2.3", "\u0663"];

type LineMutation = (random: SeededRandom, lines: string[], at: number) => void;

/** Each mutation receives the document's lines as latin1 text, and the index of the line to corrupt. */
const LINE_MUTATIONS: readonly LineMutation[] = [
  // The line is truncated and loses its newline, as if it had overflowed the writer's buffer.
  (random, lines, at) => corruptAndJoinLines(lines, at, (line) => line.slice(0, random.below(line.length + 1))),
  (random, lines, at) =>
    corruptAndJoinLines(lines, at, (line) =>
      line.replace(/VAL="/, `VAL="${"L".repeat(random.below(1_200))}`).slice(0, LINE_BYTES),
    ),
  // Lines are lost, repeated or reordered.
  (random, lines, at) => lines.splice(at, 1 + random.below(3)),
  (random, lines, at) => lines.splice(at, 0, ...lines.slice(at, at + 1 + random.below(20))),
  (random, lines, at) => lines.splice(random.below(lines.length), 0, ...lines.splice(at, 1 + random.below(5))),
  // Raw bytes are inserted into a value.
  (random, lines, at) => {
    lines[at] = (lines[at] ?? "").replace(pickAttributePattern(random), (_, key, value: string) => {
      const position = random.below(value.length + 1);
      return ` ${key}="${value.slice(0, position)}${random.pick(RAW_FRAGMENTS)}${value.slice(position)}"`;
    });
  },
  // A number is replaced with a different value.
  (random, lines, at) => {
    lines[at] = (lines[at] ?? "").replace(
      pickAttributePattern(random),
      (_, key) => ` ${key}="${random.pick(NUMBERS)}"`,
    );
  },
  // An attribute is lost, repeated or quoted differently.
  (random, lines, at) => {
    lines[at] = (lines[at] ?? "").replace(pickAttributePattern(random), "");
  },
  (random, lines, at) => {
    lines[at] = (lines[at] ?? "").replace(pickAttributePattern(random), "$&$&");
  },
  (random, lines, at) => {
    lines[at] = (lines[at] ?? "").replace(pickAttributePattern(random), " $1='$2'");
  },
];

/** Returns a pattern that matches one of the first few attributes of a line. */
function pickAttributePattern(random: SeededRandom): RegExp {
  return new RegExp(`(?<=^(?:[^"]*"[^"]*"){${random.below(4)}}) ([A-Z_]+)="([^"]*)"`);
}

function corruptAndJoinLines(lines: string[], at: number, corrupt: (line: string) => string): void {
  lines.splice(at, 2, corrupt(lines[at] ?? "") + (lines[at + 1] ?? ""));
}

/**
 * Applies one to three mutations to the document. The result depends only on the random number generator.
 * @returns the mutated bytes, which occasionally equal the original and are at most a few kilobytes longer
 */
export function mutateDocument(random: SeededRandom, bytes: Uint8Array): Uint8Array {
  let mutated = bytes;
  for (let i = 1 + random.below(3); i > 0; i--) {
    if (random.chance(0.05)) mutated = mutated.subarray(0, random.below(mutated.length + 1));
    else if (random.chance(0.5)) mutated = mutateBytes(random, mutated);
    else mutated = mutateLines(random, mutated);
  }
  return mutated;
}

/** Changes one byte, or removes, inserts or repeats a run of bytes. */
function mutateBytes(random: SeededRandom, bytes: Uint8Array): Uint8Array {
  const at = random.below(bytes.length + 1);
  const byte = random.chance(0.5)
    ? random.below(256)
    : (MUTATION_ALPHABET[random.below(MUTATION_ALPHABET.length)] as number);
  const length = random.below(12);
  const replace = (removed: number, inserted: Uint8Array) =>
    Buffer.concat([bytes.subarray(0, at), inserted, bytes.subarray(Math.min(bytes.length, at + removed))]);
  switch (random.below(5)) {
    case 0:
      return replace(1, Uint8Array.of(byte));
    case 1:
      return replace(length, new Uint8Array(0));
    case 2:
      return replace(0, Uint8Array.of(byte));
    case 3: {
      const from = random.below(bytes.length + 1);
      return replace(0, bytes.subarray(from, from + random.below(200)));
    }
    default:
      return replace(0, new Uint8Array(length).fill(byte));
  }
}

function mutateLines(random: SeededRandom, bytes: Uint8Array): Uint8Array {
  const lines = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1").split("\n");
  random.pick(LINE_MUTATIONS)(random, lines, random.below(lines.length));
  return Buffer.from(lines.join("\n"), "latin1");
}
