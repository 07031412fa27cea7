import { afterEach, beforeEach, expect, test } from "vitest";
import type { NodeState } from "../../../core/model/jobs/scheduler.js";
import type { DisagreementsAnswer } from "../../../viewer/api/responses.js";
import { makeNode } from "../support/fake-control.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
beforeEach(async () => {
  viewer = await makeViewerApp();
  await viewer.pull();
});
afterEach(() => viewer.close());

async function found(): Promise<DisagreementsAnswer["disagreements"]> {
  const request = { method: "GET", url: "/api/v1/disagreements", headers: { host: "localhost" } } as const;
  const response = await viewer.app.inject(request);
  expect(response.statusCode, response.body).toBe(200);
  return (response.json() as DisagreementsAnswer).disagreements;
}

test.each<[state: NodeState, expected: string[]]>([
  ["available", []],
  ["down", ["down-but-up node002"]],
])("a host that is up, and %s according to the scheduler", async (state, expected) => {
  viewer.control.nodes = ["node001", "node002", "node003"].map((host) => makeNode(host));
  viewer.control.nodes[1] = makeNode("node002", { state });
  expect((await found()).map(({ kind, hosts }) => `${kind} ${hosts.join()}`)).toEqual(expected);
});

test("without a token there are none", async () => {
  viewer.control.nodes = [makeNode("node002", { state: "down" })];
  viewer.control.isOpen = false;
  expect(await found()).toEqual([]);
});
