/** Runs the queries that Grafana would send for Grate's dashboards, against data from a stock Debian gmond. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { type DashboardQuery, listDashboardQueries } from "../support/dashboard-queries.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmond, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { get, type HttpResponse } from "../support/rig/request.js";

const HOST = "10.77.0.11";
const queries = listDashboardQueries({ cluster: "rig", host: HOST });

describeWithPeers("each query of the dashboards has data from a gmond", ["gmond", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-grafana-"));
  const running: RunningProcess[] = [];
  let rig: Rig;
  let responses: HttpResponse[] = [];

  beforeAll(async () => {
    rig = makeRig(1);
    const gmondFile = writeGmondConfig(folder, "rig");
    writeFileSync(gmondFile, readFileSync(gmondFile, "utf8").replaceAll(/collect_every = \d+/g, "collect_every = 5"));
    for (const { namespace } of rig.hosts) running.push(startGmond(namespace, gmondFile));
    const file = writeConfig(
      folder,
      `sources: [{ name: rig, type: ganglia-xml, address: "${HOST}:8649", every: 5s }]\n`,
    );
    running.push(startGrate(["start", "-c", file, "--state", join(folder, "state")], { namespace: rig.bridge }));
    await eventually("the viewer responds", () => get(rig.bridge, "http://127.0.0.1:8660/"));
    const allHaveData = async () => {
      responses = await Promise.all(queries.map((query) => get(rig.bridge, buildUrl(query))));
      expect(responses.filter((response) => countSeries(response) === 0)).toEqual([]);
    };
    // Ignore a timeout here: any query that still has no data fails in its own test.
    await eventually("data", allHaveData, 1_000).catch(() => undefined);
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test.each(queries.map((query, index) => [query.title, query.expression, index] as const))(
    "%s: %s",
    (_title, _expression, index) => {
      const response = responses[index] as HttpResponse;
      expect([response.status, response.body]).toEqual([200, expect.stringContaining('"success"')]);
      expect(countSeries(response)).toBeGreaterThan(0);
    },
  );
});

function buildUrl({ expression, isInstant }: DashboardQuery): string {
  const nowS = systemClock.nowMs() / 1_000;
  const range = { start: `${nowS - 300}`, end: `${nowS}`, step: "15" };
  // Remove comparisons, because the data must exist even if the panel shows it only above a threshold.
  const query = expression.replaceAll(/ (?:==|>) \d+/g, "");
  const parameters = new URLSearchParams({ query, ...(isInstant ? {} : range) });
  return `http://127.0.0.1:8660/prometheus/api/v1/${isInstant ? "query" : "query_range"}?${parameters}`;
}

/** Returns the number of series in a response. */
function countSeries({ status, body }: HttpResponse): number {
  return status === 200 ? JSON.parse(body).data.result.length : 0;
}
