/**
 * Mutated requests: with bytes changed, cut off or repeated. Each gets a document, none stops the collector, and rejections say
 * what was expected.
 */
import { describe, expect, test } from "vitest";
import { History } from "../../../../collector/history/history.js";
import { RecentWindow } from "../../../../collector/samples/window/recent-window.js";
import { createLogger } from "../../../../core/base/log.js";
import { formatRequest, NOW, parseRequest } from "../../../../core/wire/query-port/index.js";
import { makeExtension } from "../../../support/extension-server.js";
import { MadeCluster, metaOf } from "../../../support/fake-cluster.js";
import { SeededRandom } from "../../../support/seeded-random.js";

const NAME = "a/b ?%\u{1F525}";
const CORPUS = [
  "grate:2/changes",
  "grate:2/changes?since=i1-1&cluster=khab",
  "grate:2/changes?since=i1-99999999999999&wait=0s",
  "grate:2/alerts?events=10&before=7",
  "grate:2/status",
  "grate:2/metadata?cluster=khab&hosts=yes",
  "grate:2/dtd",
  "grate:2/ganglia?cluster=khab&host=a&metric=load&filter=summary",
  "grate:2/history?cluster=khab&host=a&metric=load&from=-1h&to=-1m&step=15s",
  "grate:2/history?cluster=khab&host=a&from=0&step=1h",
  "grate:2/history?cluster=khab&host=a&from=-9999999h&step=1ms",
  "grate:2/history?cluster=khab&host=a&metric=load&from=1795291102.5",
  formatRequest({ verb: "history", cluster: NAME, host: NAME, metric: NAME, from: { agoMs: 9e9 }, to: NOW }),
  formatRequest({ verb: "ganglia", path: [NAME, NAME, NAME], summary: true }),
];
const PALETTE = Buffer.from("=&?%*/-:.0123456789smhd+ABFGcluster\u0000\n\"'<");
const SEED = 20_262;
const MUTANTS = 4_000;

const errors: string[] = [];
const logger = createLogger("test", "error", { write: (line: string) => void errors.push(line) });

function setUp() {
  const window = new RecentWindow({ windowMs: 3_600_000, bytesMax: 1e8, archiving: false });
  const khab = new MadeCluster("khab");
  const history = new History({ window, lastReplayed: () => 0, index: () => khab.index });
  const made = makeExtension({ logger, history });
  khab.frame(1, made.clock.nowMs()).host("a");
  khab.set("a", metaOf("load"), 1);
  made.current.clusters.push(khab);
  made.current.taken(khab);
  return made;
}

/** Makes a typo after the verb; often, this is still a request, but for something else. */
function oneChanged(bytes: Uint8Array, random: SeededRandom): Uint8Array {
  const changed = Uint8Array.from(bytes);
  const begin = Math.min("grate:2/history".length, bytes.length - 1);
  changed[begin + random.below(bytes.length - begin)] = PALETTE[random.below(PALETTE.length)] as number;
  return changed;
}

/** @returns the error's message; undefined for an answer */
function faultOf(text: string): string | undefined {
  return text.startsWith("{") ? JSON.parse(text).error?.message : undefined;
}

describe("the corpus", () => {
  test.each(CORPUS)("%s is a request", async (line) => {
    expect(parseRequest(line).verb).not.toBe("fault");
    const { error, text } = await setUp().answer(line);
    expect(faultOf(text) === undefined).toBe(error === undefined);
  });
});

test(`${MUTANTS} mutants (seed ${SEED}): each gets a document, and each rejection says what was expected`, async () => {
  const random = new SeededRandom(SEED);
  const made = setUp();
  const kinds = new Map<string, number>();
  for (let i = 0; i < MUTANTS; i++) {
    const whole = Buffer.from(random.pick(CORPUS));
    const bytes = random.chance(0.5) ? random.mutated(whole, PALETTE) : oneChanged(whole, random);
    // Without waits, because the clock of this test stands still.
    const line = Buffer.from(bytes)
      .toString(random.chance(0.5) ? "utf8" : "latin1")
      .replaceAll("wait=", "wait=0s&x");
    const { error, text } = await made.answer(line);
    kinds.set(error ?? "answered", (kinds.get(error ?? "answered") ?? 0) + 1);
    const message = faultOf(text);
    expect(message === undefined, line).toBe(error === undefined);
    if (message !== undefined) expect(message, line).toMatch(/expected|ask for|at most/);
  }
  // Both cases occur often, and none of them is our own fault.
  expect(kinds.get("answered")).toBeGreaterThan(MUTANTS / 20);
  expect(kinds.get("bad-request")).toBeGreaterThan(MUTANTS / 4);
  expect(kinds.get("internal")).toBeUndefined();
  expect(errors).toEqual([]);
});
