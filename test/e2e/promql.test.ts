/**
 * Compares Grate's PromQL with a live Prometheus, and checks the recording that the short suite uses instead.
 * GRATE_SEED and GRATE_RUNS select other data and queries. GRATE_RECORD=1 replaces the recording.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { defineComparisonTests, generateQueries, HANDWRITTEN_QUERIES } from "../core/promql/peer/comparison.js";
import { madeData, openMetrics } from "../core/promql/peer/generated-data.js";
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
import { type Asked, askPrometheus, difference } from "../core/promql/peer/responses.js";
import { findProgram } from "../setup/peers.mjs";
import { missing, type Server, startPrometheus } from "../storage/remote/support/servers.js";
import { memoryQueryData } from "../support/memory-query-data.js";
import { runProcess } from "../support/rig/process.js";
import { SeededRandom } from "../support/seeded-random.js";

const SEED = Number(process.env["GRATE_SEED"] ?? RECORDED.seed);
const QUERY_COUNT = Number(process.env["GRATE_RUNS"] ?? RECORDED.queryCount);

const skipReason = missing("promtool") ?? missing("prometheus");

describe.skipIf(skipReason !== undefined)(`PromQL, compared with Prometheus (${skipReason ?? `seed ${SEED}`})`, () => {
  const series = madeData(new SeededRandom(SEED));
  let folder: string;
  let server: Server;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "grate-promql-"));
    const file = join(folder, "data.txt");
    writeFileSync(file, openMetrics(series));
    const args = ["tsdb", "create-blocks-from", "openmetrics", file, join(folder, "prometheus")];
    const { code, stderr } = await runProcess(findProgram("promtool") as string, args);
    if (code !== 0) throw new Error(stderr);
    server = await startPrometheus(folder);
  });

  afterAll(async () => {
    await server?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const queryPrometheus = (query: Asked) => askPrometheus(server.url, query);

  async function record(queries: readonly Asked[]): Promise<Exchange[]> {
    const exchanges: Exchange[] = [];
    for (const query of queries) exchanges.push({ query, response: encodeResponse(await queryPrometheus(query)) });
    return exchanges;
  }

  defineComparisonTests(memoryQueryData(series), generateQueries(SEED, QUERY_COUNT), queryPrometheus);

  // Another seed gives Prometheus other data.
  test.runIf(SEED === RECORDED.seed)("has an up-to-date recording", async () => {
    const queries = generateQueries(RECORDED.seed, RECORDED.queryCount);
    if (process.env["GRATE_RECORD"] === "1") {
      const { stdout, stderr } = await runProcess(findProgram("prometheus") as string, ["--version"]);
      writeRecording({
        source: (stdout + stderr).split("\n")[0] as string,
        dataHash: hashData(series),
        generated: await record(queries),
        handwritten: await record(HANDWRITTEN_QUERIES),
      });
    }
    const { dataHash, generated, handwritten } = readRecording();
    const exchanges = [...generated, ...handwritten];
    expect(dataHash, STALE_HINT).toBe(hashData(series));
    const recordedQueries = exchanges.map(({ query }) => query);
    expect(recordedQueries, STALE_HINT).toEqual([...queries, ...HANDWRITTEN_QUERIES]);
    for (const { query, response } of exchanges) {
      const differs = difference(await queryPrometheus(query), decodeResponse(response));
      expect(differs, `${query.text}: ${STALE_HINT}`).toBeUndefined();
    }
  });
});
