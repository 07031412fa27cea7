import { afterEach, beforeEach, expect, test } from "vitest";
import type { NodeState } from "../../../core/model/jobs/scheduler.js";
import type { DisagreementsResponse } from "../../../viewer/api/responses.js";
import { makeNode } from "../support/fake-control.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
beforeEach(async () => {
  viewer = await makeViewerApp();
  await viewer.pull();
});
afterEach(() => viewer.close());

async function getDisagreements(): Promise<DisagreementsResponse["disagreements"]> {
  const request = { method: "GET", url: "/api/v1/disagreements", headers: { host: "localhost" } } as const;
  const response = await viewer.app.inject(request);
  expect(response.statusCode, response.body).toBe(200);
  return (response.json() as DisagreementsResponse).disagreements;
}

test.each<[state: NodeState, expected: string[]]>([
  ["available", []],
  ["down", ["down-but-up node002"]],
])("checks for a disagreement when a host is up and the scheduler reports it as %s", async (state, expected) => {
  viewer.control.nodes = ["node001", "node002", "node003"].map((host) => makeNode(host));
  viewer.control.nodes[1] = makeNode("node002", { state });
  expect((await getDisagreements()).map(({ kind, hosts }) => `${kind} ${hosts.join()}`)).toEqual(expected);
});

test("returns no disagreements without a token", async () => {
  viewer.control.nodes = [makeNode("node002", { state: "down" })];
  viewer.control.isOpen = false;
  expect(await getDisagreements()).toEqual([]);
});
