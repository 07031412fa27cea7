/** Small parts of the composition roots. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { eventHistory } from "../../../app/collector/event-history.js";
import { type SelfParts, selfPort } from "../../../app/collector/health/self-port.js";
import {
  type Configuration,
  configurationJsonSchema,
  loadCollectorConfiguration,
  loadConfiguration,
} from "../../../app/config/configuration.js";
import { FilesAsRead } from "../../../app/config/files-as-read.js";
import { ReloadReport } from "../../../app/config/reload-report.js";
import { readVersion } from "../../../app/process/version.js";
import { systemClock } from "../../../core/base/clock.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { type DaemonAddress, parseDaemonAddress } from "../../../storage/gmetad/archive/daemon/daemon-address.js";
import { DaemonFiles } from "../../../storage/gmetad/archive/daemon/daemon-files.js";
import { RrdArchive } from "../../../storage/gmetad/archive/rrd-archive.js";

function load(text: string, loader = loadConfiguration): Configuration {
  const list = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  return loader("g.yaml", { files: { read: () => new TextEncoder().encode(text), list } }).config;
}

/** Required for ports that other machines can reach. */
const TLS = "tls: { cert: a, key: a, ca: a }";

describe("where the viewer finds its collector", () => {
  test.each([
    ["", "127.0.0.1:8662", "127.0.0.1:8663"],
    [`serve: { query: "10.0.0.1:9000", control: "10.0.0.1:9001", ${TLS} }`, "10.0.0.1:9000", "10.0.0.1:9001"],
    ['serve: { query: "0.0.0.0:9000" }', "127.0.0.1:9000", "127.0.0.1:8663"],
    ['serve: { query: "[::]:9000" }', "::1:9000", "127.0.0.1:8663"],
    ['serve: { query: "10.0.0.1:9000" }\nviewer: { collector: "10.0.0.2:1" }', "10.0.0.2:1", "127.0.0.1:8663"],
    [`viewer: { control: "10.0.0.2:1", ${TLS} }`, "127.0.0.1:8662", "10.0.0.2:1"],
  ])("%j", (text, collector, control) => {
    const { viewer } = load(text === "" ? "window: 1h" : text);
    expect(`${viewer.collector.host}:${viewer.collector.port}`).toBe(collector);
    expect(`${viewer.control.host}:${viewer.control.port}`).toBe(control);
  });
});

describe("the configuration as a whole", () => {
  test("faults in the relations between its parts are reported with their position", () => {
    const text = "triggers:\n  - { name: a, when: x > 1, run: [drain] }\n  - { name: a, when: x > 1 }\n";
    expect(() => load(text)).toThrow(/g\.yaml:2:\d+: there is no command called drain.*\n.*g\.yaml:3:13: .*another/s);
  });

  test.each(["", "window: 1h", "sources: []"])("%j is valid for a viewer, but not for a collector", (text) => {
    expect(load(text).sources).toEqual([]);
    expect(() => load(text, loadCollectorConfiguration)).toThrow('g.yaml:1:1: "sources" is empty or missing');
  });

  test("its JSON schema accepts durations and addresses as text", () => {
    const { properties } = configurationJsonSchema();
    expect(properties?.["window"]?.type).toBe("string");
    expect(properties?.["viewer"]?.properties?.["listen"]?.type).toBe("string");
  });
});

test("the version is also found when running from source", () => {
  expect(readVersion()).toMatch(/^\d+\.\d+\.\d+/);
});

describe("alert events from memory and from the store", () => {
  const events = (...sequences: readonly number[]) => sequences.map((sequence) => ({ sequence }) as AlertEvent);

  /** Memory has events 8, 7 and 6; the store has all of them. */
  async function ask(limit: number, before?: number) {
    const asked: (number | undefined)[] = [];
    const pick = (from: readonly number[], most: number, below = Number.POSITIVE_INFINITY) =>
      events(...from.filter((sequence) => sequence < below).slice(0, most));
    const history = eventHistory((most, below) => pick([8, 7, 6], most, below), {
      async read({ limit: most, beforeSequence }) {
        asked.push(beforeSequence);
        return pick([8, 7, 6, 5, 4, 3, 2, 1], most, beforeSequence);
      },
    });
    const found = await history(limit, before);
    return { found: found.map(({ sequence }) => sequence), asked };
  }

  test.each<[number, number | undefined, number[], (number | undefined)[]]>([
    [2, undefined, [8, 7], []],
    [3, undefined, [8, 7, 6], []],
    [5, undefined, [8, 7, 6, 5, 4], [6]],
    [2, 7, [6, 5], [6]],
    [2, 4, [3, 2], [4]],
    [99, 3, [2, 1], [3]],
  ])("%i before %j are %j", async (limit, before, expected, askedStore) => {
    expect(await ask(limit, before)).toEqual({ found: expected, asked: askedStore });
  });

  test("nothing is older than the first event", async () => {
    const history = eventHistory(() => events(2, 1), {
      read: () => Promise.reject(new Error("the store was asked")),
    });
    expect(await history(10)).toHaveLength(2);
  });

  test("without events in memory, the store is asked for the newest", async () => {
    const history = eventHistory(() => [], { read: async (query) => events(query.beforeSequence ?? 42) });
    expect(await history(1)).toEqual(events(42));
  });
});

