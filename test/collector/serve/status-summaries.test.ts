/** Grids and clusters without hosts in the status. */
import { describe, expect, test } from "vitest";
import { statusAnswer } from "../../../core/wire/query-port/index.js";
import { makeExtension, SERVER_NOW_MS } from "../../support/extension-server.js";
import { MadeCluster } from "../../support/fake-cluster.js";
import { madeSummaries } from "../../support/fake-summaries.js";

describe("the status", () => {
  test("lists what is known only from summaries, silent ones with all hosts down", async () => {
    const { answer, current } = makeExtension();
    current.reported.push(
      madeSummaries("grid", "far", { timeMs: SERVER_NOW_MS - 4_000 }),
      madeSummaries("cluster", "dead"),
    );
    expect(statusAnswer.read((await answer("grate:2/status")).text).summaries).toEqual([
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
    const { answer, current } = makeExtension();
    current.clusters.push(new MadeCluster("far"));
    current.reported.push(madeSummaries("cluster", "far"));
    const status = statusAnswer.read((await answer("grate:2/status")).text);
    expect(status.clusters.map(({ name }) => name)).toEqual(["far"]);
    expect(status).not.toHaveProperty("summaries");
  });
});
