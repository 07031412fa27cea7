/** Tests one trigger with a limit for each kind of host. */
import { expect, test } from "vitest";
import { triggersSchema } from "../../triggers/config.js";
import { Harness } from "./support/harness.js";

const limits = { "gpu[01-40]": 88, "gpu*,login1": 70, default: 80 };
const hot = { name: "hot", when: "x > $limit", recover: "x < $limit - 5", limits, notify: ["ops"] };
const hosts = { gpu01: 85, gpu41: 85, login1: 75, node1: 79 };

test("applies the first pattern that matches each host, and groups all alerts into one incident", async () => {
  const h = await Harness.started({ triggers: [hot] });
  await h.frame(0, hosts);
  expect(h.alerts).toEqual(["firing hot gpu41", "firing hot login1"]);
  expect(h.alerting.alerts()).toMatchObject([
    { condition: "x > $limit", evidence: "x = 85 (limit 70)" },
    { condition: "x > $limit", evidence: "x = 75 (limit 70)" },
  ]);
  await h.frame(15, { gpu01: 89, gpu41: 66, login1: 64, node1: 81 });
  expect(h.alerts).toEqual(["firing hot gpu41", "firing hot gpu01", "firing hot node1"]);
  await h.frame(30, { gpu01: 82, gpu41: 64, login1: 64, node1: 76 });
  expect(h.alerts).toEqual(["firing hot node1"]);
  const restarted = await h.crashAndRestart({ triggers: [{ ...hot, limits: { ...limits, default: 78 } }] });
  await restarted.frame(45, { node1: 74 });
  expect(restarted.alerts).toEqual(["firing hot node1"]);
  await restarted.frame(60, { node1: 72 });
  expect(restarted.alerts).toEqual([]);
  expect(restarted.event("resolved").message).toContain("x = 72 (limit 78)");
});

test.each<[string, object, string[]]>([
  ["without a default, other hosts are not covered", { limits: { "gpu*": 70 } }, ["gpu01", "gpu41"]],
  ["a default alone applies to all hosts", { limits: { default: 78.5 } }, ["gpu01", "gpu41", "node1"]],
  ["`on` restricts", { on: { host: ["login*", "node*"], except: "node2" } }, ["login1"]],
  ["the first matching pattern takes precedence", { limits: { "*": 80, "node*": 1 } }, ["gpu01", "gpu41"]],
])("%s", async (_what, changes, expected) => {
  const h = await Harness.started({ triggers: [{ ...hot, ...changes }] });
  await h.frame(0, hosts);
  expect(h.alerts).toEqual(expected.map((host) => `firing hot ${host}`));
});

test.each<[string, object, object]>([
  ["$limit without limits", { limits: undefined, recover: undefined }, { path: [0, "when"], params: { offset: 4 } }],
  [
    "$limit in recover without limits",
    { limits: undefined, when: "x > 80" },
    { path: [0, "recover"], params: { offset: 4 } },
  ],
  ["limits without $limit", { when: "x > 80", recover: undefined }, { path: [0, "limits"] }],
  ["an empty limits map", { limits: {} }, { path: [0, "limits"] }],
  ["a limit that is not a number", { limits: { default: "80" } }, { path: [0, "limits", "default"] }],
  ["a result without hosts", { when: "avg by (rack) (x) > $limit" }, { path: [0, "limits"] }],
  ["an error after $limit", { when: "$limit < x = 5" }, { path: [0, "when"], params: { offset: 11 } }],
])("rejects %s", (_what, changes, issue) => {
  expect(triggersSchema.safeParse([{ ...hot, ...changes }]).error?.issues).toMatchObject([issue]);
});
