/** Tests the data that a cluster page requests in addition to its charts. */
import { afterEach, beforeEach, expect, test } from "vitest";
import type { HostLocationsResponse } from "../../../viewer/api/responses.js";
import type { TimelineResponse } from "../../../viewer/api/timeline.js";
import { makeSilence } from "../../support/alerts.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

const NAME = 'we"ird %2F';
let viewer: ViewerApp;
beforeEach(async () => {
  viewer = await makeViewerApp([
    { name: NAME, hosts: generateHostNames(3), rackSize: 2 },
    { name: "khab", hosts: generateHostNames(1) },
  ]);
  await viewer.pull();
});
afterEach(() => viewer.close());

async function get<T>(path: string): Promise<T> {
  const response = await viewer.app.inject({ url: `/api/v1${path}`, headers: { host: "localhost" } });
  expect(response.statusCode, response.body).toBe(200);
  return response.json() as T;
}

test("returns the rack and core count of every host, including hosts with an unknown rack", async () => {
  expect(await get<HostLocationsResponse>(`/clusters/${encodeURIComponent(NAME)}/places`)).toEqual({
    hosts: ["node001", "node002", "node003"],
    racks: ["1", "1", "2"],
    cores: [32, 32, 32],
  });
  expect((await get<HostLocationsResponse>("/clusters/khab/places")).racks).toEqual([""]);
  const nobody = await viewer.app.inject({ url: "/api/v1/clusters/nobody/places", headers: { host: "localhost" } });
  expect(nobody.statusCode).toBe(404);
});

test("maintenance lists the hosts that it covers, and is shown only for the affected clusters", async () => {
  const nowMs = viewer.clock.nowMs();
  const times = { fromMs: nowMs - 60_000, untilMs: nowMs + 60_000, kind: "maintenance" } as const;
  viewer.collector.silenceList = [
    makeSilence({ ...times, id: "s1", hosts: "node[01-40],login", clusters: "kh*" }),
    makeSilence({ ...times, id: "s2", what: "trigger swapping" }),
  ];
  await viewer.pull();
  const listHosts = async (cluster: string) => {
    const { spans } = await get<TimelineResponse>(`/timeline?cluster=${encodeURIComponent(cluster)}`);
    return spans.map(({ id, hosts }) => [id, hosts]);
  };
  expect((await listHosts("khab")).sort()).toEqual([
    ["s1", ["node[01-40],login"]],
    ["s2", []],
  ]);
  expect(await listHosts(NAME)).toEqual([["s2", []]]);
});
