/** Runs Prometheus's own client against the viewer and a collector's query port. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { QueryClient } from "../../../viewer/client/query-client.js";
import { findProgram } from "../../setup/peers.mjs";
import { SERVER_NOW_MS, startQueryPort } from "../../support/query-port-server.js";
import { makeViewerApp, type ViewerApp } from "../../viewer/support/viewer-app.js";

const NOW_S = SERVER_NOW_MS / 1_000;
const RANGE = [`--start=${NOW_S - 120}`, `--end=${NOW_S}`];
const promtool = findProgram("promtool");

describe.skipIf(promtool === undefined)("promtool (needs Debian's prometheus)", () => {
  let collector: Awaited<ReturnType<typeof startQueryPort>>;
  let viewer: ViewerApp;
  let url: string;
  beforeAll(async () => {
    collector = await startQueryPort();
    const client = new QueryClient({ host: "127.0.0.1", port: collector.port }, systemClock);
    viewer = await makeViewerApp(undefined, {
      query: (query, signal) => client.query(query, signal),
      series: (query, signal) => client.series(query, signal),
    });
    url = `${await viewer.app.listen({ host: "127.0.0.1", port: 0 })}/prometheus`;
  });
  afterAll(async () => {
    await viewer.close();
    await collector.stop();
  });

  const run = async (command: string, flags: readonly string[], ...args: string[]) => {
    const ended = promisify(execFile)(promtool ?? "", ["query", command, ...flags, url, ...args]);
    return ended.catch((error: { stdout: string; stderr: string }) => error);
  };

  test.each<[string, string[], string[], string[]]>([
    [
      "instant",
      [`--time=${NOW_S}`],
      ['load_one{host="node1"}'],
      [`load_one{cluster="khab", host="node1"} => 0.5 @[${NOW_S}]`],
    ],
    ["instant", [`--time=${NOW_S}`], ["1 / 0"], [`scalar: +Inf @[${NOW_S}]`]],
    [
      "range",
      [...RANGE, "--step=1m"],
      ['load_one{host="node1"} > 1 or os_name'],
      [
        'load_one{cluster="khab", host="node1"} =>',
        `2 @[${NOW_S - 120}]`,
        'os_name{cluster="khab", host="node1", value="Linux"} =>',
        `1 @[${NOW_S - 60}]`,
        `1 @[${NOW_S}]`,
      ],
    ],
    [
      "series",
      ["--match=os_name", '--match=load_one{host="node 2"}', ...RANGE],
      [],
      [
        '{__name__="os_name", cluster="khab", host="node1", value="Linux"}',
        '{__name__="load_one", cluster="khab", host="node 2"}',
      ],
    ],
    ["labels", [], ["host"], ["node 2", "node1"]],
    ["labels", RANGE, ["__name__"], ["load_one", "os_name"]],
  ])("prints the result of query %s %j %j", async (command, flags, args, lines) => {
    const { stdout, stderr } = await run(command, flags, ...args);
    expect([stdout.trimEnd().split("\n"), stderr]).toEqual([lines, ""]);
  });

  test("prints the error for an invalid query", async () => {
    const { stderr } = await run("instant", [], "rat(load_one[5m])");
    expect(stderr).toContain('bad_data: invalid parameter "query": 1:1: parse error: unknown function rat');
  });
});
