/**
 * Compares Grate's PromQL with a live Prometheus, and verifies the recorded responses that the fast test suite uses
 * instead. GRATE_SEED and GRATE_RUNS select different data and queries. GRATE_RECORD=1 regenerates the recording.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { defineComparisonTests, generateQueries, HANDWRITTEN_QUERIES } from "../core/promql/peer/comparison.js";
import { generateData, toOpenMetrics } from "../core/promql/peer/generated-data.js";
import {
  decodeResponse,
  type Exchange,
  encodeResponse,
  hashData,
  RECORDED,
  readRecording,
  STALE_HINT,
  writeRecording,
} from "../core/promql/peer/recording.js";
import { fetchFromPrometheus, findDifference, type TestQuery } from "../core/promql/peer/responses.js";
import { findProgram } from "../setup/peers.mjs";
import { getSkipReason, type Server, startPrometheus } from "../storage/remote/support/servers.js";
import { createMemoryQueryData } from "../support/memory-query-data.js";
import { runProcess } from "../support/rig/process.js";
import { SeededRandom } from "../support/seeded-random.js";

const SEED = Number(process.env["GRATE_SEED"] ?? RECORDED.seed);
const QUERY_COUNT = Number(process.env["GRATE_RUNS"] ?? RECORDED.queryCount);

const skipReason = getSkipReason("promtool") ?? getSkipReason("prometheus");

describe.skipIf(skipReason !== undefined)(`PromQL, compared with Prometheus (${skipReason ?? `seed ${SEED}`})`, () => {
  const series = generateData(new SeededRandom(SEED));
  let folder: string;
  let server: Server;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "grate-promql-"));
    const file = join(folder, "data.txt");
    writeFileSync(file, toOpenMetrics(series));
    const args = ["tsdb", "create-blocks-from", "openmetrics", file, join(folder, "prometheus")];
    const { code, stderr } = await runProcess(findProgram("promtool") as string, args);
    if (code !== 0) throw new Error(stderr);
    server = await startPrometheus(folder);
  });

  afterAll(async () => {
    await server?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const queryPrometheus = (query: TestQuery) => fetchFromPrometheus(server.url, query);

  async function recordExchanges(queries: readonly TestQuery[]): Promise<Exchange[]> {
    const exchanges: Exchange[] = [];
    for (const query of queries) exchanges.push({ query, response: encodeResponse(await queryPrometheus(query)) });
    return exchanges;
  }

  defineComparisonTests(createMemoryQueryData(series), generateQueries(SEED, QUERY_COUNT), queryPrometheus);

  // A different seed would give Prometheus different data.
  test.runIf(SEED === RECORDED.seed)("the recording is up to date", async () => {
    const queries = generateQueries(RECORDED.seed, RECORDED.queryCount);
    if (process.env["GRATE_RECORD"] === "1") {
      const { stdout, stderr } = await runProcess(findProgram("prometheus") as string, ["--version"]);
      writeRecording({
        source: (stdout + stderr).split("\n")[0] as string,
        dataHash: hashData(series),
        generated: await recordExchanges(queries),
        handwritten: await recordExchanges(HANDWRITTEN_QUERIES),
      });
    }
    const { dataHash, generated, handwritten } = readRecording();
    const exchanges = [...generated, ...handwritten];
    expect(dataHash, STALE_HINT).toBe(hashData(series));
    const recordedQueries = exchanges.map(({ query }) => query);
    expect(recordedQueries, STALE_HINT).toEqual([...queries, ...HANDWRITTEN_QUERIES]);
    for (const { query, response } of exchanges) {
      const difference = findDifference(await queryPrometheus(query), decodeResponse(response));
      expect(difference, `${query.text}: ${STALE_HINT}`).toBeUndefined();
    }
  });
});