describe("health of the collector", () => {
  type Triggers = ReturnType<SelfParts["triggers"]>;
  const healthy: Triggers = {
    journal: { ok: true, message: "" },
    triggers: 2,
    pending: 0,
    firing: 0,
    evaluations: 7,
    lastEvaluationMs: 1.5,
    failures: 0,
    receivers: [{ receiver: "ops", queued: 3, message: "" }],
    commands: { running: 1, waiting: 0 },
    blindSpots: [],
    notes: [],
  };
  const frames = { ready: true, messages: [], counters: { frames: 7 } };

  function self(change: Partial<Triggers> = {}, more: Partial<SelfParts> = {}) {
    return selfPort({
      version: "1.2.3",
      sources: () => [],
      collector: () => frames,
      triggers: () => ({ ...healthy, ...change }),
      storage: () => [],
      triggersFault: () => "",
      queries: () => [],
      reload: new ReloadReport(),
      nowMs: () => 100_000,
      ...more,
    });
  }

  const broken = { ok: false, message: "no space left on the device" };
  test.each<[string, ReturnType<typeof self>, boolean, string[]]>([
    ["all is well", self(), true, []],
    [
      "a journal that cannot be written",
      self({ journal: broken }),
      false,
      ["alerts: no space left on the device; changes are only in memory"],
    ],
    [
      "triggers that are not evaluated",
      self({}, { triggersFault: () => "not evaluated: x" }),
      false,
      ["not evaluated: x"],
    ],
    [
      "queued notifications do not affect readiness",
      self({ receivers: [{ receiver: "ops", queued: 3, message: "refused" }] }),
      true,
      ["receiver ops: refused; 3 notifications queued"],
    ],
    [
      "neither does history that waits for a remote store",
      self({}, { storage: () => [{ store: "remote", message: "HTTP 503; 9 samples wait", counters: {} }] }),
      true,
      ["storage remote: HTTP 503; 9 samples wait"],
    ],
    [
      "frames that cannot be stored",
      self({}, { collector: () => ({ ...frames, ready: false, messages: ["log: full"] }) }),
      false,
      ["log: full"],
    ],
  ])("%s", (_, port, ready, messages) => {
    expect(port.health()).toEqual({ ready, messages, counters: { frames: 7 } });
  });

  test("stores report their delay and receivers their queue, but not why they fail", () => {
    const counters = { unarchivedSinceMs: 60_000, archiveFailing: 0 };
    const port = self(
      { receivers: [{ receiver: "ops", queued: 3, message: "refused by 10.0.0.1" }] },
      {
        collector: () => ({ ...frames, counters }),
        storage: () => [
          { store: "sqlite", message: "", counters: {} },
          { store: "remote", message: "HTTP 503 of 10.0.0.2", counters: { behindMs: 5_000 } },
        ],
      },
    );
    expect(port.stores?.()).toEqual([
      { name: "sqlite", isFailing: false, behindMs: 40_000 },
      { name: "remote", isFailing: true, behindMs: 5_000 },
    ]);
    expect(port.receivers?.()).toEqual([{ name: "ops", isFailing: true, queued: 3 }]);
  });

  describe("a configuration that is not in force is reported as text and in metrics, and does not affect readiness", () => {
    const numbers = (report: ReloadReport) =>
      Object.fromEntries(report.families().map(({ name, samples }) => [name, samples[0]?.value]));
    const messagesOf = (report: ReloadReport) => {
      const { ready, messages } = self({}, { reload: report }).health();
      return [ready, ...messages];
    };

    test("a rejected file, until the next valid one", () => {
      const report = new ReloadReport();
      report.rejected('g.yaml:5:1: unknown key "windos" (and 2 more)', 1_700_000_000_500);
      expect(messagesOf(report)).toEqual([
        true,
        "configuration: reload rejected at 2023-11-14 22:13 UTC, still using the previous one: " +
          'g.yaml:5:1: unknown key "windos" (and 2 more)',
      ]);
      expect(numbers(report)).toEqual({
        config_reload_failed: 1,
        config_reload_failed_time_seconds: 1_700_000_000.5,
        config_restart_needed: 0,
      });
      report.taken([]);
      expect([messagesOf(report), numbers(report)["config_reload_failed"]]).toEqual([[true], 0]);
    });

    test("a change that needs a restart, until it is reverted, even if a file is rejected in between", () => {
      const report = new ReloadReport();
      report.taken(["storage", "serve"]);
      expect(messagesOf(report)).toEqual([true, "configuration: restart to apply changes of storage, serve"]);
      report.rejected("g.yaml: permission denied", 0);
      expect(messagesOf(report)).toHaveLength(3);
      expect(numbers(report)["config_restart_needed"]).toBe(2);
      report.taken([]);
      expect(messagesOf(report)).toEqual([true]);
    });

    test("a file that has changed since it was read, with the command that applies it", () => {
      const directory = mkdtempSync(join(tmpdir(), "grate-parts-"));
      const write = (name: string, text: string) => writeFileSync(join(directory, name), text);
      const changedBy = (change: () => void) => {
        for (const name of ["grate.yaml", "conf.d/a.yaml"]) write(name, "x: 1\n");
        const files = new FilesAsRead();
        for (const name of ["grate.yaml", "conf.d/a.yaml"]) files.read(join(directory, name), 100);
        files.list(join(directory, "conf.d"));
        change();
        const report = new ReloadReport();
        report.read(files);
        return report.messages().join().replace(`${directory}/`, "");
      };
      const message = (name: string) =>
        `configuration: ${name} has changed and is not applied yet; to apply it: kill -HUP ${process.connected ? process.ppid : process.pid}`;
      mkdirSync(join(directory, "conf.d"));
      expect([
        changedBy(() => {}),
        changedBy(() => write("conf.d/.a.yaml.swp", "an editor's")),
        changedBy(() => write("grate.yaml", "x: 12\n")),
        changedBy(() => write("conf.d/a.yaml", "")),
        changedBy(() => write("conf.d/b.yaml", "y: 1\n")),
        changedBy(() => rmSync(join(directory, "grate.yaml"))),
      ]).toEqual(["", "", ...["grate.yaml", "conf.d/a.yaml", "conf.d", "grate.yaml"].map(message)]);
      rmSync(directory, { recursive: true });
    });

    test("they are on /metrics", () => {
      expect([...self().families()].map(({ name }) => name)).toContain("config_reload_failed");
    });
  });

  test("metrics about triggers use base units", () => {
    const families = [...self().families()];
    const value = (name: string) => families.find((family) => family.name === name)?.samples[0];
    expect(value("trigger_evaluation_seconds")).toEqual({ value: 0.0015 });
    expect(value("notifications_queued")).toEqual({ labels: { receiver: "ops" }, value: 3 });
    expect(value("trigger_evaluations_total")).toEqual({ value: 7 });
  });

  test("metrics about stores, by store", () => {
    const storage = () => [
      { store: "sqlite", message: "", counters: {} },
      { store: "remote", message: "away", counters: { behindMs: 1_500, rejectedSamplesTotal: 2 } },
    ];
    const families = [...self({}, { storage }).families()];
    const samples = (name: string) => families.find((family) => family.name === name)?.samples;
    expect(samples("storage_up")).toEqual([
      { labels: { store: "sqlite" }, value: 1 },
      { labels: { store: "remote" }, value: 0 },
    ]);
    expect(samples("storage_behind_seconds")).toEqual([{ labels: { store: "remote" }, value: 1.5 }]);
    expect(samples("storage_rejected_samples_total")).toEqual([{ labels: { store: "remote" }, value: 2 }]);
  });

  test("all counters of the RRD store are exported", () => {
    const directory = mkdtempSync(join(tmpdir(), "grate-parts-"));
    const log = { info: () => {}, warn: () => {} };
    const archive = new RrdArchive({
      directory,
      mode: "write",
      stepS: 15,
      archivesOf: () => [],
      lowerCaseHosts: false,
      clock: systemClock,
      log,
      random: () => 0,
      daemon: new DaemonFiles(parseDaemonAddress("127.0.0.1:42217") as DaemonAddress, systemClock, log),
    });
    const { counters } = archive.health();
    const numbered = Object.fromEntries(Object.keys(counters).map((key, i) => [key, 100 + i]));
    const storage = () => [{ store: "rrd", message: "", counters: numbered }];
    const shown = [...self({}, { storage }).families()].flatMap(({ samples }) => samples.map(({ value }) => value));
    expect(Object.keys(counters).length).toBeGreaterThan(6);
    expect(shown).toEqual(expect.arrayContaining(Object.values(numbered)));
    rmSync(directory, { recursive: true });
  });
});
