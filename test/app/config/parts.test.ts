/** Tests the small helpers used by the composition roots. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { createEventReader } from "../../../app/collector/event-history.js";
import { createSelfPort, type SelfParts } from "../../../app/collector/health/self-port.js";
import { ConfigFileTracker } from "../../../app/config/config-file-tracker.js";
import {
  type Configuration,
  getConfigurationJsonSchema,
  loadCollectorConfiguration,
  loadConfiguration,
} from "../../../app/config/configuration.js";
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

/** TLS settings, which are required for ports that other machines can reach. */
const TLS = "tls: { cert: a, key: a, ca: a }";

describe("the viewer's collector addresses", () => {
  test.each([
    ["", "127.0.0.1:8662", "127.0.0.1:8663"],
    [`serve: { query: "10.0.0.1:9000", control: "10.0.0.1:9001", ${TLS} }`, "10.0.0.1:9000", "10.0.0.1:9001"],
    ['serve: { query: "0.0.0.0:9000" }', "127.0.0.1:9000", "127.0.0.1:8663"],
    ['serve: { query: "[::]:9000" }', "::1:9000", "127.0.0.1:8663"],
    ['serve: { query: "10.0.0.1:9000" }\nviewer: { collector: "10.0.0.2:1" }', "10.0.0.2:1", "127.0.0.1:8663"],
    [`viewer: { control: "10.0.0.2:1", ${TLS} }`, "127.0.0.1:8662", "10.0.0.2:1"],
  ])("resolves the addresses from %j", (text, collector, control) => {
    const { viewer } = load(text === "" ? "window: 1h" : text);
    expect(`${viewer.collector.host}:${viewer.collector.port}`).toBe(collector);
    expect(`${viewer.control.host}:${viewer.control.port}`).toBe(control);
  });
});

describe("cross-section validation", () => {
  test("reports the file position of each inconsistency between sections", () => {
    const text = "triggers:\n  - { name: a, when: x > 1, run: [drain] }\n  - { name: a, when: x > 1 }\n";
    expect(() => load(text)).toThrow(
      /g\.yaml:2:\d+: there is no command called drain.*\n.*g\.yaml:3:13: duplicate trigger name a/s,
    );
  });

  test.each(["", "window: 1h", "sources: []"])("%j is valid for a viewer, but not for a collector", (text) => {
    expect(load(text).sources).toEqual([]);
    expect(() => load(text, loadCollectorConfiguration)).toThrow('g.yaml:1:1: "sources" is empty or missing');
  });

  test("the JSON schema accepts durations and addresses as strings", () => {
    const { properties } = getConfigurationJsonSchema();
    expect(properties?.["window"]?.type).toBe("string");
    expect(properties?.["viewer"]?.properties?.["listen"]?.type).toBe("string");
  });
});

test("finds the version when running from source", () => {
  expect(readVersion()).toMatch(/^\d+\.\d+\.\d+/);
});

describe("alert events from memory and from the store", () => {
  const createEvents = (...sequences: readonly number[]) => sequences.map((sequence) => ({ sequence }) as AlertEvent);

  /** Reads a page of events. Memory has events 8, 7 and 6; the store has all of them. */
  async function readEvents(limit: number, before?: number) {
    const requests: (number | undefined)[] = [];
    const selectEvents = (from: readonly number[], max: number, below = Number.POSITIVE_INFINITY) =>
      createEvents(...from.filter((sequence) => sequence < below).slice(0, max));
    const history = createEventReader((max, below) => selectEvents([8, 7, 6], max, below), {
      async read({ limit: max, beforeSequence }) {
        requests.push(beforeSequence);
        return selectEvents([8, 7, 6, 5, 4, 3, 2, 1], max, beforeSequence);
      },
    });
    const found = await history(limit, before);
    return { found: found.map(({ sequence }) => sequence), asked: requests };
  }

  test.each<[number, number | undefined, number[], (number | undefined)[]]>([
    [2, undefined, [8, 7], []],
    [3, undefined, [8, 7, 6], []],
    [5, undefined, [8, 7, 6, 5, 4], [6]],
    [2, 7, [6, 5], [6]],
    [2, 4, [3, 2], [4]],
    [99, 3, [2, 1], [3]],
  ])("a request for %i events before sequence number %j returns %j", async (limit, before, expected, storeRequests) => {
    expect(await readEvents(limit, before)).toEqual({ found: expected, asked: storeRequests });
  });

  test("does not query the store when the first event is still in memory", async () => {
    const history = createEventReader(() => createEvents(2, 1), {
      read: () => Promise.reject(new Error("the store was asked")),
    });
    expect(await history(10)).toHaveLength(2);
  });

  test("reads the newest events from the store when there are no events in memory", async () => {
    const history = createEventReader(() => [], { read: async (query) => createEvents(query.beforeSequence ?? 42) });
    expect(await history(1)).toEqual(createEvents(42));
  });
});

