/** The queries that Grafana would send for our dashboards, with a gmond as installed by Debian. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { type DashboardQuery, dashboardQueries } from "../support/dashboard-queries.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { gmondConfig, startGmond } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import type { Running } from "../support/rig/process.js";
import { get, type HttpAnswer } from "../support/rig/request.js";

const HOST = "10.77.0.11";
const queries = dashboardQueries({ cluster: "rig", host: HOST });

describeWithPeers("each query of the dashboards has data from a gmond", ["gmond", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-grafana-"));
  const running: Running[] = [];
  let rig: Rig;
  let answers: HttpAnswer[] = [];

  beforeAll(async () => {
    rig = makeRig(1);
    const gmondFile = gmondConfig(folder, "rig");
    writeFileSync(gmondFile, readFileSync(gmondFile, "utf8").replaceAll(/collect_every = \d+/g, "collect_every = 5"));
    for (const { namespace } of rig.hosts) running.push(startGmond(namespace, gmondFile));
    const file = writeConfig(
      folder,
      `sources: [{ name: rig, type: ganglia-xml, address: "${HOST}:8649", every: 5s }]\n`,
    );
    running.push(startGrate(["start", "-c", file, "--state", join(folder, "state")], { namespace: rig.bridge }));
    await eventually("the viewer answers", () => get(rig.bridge, "http://127.0.0.1:8660/"));
    const allHaveData = async () => {
      answers = await Promise.all(queries.map((query) => get(rig.bridge, urlOf(query))));
      expect(answers.filter((answer) => countOf(answer) === 0)).toEqual([]);
    };
    // Queries without data by then are reported by their own tests.
    await eventually("data", allHaveData, 1_000).catch(() => undefined);
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.end();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test.each(queries.map((query, index) => [query.title, query.expression, index] as const))(
    "%s: %s",
    (_title, _expression, index) => {
      const answer = answers[index] as HttpAnswer;
      expect([answer.status, answer.body]).toEqual([200, expect.stringContaining('"success"')]);
      expect(countOf(answer)).toBeGreaterThan(0);
    },
  );
});

function urlOf({ expression, isInstant }: DashboardQuery): string {
  const nowS = systemClock.nowMs() / 1_000;
  const range = { start: `${nowS - 300}`, end: `${nowS}`, step: "15" };
  // Removes comparisons, because data must exist even if it is only shown beyond a limit.
  const query = expression.replaceAll(/ (?:==|>) \d+/g, "");
  const parameters = new URLSearchParams({ query, ...(isInstant ? {} : range) });
  return `http://127.0.0.1:8660/prometheus/api/v1/${isInstant ? "query" : "query_range"}?${parameters}`;
}

/** Number of series in an answer. */
function countOf({ status, body }: HttpAnswer): number {
  return status === 200 ? JSON.parse(body).data.result.length : 0;
}
