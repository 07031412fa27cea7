/** Tests the output of `grate status` and its requests to the control port. */
import { describe, expect, test } from "vitest";
import { formatStatus } from "../../../../cli/commands/inspect/status-output.js";
import { type CollectorReport, readReport } from "../../../../cli/terminal/collector-report.js";
import type { OutputOptions } from "../../../../cli/terminal/output.js";
import { systemClock } from "../../../../core/base/clock.js";
import { type Address, parseAddress } from "../../../../core/net/address.js";
import { ControlClient } from "../../../../viewer/client/control-client.js";
import { startControlServer } from "../../../support/http-server.js";
import { NOW_MS } from "../../../viewer/terminal/changes.js";

const PLAIN: OutputOptions = { json: false, header: true, color: false, width: 80 };

const REPORT: CollectorReport = {
  version: "0.1.0",
  startedMs: NOW_MS - 3_725_400,
  uptimeMs: 3_725_400,
  frame: 12,
  faultCount: 1,
  noteCount: 1,
  faults: ["the log cannot be written: no space left"],
  notes: ["receiver ops: 3 notifications queued"],
  sources: [
    {
      name: "khab",
      type: "ganglia-xml",
      state: "ok",
      message: "",
      lastFrameMs: NOW_MS - 4_000,
      frames: 10,
      failures: 0,
      malformed: 0,
      skewMs: 0,
      address: "10.0.0.1:8649",
    },
    {
      name: "old",
      type: "ganglia-xml",
      state: "failing",
      message: "connecting to 10.0.0.2:8649: no answer within 5 s, tried again in 30 s",
      lastFrameMs: 0,
      frames: 0,
      failures: 7,
      malformed: 2,
      skewMs: 0,
      address: "",
    },
  ],
  clusters: [
    { name: "khab", hostsUp: 3, hostsDown: 1, hostsUnknown: 0, metrics: 35, frame: 12, frameTimeMs: NOW_MS - 4_000 },
  ],
  stores: [
    { name: "sqlite", isFailing: false, behindMs: 1_212_500 },
    { name: "remote", isFailing: true, behindMs: 0 },
  ],
  receivers: [
    { name: "ops", isFailing: true, queued: 3 },
    { name: "sms", isFailing: false, isUntested: true, queued: 0 },
  ],
};

describe("status output", () => {
  test.each([
    [7 * 3_600_000, "10.0.0.1:8649; its clock is 7h ahead"],
    [-90_000, "10.0.0.1:8649; its clock is 1m 30s behind"],
    [0, "10.0.0.1:8649"],
  ])("describes a source whose clock is off by %d ms", (skewMs, expectedText) => {
    const sources = REPORT.sources.slice(0, 1).map((source) => ({ ...source, skewMs }));
    const lines = formatStatus({ ...REPORT, sources }, { ...PLAIN, width: 120 });
    expect(lines.find((line) => line.startsWith("khab "))).toContain(`0    0  ${expectedText}`);
  });

  test("shows the overview, sources and clusters", () => {
    expect(formatStatus(REPORT, PLAIN)).toEqual([
      "grate 0.1.0, up 1h 2m, frame 12",
      "ERROR: the log cannot be written: no space left",
      "NOTE: receiver ops: 3 notifications queued",
      "",
      "SOURCE  STATE     LAST  FRAMES  FAILED  BAD  MESSAGE",
      "khab    ok          4s      10       0    0  10.0.0.1:8649",
      "old     failing  never       0       7    2  connecting to 10.0.0.2:8649: no",
      "                                             answer within 5 s, tried again in",
      "                                             30 s",
      "",
      "CLUSTER  UP  DOWN  METRICS  LAST",
      "khab      3     1       35    4s",
      "",
      "STORE   STATE     BEHIND",
      "sqlite  ok       20m 13s",
      "remote  failing        -",
      "",
      "RECEIVER  STATE     QUEUED",
      "ops       failing        3",
      "sms       untested       0",
    ]);
  });

  test("shows a cluster whose sources are all unresponsive", () => {
    const silent = { hostsUp: 0, hostsUnknown: 3, answeredMs: NOW_MS - 250_000, silentSources: ["khab", "khab2"] };
    const clusters = REPORT.clusters.map((cluster) => ({ ...cluster, ...silent }));
    const lines = formatStatus({ ...REPORT, clusters }, PLAIN).join("\n");
    expect(lines.replace(/\d\d:\d\d/, "TIME")).toContain(
      `CLUSTER  UP  DOWN  UNKNOWN  METRICS  LAST
khab      0     1        3       35    4s
khab: no response from khab, khab2 for 4m 10s; host data as of TIME
`,
    );
  });

  test("shows a collector that has just started", () => {
    const { faults: _problems, notes: _notes, ...bare } = REPORT;
    const lines = formatStatus(
      { ...bare, faults: [], uptimeMs: 300, sources: [], clusters: [], stores: [], receivers: [] },
      PLAIN,
    );
    expect(lines).toEqual(["grate 0.1.0, up 0s, frame 12", "", "no sources", "", "no clusters yet"]);
  });

  test("does not show a collector as healthy when its problem list is unavailable", () => {
    const { faults: _problems, notes: _notes, ...bare } = REPORT;
    expect(formatStatus(bare, PLAIN).slice(0, 4)).toEqual([
      "grate 0.1.0, up 1h 2m, frame 12",
      "NOTE: errors are shown only to users who can read the token in the collector's",
      "state directory (--state)",
      "",
    ]);
  });

  test("prints only table rows when the header is disabled", () => {
    expect(formatStatus({ ...REPORT, sources: [] }, { ...PLAIN, header: false })).toEqual(["khab  3  1  35  4s"]);
  });

  test("prints JSON", () => {
    const parsed = JSON.parse(formatStatus(REPORT, { ...PLAIN, json: true }).join("\n"));
    expect(parsed).toMatchObject({ version: "0.1.0", uptimeSeconds: 3725, started: "2023-11-14T21:11:14Z" });
    expect(parsed.sources.map((source: { lastFrame: string }) => source.lastFrame)).toEqual([
      "2023-11-14T22:13:16Z",
      "",
    ]);
  });
});

describe("the control port", () => {
  const { faults, notes, ...status } = REPORT;

  async function fetchReport(respond: (path: string) => readonly [status: number, body: unknown], token?: string) {
    const server = await startControlServer((response, { path }) => {
      const [code, said] = respond(path);
      response.writeHead(code).end(JSON.stringify(said));
    });
    return readReport(new ControlClient(parseAddress(server.host) as Address, async () => token, systemClock));
  }

  test.each([200, 503])("returns the status to clients with the token, regardless of readiness (%i)", async (ready) => {
    const respond = (path: string) =>
      path === "/readyz"
        ? ([ready, { reasons: faults, notes }] as const)
        : ([200, { ...status, more: "of a later version" }] as const);
    expect(await fetchReport(respond, "secret")).toEqual(REPORT);
    expect(await fetchReport(respond)).toBeUndefined();
  });

  test("rejects an incomplete response", async () => {
    const body = fetchReport(() => [200, { ...REPORT, sources: [{ name: "x" }] }], "secret");
    await expect(body).rejects.toThrow("for /status: unexpected response: sources.0.type:");
  });
});

test("lists the triggers that have no data", () => {
  const lines = formatStatus({ ...REPORT, triggersWithoutData: ["cpu-too-hot", "gpu-too-hot"] }, PLAIN);
  expect(lines).toContain("no data for 2 triggers, which cannot fire: cpu-too-hot, gpu-too-hot");
});
