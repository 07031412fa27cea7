/** Compares Grate's PromQL with the recorded responses of a real Prometheus. test/e2e/promql.test.ts uses a live one. */
import { describe, expect, test } from "vitest";
import { createMemoryQueryData } from "../../support/memory-query-data.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { defineComparisonTests } from "./peer/comparison.js";
import { generateData } from "./peer/generated-data.js";
import { decodeResponse, hashData, RECORDED, readRecording, STALE_HINT } from "./peer/recording.js";

const { source, dataHash, generated, handwritten } = readRecording();
const series = generateData(new SeededRandom(RECORDED.seed));
const responses = new Map(
  [...generated, ...handwritten].map(({ query, response }) => [JSON.stringify(query), response]),
);

describe(`PromQL, compared with a recording of ${source}`, () => {
  test("uses the same data as the recording", () => {
    expect(hashData(series), STALE_HINT).toBe(dataHash);
  });

  // The queries come from the recording, because every new PromQL function changes what the generator returns.
  const queries = generated.map(({ query }) => query);
  defineComparisonTests(createMemoryQueryData(series), queries, async (query) => {
    const response = responses.get(JSON.stringify(query));
    if (response === undefined) throw new Error(`no response to ${query.text}: ${STALE_HINT}`);
    return decodeResponse(response);
  });
});
