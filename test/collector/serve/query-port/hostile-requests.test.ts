/**
 * Sends mutated requests, with bytes changed, truncated or repeated. Every request must get a response document without
 * crashing the collector, and rejections must describe the expected format.
 */
import { describe, expect, test } from "vitest";
import { History } from "../../../../collector/history/history.js";
import { RecentWindow } from "../../../../collector/samples/window/recent-window.js";
import { createLogger } from "../../../../core/base/log.js";
import { formatRequest, NOW, parseRequest } from "../../../../core/wire/query-port/index.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";
import { createQueryPort } from "../../../support/query-port-server.js";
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
const MUTATION_ALPHABET = Buffer.from("=&?%*/-:.0123456789smhd+ABFGcluster\u0000\n\"'<");
const SEED = 20_262;
const MUTATION_COUNT = 4_000;

const errors: string[] = [];
const logger = createLogger("test", "error", { write: (line: string) => void errors.push(line) });

function setUp() {
  const window = new RecentWindow({ windowMs: 3_600_000, bytesMax: 1e8, archiving: false });
  const khab = new FakeCluster("khab");
  const history = new History({ window, lastReplayed: () => 0, index: () => khab.index });
  const fixture = createQueryPort({ logger, history });
  khab.frame(1, fixture.clock.nowMs()).host("a");
  khab.set("a", createMeta("load"), 1);
  fixture.current.clusters.push(khab);
  fixture.current.emitFrame(khab);
  return fixture;
}

/** Introduces a typo after the verb. The result is often a different but still valid request. */
function changeOneByte(bytes: Uint8Array, random: SeededRandom): Uint8Array {
  const changed = Uint8Array.from(bytes);
  const begin = Math.min("grate:2/history".length, bytes.length - 1);
  changed[begin + random.below(bytes.length - begin)] = MUTATION_ALPHABET[
    random.below(MUTATION_ALPHABET.length)
  ] as number;
  return changed;
}

/** Returns the error message in a response, or undefined if the request succeeded. */
function extractErrorMessage(text: string): string | undefined {
  return text.startsWith("{") ? JSON.parse(text).error?.message : undefined;
}

describe("the corpus", () => {
  test.each(CORPUS)("%s is a valid request", async (line) => {
    expect(parseRequest(line).verb).not.toBe("fault");
    const { error, text } = await setUp().sendLine(line);
    expect(extractErrorMessage(text) === undefined).toBe(error === undefined);
  });
});

test(`responds to each of ${MUTATION_COUNT} mutated requests, describing the expected format on rejection (seed ${SEED})`, async () => {
  const random = new SeededRandom(SEED);
  const fixture = setUp();
  const kinds = new Map<string, number>();
  for (let i = 0; i < MUTATION_COUNT; i++) {
    const original = Buffer.from(random.pick(CORPUS));
    const bytes = random.chance(0.5) ? random.mutate(original, MUTATION_ALPHABET) : changeOneByte(original, random);
    // Wait parameters are removed because the clock in this test does not advance.
    const line = Buffer.from(bytes)
      .toString(random.chance(0.5) ? "utf8" : "latin1")
      .replaceAll("wait=", "wait=0s&x");
    const { error, text } = await fixture.sendLine(line);
    kinds.set(error ?? "answered", (kinds.get(error ?? "answered") ?? 0) + 1);
    const message = extractErrorMessage(text);
    expect(message === undefined, line).toBe(error === undefined);
    if (message !== undefined) expect(message, line).toMatch(/expected|at most/);
  }
  // Successes and rejections are both common, and there are no internal errors.
  expect(kinds.get("answered")).toBeGreaterThan(MUTATION_COUNT / 20);
  expect(kinds.get("bad-request")).toBeGreaterThan(MUTATION_COUNT / 4);
  expect(kinds.get("internal")).toBeUndefined();
  expect(errors).toEqual([]);
});
