/** Tests how `grate check` and reloads report unmatched names anywhere in the configuration. */
import { describe, expect, test } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { NameWatcher } from "../../../app/config/name-watch.js";
import { findUnmatchedNames } from "../../../app/config/unmatched-names.js";
import type { Logger } from "../../../core/base/log.js";
import type { AlertLabels } from "../../../core/model/alerts/alert.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const HOSTS: AlertLabels[] = [
  ...["node01", "node02", "node03"].map((host) => ({ cluster: "khab", host, rack: "r1" })),
  { cluster: "lab", host: "gpu1", rack: "r2" },
];

const SOURCE = "sources: [{ name: main, type: ganglia-xml, address: 127.0.0.1:8649 }]\n";

function load(text: string) {
  const list = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  return loadConfiguration("a.yaml", { files: { read: () => Buffer.from(text), list } });
}

function listProblems(text: string, hosts?: readonly AlertLabels[]): string[] {
  return [...findUnmatchedNames(load(text), hosts)].flatMap((problem) =>
    problem === undefined ? [] : `${problem.line}:${problem.column}: ${problem.message}`,
  );
}

const HOT_TRIGGER = "name: hot, when: x > $limit";

describe("with only the configuration file", () => {
  test.each<[string, string[]]>([
    ["routes: [{ match: { trigger: host-dwn } }]", ["1:30: host-dwn matches no trigger (did you mean host-down?)"]],
    ["routes: [{ match: { trigger: [host-down, source*] } }]", []],
    [
      "routes: [{ match: { trigger: thrashing } }]",
      ['1:30: thrashing is disabled: neither "trigger-packs" nor "infra" enables it'],
    ],
    ["trigger-packs: [cluster]\nroutes: [{ match: { trigger: thrashing } }]", []],
    ["triggers: [{ name: cpu-too-hot, enabled: false }]\nroutes: [{ match: { trigger: cpu-too-hot } }]", []],
    [
      "inhibit: [{ by: cluster-dwon, suppresses: [x*, host-down], equal: [clutser] }]",
      [
        "1:17: cluster-dwon matches no trigger (did you mean cluster-down?)",
        "1:43: x* matches no trigger",
        "1:67: clutser matches no label (did you mean cluster?)",
      ],
    ],
    [
      `${SOURCE}maintenance: [{ at: "0 8 1 * *", for: 4h, on: { labels: { source: mian } }, why: x }]`,
      ["2:67: mian matches no source (did you mean main?)"],
    ],
    [
      "commands: { drain: { run: [/bin/true], needs: [drain@khab] } }\nresources: { drain@khba: 2, drain@khab: 2 }",
      ["2:14: drain@khba matches no resource required by a command (did you mean drain@khab?)"],
    ],
    [
      "groups: [{ name: g, rules: [{ alert: a, expr: x, labels: { team: hpc, on: '{{ $labels.host }}' } }] }]\n" +
        "routes: [{ match: { labels: { team: hcp, on: x } } }]",
      ["2:37: hcp matches no team (did you mean hpc?)"],
    ],
    ["infra: head1\nroutes: [{ match: { host: x, cluster: x, labels: { rack: x, device: x } } }]", []],
    [
      `triggers: [{ ${HOT_TRIGGER}, limits: { default: 1 }, group-by: [rakc] }]`,
      ["1:77: rakc matches no label (did you mean rack?)"],
    ],
  ])("reports the unmatched names in %s", (text, expected) => {
    expect(listProblems(text)).toEqual(expected);
  });
});