describe("collector health", () => {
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
    triggersWithoutData: [],
    notes: [],
  };
  const frames = { ready: true, messages: [], counters: { frames: 7 } };

  function createPort(overrides: Partial<Triggers> = {}, extraParts: Partial<SelfParts> = {}) {
    return createSelfPort({
      version: "1.2.3",
      sources: () => [],
      collector: () => frames,
      triggers: () => ({ ...healthy, ...overrides }),
      storage: () => [],
      triggersError: () => "",
      queries: () => [],
      reload: new ReloadReport(),
      nowMs: () => 100_000,
      ...extraParts,
    });
  }

  const broken = { ok: false, message: "no space left on the device" };
  test.each<[string, ReturnType<typeof createPort>, boolean, string[]]>([
    ["is ready when everything is healthy", createPort(), true, []],
    [
      "is not ready when the journal cannot be written",
      createPort({ journal: broken }),
      false,
      ["alerts: no space left on the device; changes exist only in memory"],
    ],
    [
      "is not ready when triggers are not being evaluated",
      createPort({}, { triggersError: () => "not evaluated: x" }),
      false,
      ["not evaluated: x"],
    ],
    [
      "stays ready while notifications are queued",
      createPort({ receivers: [{ receiver: "ops", queued: 3, message: "refused" }] }),
      true,
      ["receiver ops: refused; 3 notifications queued"],
    ],
    [
      "stays ready while samples are waiting for a remote store",
      createPort({}, { storage: () => [{ store: "remote", message: "HTTP 503; 9 samples wait", counters: {} }] }),
      true,
      ["storage remote: HTTP 503; 9 samples wait"],
    ],
    [
      "is not ready when frames cannot be stored",
      createPort({}, { collector: () => ({ ...frames, ready: false, messages: ["log: full"] }) }),
      false,
      ["log: full"],
    ],
  ])("%s", (_, port, ready, messages) => {
    expect(port.health()).toEqual({ ready, messages, counters: { frames: 7 } });
  });

  test("reports storage lag and receiver queue lengths, but not failure reasons", () => {
    const counters = { unarchivedSinceMs: 60_000, archiveFailing: 0 };
    const port = createPort(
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

  describe("reporting an unapplied configuration without affecting readiness", () => {
    const getMetrics = (report: ReloadReport) =>
      Object.fromEntries(report.families().map(({ name, samples }) => [name, samples[0]?.value]));
    const getMessages = (report: ReloadReport) => {
      const { ready, messages } = createPort({}, { reload: report }).health();
      return [ready, ...messages];
    };

    test("reports a rejected file until the next valid one is loaded", () => {
      const report = new ReloadReport();
      report.recordRejection('g.yaml:5:1: unknown key "windos" (and 2 more)', 1_700_000_000_500);
      expect(getMessages(report)).toEqual([
        true,
        "configuration: reload rejected at 2023-11-14 22:13 UTC, still using the previous configuration: " +
          'g.yaml:5:1: unknown key "windos" (and 2 more)',
      ]);
      expect(getMetrics(report)).toEqual({
        config_reload_failed: 1,
        config_reload_failed_time_seconds: 1_700_000_000.5,
        config_restart_needed: 0,
      });
      report.recordSuccess([]);
      expect([getMessages(report), getMetrics(report)["config_reload_failed"]]).toEqual([[true], 0]);
    });

    test("keeps reporting a pending restart until the change is reverted, even across a rejected reload", () => {
      const report = new ReloadReport();
      report.recordSuccess(["storage", "serve"]);
      expect(getMessages(report)).toEqual([true, "configuration: restart to apply changes to storage, serve"]);
      report.recordRejection("g.yaml: permission denied", 0);
      expect(getMessages(report)).toHaveLength(3);
      expect(getMetrics(report)["config_restart_needed"]).toBe(2);
      report.recordSuccess([]);
      expect(getMessages(report)).toEqual([true]);
    });

    test("reports a file that changed after it was loaded, and suggests the reload command", () => {
      const directory = mkdtempSync(join(tmpdir(), "grate-parts-"));
      const write = (name: string, text: string) => writeFileSync(join(directory, name), text);
      const getMessagesAfter = (change: () => void) => {
        for (const name of ["grate.yaml", "conf.d/a.yaml"]) write(name, "x: 1\n");
        const files = new ConfigFileTracker();
        for (const name of ["grate.yaml", "conf.d/a.yaml"]) files.read(join(directory, name), 100);
        files.list(join(directory, "conf.d"));
        change();
        const report = new ReloadReport();
        report.setFiles(files);
        return report.messages().join().replace(`${directory}/`, "");
      };
      const formatMessage = (name: string) =>
        `configuration: ${name} has changed but has not been reloaded; to reload it, run: kill -HUP ${process.connected ? process.ppid : process.pid}`;
      mkdirSync(join(directory, "conf.d"));
      expect([
        getMessagesAfter(() => {}),
        getMessagesAfter(() => write("conf.d/.a.yaml.swp", "an editor's")),
        getMessagesAfter(() => write("grate.yaml", "x: 12\n")),
        getMessagesAfter(() => write("conf.d/a.yaml", "")),
        getMessagesAfter(() => write("conf.d/b.yaml", "y: 1\n")),
        getMessagesAfter(() => rmSync(join(directory, "grate.yaml"))),
      ]).toEqual(["", "", ...["grate.yaml", "conf.d/a.yaml", "conf.d", "grate.yaml"].map(formatMessage)]);
      rmSync(directory, { recursive: true });
    });

    test("suggests systemctl in a systemd unit", () => {
      vi.stubEnv("RUNTIME_DIRECTORY", "/run/grate-collector");
      const messages = new ReloadReport({ findChanged: () => "grate.yaml" }).messages();
      vi.unstubAllEnvs();
      expect(messages).toEqual([expect.stringMatching(/run: systemctl reload grate-collector$/)]);
    });

    test("shows a receiver as untested, or as failing after a failed test", () => {
      const port = createPort({
        receivers: [
          { receiver: "ops", queued: 0, message: "", isUntested: true },
          { receiver: "sms", queued: 0, message: "", testFailure: "exit status 1" },
        ],
      });
      expect(port.receivers?.()).toEqual([
        { name: "ops", isFailing: false, isUntested: true, queued: 0 },
        { name: "sms", isFailing: true, queued: 0 },
      ]);
      expect(port.health().messages).toEqual([
        "receiver sms: the last test failed: exit status 1; to try again, run: grate notify-test sms",
      ]);
    });

    test("exposes the reload metrics on /metrics", () => {
      expect([...createPort().families()].map(({ name }) => name)).toContain("config_reload_failed");
    });
  });

  test("trigger metrics use base units", () => {
    const families = [...createPort().families()];
    const getSample = (name: string) => families.find((family) => family.name === name)?.samples[0];
    expect(getSample("trigger_evaluation_seconds")).toEqual({ value: 0.0015 });
    expect(getSample("notifications_queued")).toEqual({ labels: { receiver: "ops" }, value: 3 });
    expect(getSample("trigger_evaluations_total")).toEqual({ value: 7 });
  });

  test("storage metrics are labelled by store", () => {
    const storage = () => [
      { store: "sqlite", message: "", counters: {} },
      { store: "remote", message: "away", counters: { behindMs: 1_500, rejectedSamplesTotal: 2 } },
    ];
    const families = [...createPort({}, { storage }).families()];
    const getSamples = (name: string) => families.find((family) => family.name === name)?.samples;
    expect(getSamples("storage_up")).toEqual([
      { labels: { store: "sqlite" }, value: 1 },
      { labels: { store: "remote" }, value: 0 },
    ]);
    expect(getSamples("storage_behind_seconds")).toEqual([{ labels: { store: "remote" }, value: 1.5 }]);
    expect(getSamples("storage_rejected_samples_total")).toEqual([{ labels: { store: "remote" }, value: 2 }]);
  });

  test("exports all RRD store counters", () => {
    const directory = mkdtempSync(join(tmpdir(), "grate-parts-"));
    const log = { info: () => {}, warn: () => {} };
    const archive = new RrdArchive({
      directory,
      mode: "write",
      stepS: 15,
      getArchives: () => [],
      lowerCaseHosts: false,
      clock: systemClock,
      log,
      random: () => 0,
      daemon: new DaemonFiles(parseDaemonAddress("127.0.0.1:42217") as DaemonAddress, systemClock, log),
    });
    const { counters } = archive.health();
    const numbered = Object.fromEntries(Object.keys(counters).map((key, i) => [key, 100 + i]));
    const storage = () => [{ store: "rrd", message: "", counters: numbered }];
    const exported = [...createPort({}, { storage }).families()].flatMap(({ samples }) =>
      samples.map(({ value }) => value),
    );
    expect(Object.keys(counters).length).toBeGreaterThan(6);
    expect(exported).toEqual(expect.arrayContaining(Object.values(numbered)));
    rmSync(directory, { recursive: true });
  });
});
