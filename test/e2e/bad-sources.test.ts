/**
 * Runs a real collector with one healthy source and many kinds of bad sources. Each failure is reported in a single
 * line, and the healthy source keeps working.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";

const SOURCES = ["unreachable", "hanging", "truncated", "endless", "not-xml", "hostile", "good"];

/** The sources use ports 9001 to 9007, in that order; see test/support/rig/bad-sources.mjs. */
const CONFIG = `
sources:
${SOURCES.map((name, i) => `  - { name: ${name}, type: ganglia-xml, address: "127.0.0.1:${9001 + i}", every: 1s, timeout: 2s, size-limit: 5M }`).join("\n")}
`;

interface Health {
  readonly name: string;
  readonly state: string;
  readonly message: string;
  readonly malformed: number;
  readonly frames: number;
}

describeWithPeers("bad sources", ["ip", "xmllint"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-bad-"));
  const running: RunningProcess[] = [];
  let machine: ReturnType<typeof makeEmptyNamespace>;
  let collector: RunningProcess;

  const query = (line: string) => sendRequestIn(machine.namespace, "127.0.0.1", 8662, line);
  const fetchHealth = async (): Promise<Map<string, Health>> => {
    const args = ["status", "--json", "--state", join(folder, "state")];
    const status = await runGrate(args, { namespace: machine.namespace });
    const sources: Health[] = JSON.parse(status.stdout).sources;
    return new Map(sources.map((source) => [source.name, source]));
  };
  const start = () =>
    startGrate(["collector", "-c", writeConfig(folder, CONFIG), "--state", join(folder, "state")], {
      namespace: machine.namespace,
    });

  beforeAll(async () => {
    machine = makeEmptyNamespace();
    const servers = startProcess(process.execPath, [join(import.meta.dirname, "../support/rig/bad-sources.mjs")], {
      namespace: machine.namespace,
    });
    running.push(servers);
    await eventually("the sources listen", () => expect(servers.stdout()).toContain("ready"));
    collector = start();
    running.push(collector);
    await eventually("every source has been polled", async () => {
      const states = [...(await fetchHealth()).values()].map((source) => source.state);
      expect(states.length).toBe(SOURCES.length);
      expect(states).not.toContain("starting");
    });
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.stop();
    machine?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test.each([
    ["unreachable", /127\.0\.0\.1:9001.*refused/i],
    ["hanging", /127\.0\.0\.1:9002.*(time|within|after)/i],
    ["endless", /127\.0\.0\.1:9004.*(limit|more than|over)/i],
    ["not-xml", /127\.0\.0\.1:9005.*Ganglia XML.*HTTP/i],
  ])("%s: reports one clear line in the status and in the log", async (name, message) => {
    const getLogLines = () =>
      collector
        .stderr()
        .split("\n")
        .filter((line) => line.includes(`"${name}"`));
    await eventually("the complaint", async () => {
      expect((await fetchHealth()).get(name)).toMatchObject({
        state: "failing",
        message: expect.stringMatching(message),
      });
      expect(getLogLines()).toContainEqual(expect.stringMatching(message));
    });
    expect(getLogLines().length).toBeLessThan(5);
  });

  test("keeps the hosts received before a document was truncated", async () => {
    const hosts = [...parseGangliaHosts(await query("/truncated")).keys()];
    expect(hosts.length).toBeGreaterThan(0);
    expect(hosts.length).toBeLessThan(3);
  });

  test("serves valid but hostile names as well-formed XML, and counts an overlong name as malformed", async () => {
    const document = await query("/hostile");
    expect([...parseGangliaHosts(document).keys()].sort()).toEqual(
      ["../../x", "<b>", "a/b?c%25d e", "node[1-999]", "temp\u00e9rature"].sort(),
    );
    expect((await fetchHealth()).get("hostile")?.malformed).toBeGreaterThan(0);
    const file = writeConfig(folder, document, "hostile.xml");
    expect((await runProcess("xmllint", ["--valid", "--noout", file])).stderr).toBe("");
  });

  test("the healthy source keeps delivering frames", async () => {
    const before = (await fetchHealth()).get("good") as Health;
    expect(before.state).toBe("ok");
    await eventually("more frames", async () => {
      expect((await fetchHealth()).get("good")?.frames).toBeGreaterThan(before.frames + 2);
    });
    expect(parseGangliaHosts(await query("/good")).size).toBe(3);
  });

  test("restores the healthy cluster immediately after kill -9", async () => {
    await collector.stop("SIGKILL");
    await running[0]?.stop("SIGKILL");
    collector = start();
    running.push(collector);
    await eventually("the stored hosts", async () => expect(parseGangliaHosts(await query("/good")).size).toBe(3));
  });
});