describe("with the collector's host list", () => {
  test.each<[string, string[]]>([
    ["infra: node[01-04]", ["1:8: node04 matches no host"]],
    ["infra: [node01, haed*]", ["1:8: haed* matches no host"]],
    ["labels: { rack: { r1: 'nod[01-03]' } }", ["1:23: nod[01-03] matches no host (did you mean node[01-03]?)"]],
    ["host-names: { aliases: { node1: [n1] } }", ["1:26: node1 matches no host (did you mean node01?)"]],
    [
      `${SOURCE}  # more\n`.replace("8649 }", "8649, clusters: [khba] }"),
      ["1:79: khba matches no cluster (did you mean khab?)"],
    ],
    [
      `triggers: [{ ${HOT_TRIGGER}, limits: { "gup*": 2, node01: 3, default: 1 }, on: { cluster: khab, host: "gpu*", except: node9 } }]`,
      [
        "1:116: gpu* matches no host of cluster khab",
        "1:132: node9 matches no host of cluster khab",
        "1:53: gup* matches no host of cluster khab",
      ],
    ],
    [
      "routes: [{ match: { cluster: lap, labels: { rack: r3, rakc: r1 } } }]",
      [
        "1:30: lap matches no cluster (did you mean lab?)",
        "1:43: rakc matches no label (did you mean rack?)",
        "1:51: r3 matches no rack",
      ],
    ],
    ['maintenance: [{ at: "0 8 1 * *", for: 4h, on: { host: login1 }, why: x }]', ["1:55: login1 matches no host"]],
    [
      "planned-absence: [{ metric: x }, { file: /a, cluster: khba }]",
      ["1:55: khba matches no cluster (did you mean khab?)"],
    ],
    [
      "commands: { drain: { run: [/bin/true], hosts: 'ndoe*', needs: [drain@lba] } }\nresources: { drain@lba: 2 }",
      ["1:47: ndoe* matches no host (did you mean node*?)", "2:14: lba matches no cluster (did you mean lab?)"],
    ],
  ])("reports the unmatched names in %s", (text, expected) => {
    expect(listProblems(text, HOSTS)).toEqual(expected);
  });
});

describe("in a running collector", () => {
  const health = { name: "main", lastFrameMs: 0, hosts: 0 } as SourceHealth;

  function startNameWatch(text: string) {
    const clock = new VirtualClock();
    const logged: string[] = [];
    const environment = { hosts: HOSTS, sources: [health] };
    const logger = { warn: (line: string) => logged.push(line) } as unknown as Logger;
    const names = new NameWatcher({
      hosts: () => environment.hosts,
      sources: () => environment.sources,
      clock,
      logger,
    });
    names.watch(load(`${SOURCE}${text}`), true);
    return { names, clock, world: environment, logged };
  }

  const INFRA = "a.yaml:2:8: gpu2 matches no host";
  const ROUTE = "a.yaml:3:30: hots-down matches no trigger (did you mean host-down?)";
  const TEXT = "infra: gpu[1-2]\nroutes: [{ match: { trigger: hots-down } }]";

  test("does not report hosts until all sources have had time to respond, and logs each message once", async () => {
    const { names, clock, world: environment, logged } = startNameWatch(TEXT);
    await clock.advance(10 * 60_000);
    expect(names.messages()).toEqual([ROUTE]);
    environment.sources = [{ ...health, lastFrameMs: 1 }];
    await clock.advance(60_000);
    expect(names.messages()).toEqual([INFRA, ROUTE]);
    await clock.advance(60_000);
    expect(logged).toEqual([ROUTE, INFRA]);
  });

  test("waits for more hosts when a source has only just responded", async () => {
    const { names, clock, world: environment } = startNameWatch(TEXT);
    environment.sources = [{ ...health, lastFrameMs: 1 }];
    await clock.advance(59_000);
    expect(names.messages()).toEqual([ROUTE]);
  });

  test("stops checking once a newly discovered cluster matches the name", async () => {
    const { names, clock, world: environment } = startNameWatch("infra: gpu[1-2]");
    environment.sources = [{ ...health, hosts: 4 }];
    await clock.advance(60_000);
    expect(names.messages()).toEqual([INFRA]);
    environment.hosts = [...HOSTS, { cluster: "lab", host: "gpu2" }];
    await clock.advance(60_000);
    expect([names.messages(), clock.pendingTimers]).toEqual([[], 0]);
  });

  test("replaces earlier messages immediately after a reload that does not change the sources", async () => {
    const { names, clock, world: environment, logged } = startNameWatch(TEXT);
    environment.sources = [{ ...health, lastFrameMs: 1 }];
    await clock.advance(60_000);
    logged.length = 0;
    names.watch(load(`${SOURCE}infra: gpu3`), false);
    expect([names.messages(), logged]).toEqual([
      ["a.yaml:2:8: gpu3 matches no host"],
      ["a.yaml:2:8: gpu3 matches no host"],
    ]);
    await names.stop();
    expect(clock.pendingTimers).toBe(0);
  });

  test("limits the number of messages", async () => {
    const many = Array.from({ length: 1_000 }, (_, i) => `{ match: { trigger: nothing-${i} } }`);
    const { names, clock } = startNameWatch(`routes: [${many.join(", ")}]`);
    await clock.advance(1_000);
    expect(names.messages()).toHaveLength(20);
  });
});
