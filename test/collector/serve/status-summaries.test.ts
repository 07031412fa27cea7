/** Tests how the status response lists grids and clusters without hosts. */
import { describe, expect, test } from "vitest";
import { statusResponse } from "../../../core/wire/query-port/index.js";
import { FakeCluster } from "../../support/fake-cluster.js";
import { createFakeSummaries } from "../../support/fake-summaries.js";
import { createQueryPort, SERVER_NOW_MS } from "../../support/query-port-server.js";

describe("the status", () => {
  test("lists summary-only grids and clusters, marking all hosts down if the summary has expired", async () => {
    const { sendLine, current } = createQueryPort();
    current.reported.push(
      createFakeSummaries("grid", "far", { timeMs: SERVER_NOW_MS - 4_000 }),
      createFakeSummaries("cluster", "dead"),
    );
    expect(statusResponse.read((await sendLine("grate:2/status")).text).summaries).toEqual([
      {
        kind: "grid",
        name: "far",
        source: "above",
        hostsUp: 2,
        hostsDown: 1,
        metrics: 1,
        timeMs: SERVER_NOW_MS - 4_000,
      },
      { kind: "cluster", name: "dead", source: "above", hostsUp: 0, hostsDown: 3, metrics: 1, timeMs: 1_000_000 },
    ]);
  });

  test("does not list a cluster twice if its hosts are known", async () => {
    const { sendLine, current } = createQueryPort();
    current.clusters.push(new FakeCluster("far"));
    current.reported.push(createFakeSummaries("cluster", "far"));
    const status = statusResponse.read((await sendLine("grate:2/status")).text);
    expect(status.clusters.map(({ name }) => name)).toEqual(["far"]);
    expect(status).not.toHaveProperty("summaries");
  });
});
