/** Runs the built `grate collector` and `grate start` as processes that read from a fake gmond. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { type AddressInfo, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { alertsResponse, statusResponse } from "../../core/wire/query-port/json-responses.js";
import { sendRequest } from "../support/loopback.js";
import { eventually } from "../support/rig/eventually.js";
import { type RunningGrate, runGrateProcess, startGrate } from "./entry-point.js";
import { grate } from "./in-process.js";

/** A document with three hosts. */
const DOCUMENT = readFileSync("test/fixtures/ganglia-3.7.2/gmond-8649.xml");
const HOSTS = ["10.77.0.11", "10.77.0.12", "10.77.0.13"];

let directory: string;
let gmond: Server;
let gmondPort: number;
let document: string | Buffer;
const running: RunningGrate[] = [];
const occupied: Server[] = [];

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "grate-services-"));
  document = DOCUMENT;
  gmond = createServer((socket) => socket.on("error", () => {}).end(document));
  gmondPort = await listenAnywhere(gmond);
});

afterEach(async () => {
  for (const process of running.splice(0)) await process.kill("SIGKILL");
  for (const server of [gmond, ...occupied.splice(0)]) await new Promise((resolve) => server.close(resolve));
  rmSync(directory, { recursive: true });
});

function listenAnywhere(server: Server): Promise<number> {
  return new Promise((resolve) => {
    server.listen(0, "127.0.0.1", () => resolve((server.address() as AddressInfo).port));
  });
}

/**
 * Occupies a port until the test ends. The gmond's port cannot be reused for this, because configuration validation
 * rejects listening on a source's address.
 */
async function occupyPort(): Promise<number> {
  const server = createServer();
  occupied.push(server);
  return await listenAnywhere(server);
}

/** Finds ports that are currently free. */
async function findFreePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(servers.map(listenAnywhere));
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

const anywhere = { dump: 0, query: 0, control: 0, viewer: 0 };

function writeConfig(ports: typeof anywhere, more = ""): string {
  const file = join(directory, "grate.yaml");
  writeFileSync(
    file,
    `sources:
  - { name: made, type: ganglia-xml, address: "127.0.0.1:${gmondPort}", every: 1s }
serve: { dump: "127.0.0.1:${ports.dump}", query: "127.0.0.1:${ports.query}", control: "127.0.0.1:${ports.control}" }
viewer: { listen: "127.0.0.1:${ports.viewer}" }
${more}`,
  );
  return file;
}

const getStateDir = () => join(directory, "state");

function start(...args: readonly string[]): RunningGrate {
  const process = startGrate(args);
  running.push(process);
  return process;
}

/** Parses the JSON lines that have been logged so far. */
function parseLogLines(process: RunningGrate): Record<string, unknown>[] {
  return process
    .stderr()
    .split("\n")
    .filter((line) => line.startsWith("{") && line.endsWith("}"))
    .map((line) => JSON.parse(line));
}

const listChildren = (pid: number) =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, "latin1").trim().split(" ").filter(Boolean).map(Number);

const hasLogged = (text: string) => (process: RunningGrate) => process.stderr().includes(text);

async function startCollector(file: string): Promise<{ collector: RunningGrate; query: string; control: string }> {
  const collector = start("collector", "-c", file, "--state", getStateDir());
  await collector.until(hasLogged('"msg":"polling"'));
  const ports = parseLogLines(collector).find((line) => line["msg"] === "serving") ?? {};
  return { collector, query: `127.0.0.1:${ports["query"]}`, control: `127.0.0.1:${ports["control"]}` };
}

/** Fetches the status directly, because spawning a process for each request would be a hundred times slower. */
const fetchStatus = async (query: string) => statusResponse.read(await requestVerb(query, "status"));
const fetchAlerts = async (query: string) => alertsResponse.read(await requestVerb(query, "alerts")).alerts;
const requestVerb = (query: string, verb: string) => sendRequest(Number(query.split(":")[1]), `grate:2/${verb}\n`);

describe("collector", () => {
  test("starts despite an unreadable journal and reports the problem", async () => {
    mkdirSync(join(getStateDir(), "triggers"), { recursive: true, mode: 0o700 });
    writeFileSync(join(getStateDir(), "triggers/triggers-00000001.log"), "GRATELOG of a later version");
    const { query } = await startCollector(writeConfig(anywhere));
    expect(await grate(["status", "--wait", "--state", getStateDir(), "--timeout", "2m"])).toEqual({
      code: 0,
      stdout: "",
      stderr: "",
    });
    expect((await grate(["status", "--state", getStateDir()])).stdout).toMatch(
      /triggers\.unreadable-\w+:\s+unreadable/,
    );
    await eventually("the alert about the journal", async () => {
      expect(await fetchAlerts(query)).toContainEqual(expect.objectContaining({ trigger: "collector-history" }));
    });
  });

  test.each(["collector", "viewer"])("grate status --wait fails if the %s is not running", async (service) => {
    const options = ["-c", writeConfig({ ...anywhere, viewer: 1 }), "--state", getStateDir(), "--timeout", "100ms"];
    const stderr = expect.stringContaining(`grate: the ${service} is not ready after 0.1 s: `);
    expect(await grate(["status", "--wait", service, ...options])).toMatchObject({ code: 1, stderr });
  });

  test("users can acknowledge incidents, silence alerts and forget hosts", async () => {
    const file = writeConfig(
      anywhere,
      `receivers: { ops: { type: email, smtp: "smtp://127.0.0.1:1", from: a@b.c, to: [a@b.c] } }
triggers: [{ name: there, when: cpu_num > 0, severity: critical, notify: [ops] }]
`,
    );
    const { query, control } = await startCollector(file);
    await eventually("an alert", async () => expect(await fetchAlerts(query)).toHaveLength(3));
    const run = async (...args: readonly string[]) => {
      const peer = ["--query", query, "--control", control, "--state", getStateDir()];
      const { code, stdout, stderr } = await grate([...args, ...peer], { SUDO_USER: "eva" });
      return [code, `${stdout}${stderr}`];
    };

    expect(await run("ack")).toEqual([
      0,
      expect.stringMatching(/critical +\S+ +there +3 hosts: \S+ +ops will be notified/),
    ]);
    expect(await run("ack", "there", "--note", "seen")).toEqual([
      0,
      expect.stringMatching(
        /^acknowledged: there on 3 hosts: 10\.77\.0\.\[11-13\]; no reminders will be sent until 20\S+Z, in 1d\n$/,
      ),
    ]);
    expect(await run("ack", "there", "--for", "3d")).toEqual([
      0,
      expect.stringMatching(/ will be sent until 20\S+Z, in 3d\n$/),
    ]);
    expect(await run("ack", "nothing")).toEqual([
      1,
      'grate: ack: no incident nothing is firing; "grate ack" lists them\n',
    ]);
    const other = ["--query", query, "--control", control, "--state", getStateDir()];
    expect((await grate(["ack", "there", ...other], { SUDO_USER: "ben" })).stderr).toMatch(
      /^grate: ack: acknowledged by eva at \d\d:\d\d: seen; take over with --replace, or .+\n$/,
    );
    expect(await run("ack", "--no-header")).toEqual([
      0,
      expect.stringMatching(/acknowledged by eva for another .+: seen/),
    ]);

    expect(await run("silence")).toEqual([0, "nothing is silenced\n"]);
    expect(await run("silence", "10.77.0.11", "--for", "2h")).toEqual([
      2,
      "grate: silence: --why <reason> is required\n",
    ]);
    const silenceArgs = ["silence", "10.77.0.[11-12]", "--for", "2h", "--why", "BIOS update"];
    expect(await run(...silenceArgs, "--dry-run")).toEqual([0, expect.stringContaining("2 hosts in cluster")]);
    expect(await run("silence")).toEqual([0, "nothing is silenced\n"]);
    const [code, made] = await run(...silenceArgs);
    expect([code, made]).toEqual([0, expect.stringMatching(/^silenced: 10\.77\.0\.\[11-12\], until .*, in 2h\n/)]);
    expect(await run("silence")).toEqual([
      0,
      expect.stringMatching(/^s\d\S+ +in .* 2 +10\.77\.0\.\[11-12\] +BIOS update \(eva\)/m),
    ]);
    const id = /--end (\S+)/.exec(String(made))?.[1] ?? "";
    expect(await run("silence", "--end", id)).toEqual([0, "cancelled: 10.77.0.[11-12]\n"]);
    expect(await run("silence", "gpu1", "--for", "2h", "--why", "x")).toEqual([
      1,
      "grate: silence: nothing was silenced: gpu1 matches no host; check with --dry-run, then confirm with --yes\n",
    ]);
    const planned = ["maintenance", "10.77.0.11", "--for", "2h", "--why", "x", "--from"];
    expect(await run(...planned, "2020-01-01T08:00Z")).toEqual([
      1,
      "grate: maintenance: the end time is in the past\n",
    ]);
    const tomorrow = new Date(systemClock.nowMs() + 86_400_000).toISOString().replace(/\.\d+/, "");
    expect(await run(...planned, tomorrow)).toEqual([
      0,
      expect.stringContaining(`: 10.77.0.11, from ${tomorrow}, in `),
    ]);
    expect(await run("maintenance", "--label", "rack")).toEqual([
      2,
      expect.stringContaining("--for <duration> is required"),
    ]);

    const text = "dead since Tuesday, vendor case 4711";
    expect(await run("note")).toEqual([0, "no notes\n"]);
    const [, noted] = await run("note", "10.77.0.11", text);
    expect(noted).toMatch(/^note added to 10\.77\.0\.11\nto close it: grate note --end n\S+\n$/);
    expect(await run("note", "--at", "-2h", "power cut")).toEqual([
      0,
      expect.stringMatching(/^note added to everything\n/),
    ]);
    expect(await run("note", "--cluster", "khab")).toEqual([2, "grate: note: the note text is required\n"]);
    expect(await run("note", "10.77.0.11", "--no-header")).toEqual([
      0,
      expect.stringMatching(/^n\S+ +\S+ +10\.77\.0\.11 +dead since Tuesday, vendor case 4711 \(eva\)\n$/),
    ]);
    expect(await run("explain", "10.77.0.11")).toEqual([
      0,
      expect.stringMatching(/^Note: dead since Tuesday.*\(eva, /m),
    ]);
    expect(await run("note", "--end", /--end (\S+)/.exec(String(noted))?.[1] ?? "")).toEqual([0, `ended: ${text}\n`]);

    expect(await run("forget", "gpu1", "--dry-run")).toEqual([1, "grate: forget: no host matches gpu1\n"]);
    const audit = readFileSync(join(getStateDir(), "audit.log"), "utf8").trim().split("\n");
    const actions = audit.map((line) => JSON.parse(line)).map(({ by, action }) => `${by} ${action}`);
    const expected = ["/acknowledge", "/silence", "/silence/end", "/note", "/note/end", "/forget"];
    expect(new Set(actions)).toEqual(new Set(["ben /acknowledge", ...expected.map((action) => `eva ${action}`)]));
  });

  test("users can run a command on hosts, see each result, and undo it", async () => {
    const path = join(directory, "on-{{host}}");
    const file = writeConfig(
      anywhere,
      `commands:
  touch: { by-hand: operators, run: [/usr/bin/touch, "${path}"], undo: [/bin/rm, "${path}"], only-if: [/bin/true], hosts: "10.77.0.[11-13]" }
  fail: { by-hand: operators, run: [/bin/sh, -c, "echo broken; test $GRATE_HOST != 10.77.0.12"] }
  hidden: { run: [/bin/true] }
`,
    );
    const { query, control } = await startCollector(file);
    await eventually("hosts", async () => expect((await fetchStatus(query)).clusters[0]?.hostsUp).toBe(3));
    const run = async (...args: readonly string[]) => {
      const peer = ["--query", query, "--control", control, "--state", getStateDir()];
      const { code, stdout, stderr } = await grate(["run", ...args, ...peer], { SUDO_USER: "eva" });
      return [code, `${stdout}${stderr}`];
    };
    const listMarkerFiles = () => readdirSync(directory).filter((name) => name.startsWith("on-"));

    expect(await run()).toEqual([0, expect.stringMatching(/^COMMAND .*\ntouch +yes .*\nfail +no +.*$/s)]);
    expect(await run("touch", "10.77.0.11")).toEqual([2, "grate: run: --why <reason> is required\n"]);
    expect(await run("touch")).toEqual([2, expect.stringContaining("specify hosts")]);
    expect(await run("hidden", "10.77.0.11", "--why", "x")).toEqual([
      1,
      "grate: run: there is no command hidden to run manually, expected one of touch, fail\n",
    ]);
    expect(await run("touch", "10.77.0.[11-12]", "--dry-run")).toEqual([
      0,
      "2 hosts: 10.77.0.[11-12]\nnothing was run, so this does not show that the command works\n",
    ]);
    expect(listMarkerFiles()).toEqual([]);

    const [code, done] = await run("touch", "10.77.0.[11-12]", "--why", "disk");
    expect([code, done]).toEqual([
      0,
      expect.stringMatching(/^10\.77\.0\.\[11-12\]: done\nto undo it: grate run --undo r\S+\n$/),
    ]);
    expect(listMarkerFiles()).toEqual(["on-10.77.0.11", "on-10.77.0.12"]);
    expect(await run("--no-header")).toEqual([0, expect.stringMatching(/^r\S+ +\S+ +eva +touch +\S+ +2 done +disk$/m)]);
    const id = /--undo (\S+)/.exec(String(done))?.[1] ?? "";
    expect(await run("--undo", id)).toEqual([0, "10.77.0.[11-12]: undone\n"]);
    expect(listMarkerFiles()).toEqual([]);
    expect(await run("--undo", "r1")).toEqual([1, "grate: run: there is no run r1; it may have ended long ago\n"]);
    expect(await run("fail", "10.77.0.*", "--why", "x")).toEqual([
      1,
      "10.77.0.[11,13]: done: broken\n10.77.0.12: failed: it exited with code 1: broken\n",
    ]);
  });

  test("responds to CLI commands and exits with code 0 on SIGTERM", async () => {
    const file = writeConfig(anywhere, "triggers: [{ name: there, when: cpu_num > 0 }]\n");
    const { collector, query, control } = await startCollector(file);

    const hosts = JSON.parse((await grate(["hosts", "--query", query, "--json"])).stdout).hosts;
    expect(hosts).toEqual(HOSTS.map((host) => expect.objectContaining({ host, state: "up", cpus: 2 })));
    const table = (await grate(["hosts", "--query", query])).stdout.split("\n");
    expect(table[1]).toMatch(/^HOST +STATE +AGE +CPUS +LOAD1 +CPU% +MEM%/);

    const alerts = JSON.parse((await grate(["alerts", "--query", query, "--json", "--events", "5"])).stdout);
    expect(alerts.alerts).toEqual(
      HOSTS.map((host) => expect.objectContaining({ labels: expect.objectContaining({ host }), trigger: "there" })),
    );
    expect(alerts.events).toEqual([3, 2, 1].map((sequence) => expect.objectContaining({ kind: "fired", sequence })));
    expect((await grate(["alerts", "nobody", "--query", query])).stdout).toBe("no alerts\n");
    expect((await grate(["alerts", "--query", query, "--no-header"])).stdout).toMatch(
      /^warning +firing +\S+ +there +10\.77\.0\.\[11-13\] +cpu_num > 0 +nobody: no receivers are configured\n$/,
    );

    const trueNow = HOSTS.map((host) => expect.objectContaining({ host }));
    // The collector's own metrics appear a few seconds after the first frame.
    await eventually("the hosts that triggers cover", async () => {
      const { triggers } = JSON.parse((await grate(["triggers", "-c", file, "--query", query, "--json"])).stdout);
      expect(triggers[0]).toMatchObject({ name: "there", hosts: 3, known: 3, trueNow, faults: [] });
      expect(triggers).toContainEqual(
        expect.objectContaining({ name: "source-failing", hosts: null, known: 1, faults: [] }),
      );
    });

    const byToken = JSON.parse(
      (await grate(["status", "--query", "127.0.0.1:1", "--control", control, "--state", getStateDir(), "--json"]))
        .stdout,
    );
    expect(byToken).toMatchObject({ faults: [], sources: [{ name: "made", state: "ok" }] });
    const byQuery = JSON.parse((await grate(["status", "--query", query, "--control", control, "--json"])).stdout);
    expect(byQuery.sources).toMatchObject([{ name: "made", state: "ok" }]);
    expect(byQuery).not.toHaveProperty("faults");

    const { code, stdout } = await collector.kill();
    expect([code, stdout]).toEqual([0, ""]);
    expect(parseLogLines(collector).at(-1)).toMatchObject({ level: "info", component: "collector", msg: "stopped" });
  });

  test("commands with --state contact only the collector that owns that directory", async () => {
    const file = writeConfig(anywhere);
    const { collector, control } = await startCollector(file);
    const second = join(directory, "second.yaml");
    writeFileSync(second, readFileSync(file, "utf8").replace("name: made", "name: second"));
    const other = start("collector", "-c", second, "--state", join(directory, "other"));
    await other.until(hasLogged('"msg":"collector started"'));
    const fetchSources = async (dir: string) =>
      JSON.parse((await grate(["status", "--state", dir, "--json"])).stdout).sources;
    expect(await fetchSources(getStateDir())).toMatchObject([{ name: "made" }]);
    expect(await fetchSources(join(directory, "other"))).toMatchObject([{ name: "second" }]);
    expect(JSON.parse((await grate(["hosts", "--state", getStateDir(), "--json"])).stdout).hosts).toHaveLength(
      HOSTS.length,
    );

    await other.kill();
    expect(await grate(["status", "--state", join(directory, "other")])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`no collector is running with the state directory ${join(directory, "other")}`),
    });
    // A killed collector's addresses are still recorded, but another collector may have taken them over.
    const occupied = `${control} ${control}`;
    writeFileSync(join(directory, "other/listening.txt"), occupied);
    expect(await grate(["status", "--state", join(directory, "other")])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`no response from the collector for ${join(directory, "other")}`),
    });
    await collector.kill("SIGKILL");
    expect(await grate(["status", "--state", getStateDir()])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("is the collector running?"),
    });
  });

  test("rejects a second collector on the same state directory, and continues frame numbering after kill -9", async () => {
    const file = writeConfig(anywhere);
    const first = await startCollector(file);
    const { code, stdout, stderr } = runGrateProcess(["collector", "-c", file, "--state", getStateDir()]);
    expect([code, stdout]).toEqual([1, ""]);
    const holder = `process ${first.collector.pid} (grate collector -c ${file}), since `;
    expect(stderr).toMatch(/^grate: .*\n$/);
    expect(stderr).toContain(`the state directory ${getStateDir()} is in use by ${holder}`);

    // With its own directory, a second collector can run in parallel.
    const other = start("collector", "-c", file, "--state", join(directory, "other"));
    await other.until(hasLogged('"msg":"polling"'));
    expect((await other.kill()).code).toBe(0);

    const before = (await fetchStatus(first.query)).frame;
    await first.collector.kill("SIGKILL");
    const second = await startCollector(file);
    expect((await fetchStatus(second.query)).frame).toBeGreaterThan(before);
    expect(before).toBeGreaterThan(0);
  });

  test("repeatedly killing the query process does not affect alerts, and queries recover afterwards", async () => {
    const file = writeConfig(anywhere, "triggers: [{ name: there, when: cpu_num > 2, for: 3s }]\n");
    const { collector, query } = await startCollector(file);
    const runQuery = async () => String(await requestVerb(query, "query?expr=cpu_num"));
    const killAndQuery = async () => {
      const response = runQuery();
      for (const pid of listChildren(collector.pid)) process.kill(pid, "SIGKILL");
      return await response;
    };
    const restarting = "the query process is restarting; try again in a few seconds";
    await eventually("a query that fails", async () => expect(await killAndQuery()).toContain(restarting));
    // The condition only becomes true now, so the alert is pending and fires while the process keeps dying.
    expect(await fetchAlerts(query)).toEqual([]);
    document = DOCUMENT.toString("latin1").replace(/(NAME="cpu_num" VAL=)"2"/g, '$1"4"');
    await eventually("the alert", async () => {
      await killAndQuery();
      expect((await fetchAlerts(query)).map(({ state }) => state)).toEqual(["firing", "firing", "firing"]);
    });
    await eventually("an answer", async () => expect(await runQuery()).toContain(`VAL="${HOSTS[0]}"`));
    expect((await collector.kill()).code).toBe(0);
  });

  test("on SIGHUP, rejects an invalid file and applies a valid one, reporting each outcome in the status", async () => {
    const file = writeConfig(anywhere);
    const { collector, query, control } = await startCollector(file);
    const noReceivers = "nobody is notified of alerts: no receivers are configured";
    const fetchNotes = async () =>
      JSON.parse(
        (await grate(["status", "--query", query, "--control", control, "--state", getStateDir(), "--json"])).stdout,
      ).notes;

    expect((await fetchStatus(query)).noteCount).toBe(1);
    writeConfig(anywhere, "windos: 1h\n");
    // The second note says that the file has changed.
    expect((await fetchStatus(query)).noteCount).toBe(2);
    collector.signal("SIGHUP");
    await collector.until(hasLogged("still using the previous configuration"));
    const rejection = parseLogLines(collector).find((line) => line["at"] !== undefined);
    expect(rejection).toMatchObject({ level: "error", at: `${file}:5:1` });
    expect((await fetchStatus(query)).sources).toHaveLength(1);
    expect(await fetchNotes()).toEqual([
      noReceivers,
      expect.stringMatching(
        /^configuration: reload rejected at .* UTC, still using the previous configuration: .*:5:1: unknown key "windos"/,
      ),
    ]);

    writeConfig(anywhere, "window: 2h\ntriggers: [{ name: there, when: cpu_num > 0 }]\n");
    collector.signal("SIGHUP");
    await collector.until(hasLogged("window: restart required to apply the change"));
    const occupied = parseLogLines(collector).find((line) => line["msg"] === "configuration reloaded");
    expect(occupied).toMatchObject({ changes: ["triggers changed"] });
    expect(await fetchNotes()).toEqual([noReceivers, "configuration: restart to apply changes to window"]);
    await eventually("alerts of the new trigger", async () =>
      expect((await fetchAlerts(query)).map(({ labels }) => labels["host"])).toEqual(HOSTS),
    );
  });

  test("unmatched names are reported by check --live, and by status after a reload", async () => {
    const file = writeConfig(anywhere);
    const { collector, query, control } = await startCollector(file);
    await eventually("hosts", async () =>
      expect(String(await requestVerb(query, "series?match=up&from=-1m"))).toContain(HOSTS[2]),
    );
    writeConfig(
      { ...anywhere, query: Number(query.split(":")[1]) },
      'infra: "10.77.0.[13-14]"\nroutes: [{ match: { trigger: hots-down, cluster: prboe } }]\n',
    );
    const trigger = `${file}:6:30: warning: hots-down matches no trigger (did you mean host-down?)\n`;
    expect(await grate(["check", file])).toMatchObject({ code: 0, stderr: trigger });
    const host = `${file}:5:8: warning: 10.77.0.14 matches no host\n`;
    const cluster = `${file}:6:50: warning: prboe matches no cluster (did you mean probe?)\n`;
    expect(await grate(["check", "--live", file])).toMatchObject({ code: 0, stderr: `${host}${trigger}${cluster}` });

    collector.signal("SIGHUP");
    await collector.until(hasLogged("hots-down matches no trigger"));
    const { stdout } = await grate([
      "status",
      "--query",
      query,
      "--control",
      control,
      "--state",
      getStateDir(),
      "--json",
    ]);
    expect(JSON.parse(stdout).notes).toContain(trigger.replace("warning: ", "").trimEnd());

    await collector.kill("SIGTERM");
    const { code, stderr } = await grate(["check", "--live", file]);
    expect([code, stderr]).toEqual([1, expect.stringContaining(trigger)]);
  });

  test("on SIGHUP, removing a source removes its cluster and resolves its alerts, even after a restart", async () => {
    const other = createServer((socket) => {
      socket
        .on("error", () => {})
        .end(DOCUMENT.toString("latin1").replace('CLUSTER NAME="probe"', 'CLUSTER NAME="other"'));
    });
    const port = await listenAnywhere(other);
    try {
      const file = writeConfig(anywhere, "triggers: [{ name: there, when: cpu_num > 0 }]\n");
      const originalConfig = readFileSync(file, "utf8");
      const source = `  - { name: other, type: ganglia-xml, address: "127.0.0.1:${port}", every: 1s }\n`;
      writeFileSync(file, originalConfig.replace("serve:", `${source}serve:`));
      const { collector, query } = await startCollector(file);
      /** Lists the clusters in the status and the clusters that have alerts. */
      const listClusters = async (address: string) => [
        (await fetchStatus(address)).clusters.map(({ name }) => name),
        (await fetchAlerts(address)).map(({ labels }) => labels["cluster"]).sort(),
      ];
      await eventually("alerts of both clusters", async () =>
        expect((await listClusters(query))[1]).toEqual(["other", "other", "other", "probe", "probe", "probe"]),
      );
      writeFileSync(file, originalConfig);
      collector.signal("SIGHUP");
      await collector.until(hasLogged("cluster removed: no configured source lists it"));
      expect(await listClusters(query)).toEqual([["probe"], ["probe", "probe", "probe"]]);
      await collector.kill("SIGKILL");
      const next = await startCollector(file);
      expect(await listClusters(next.query)).toEqual([["probe"], ["probe", "probe", "probe"]]);
    } finally {
      await new Promise((resolve) => other.close(resolve));
    }
  });

  test("removing a source while the collector is stopped removes its cluster and resolves its alerts", async () => {
    const file = writeConfig(anywhere, "triggers: [{ name: there, when: cpu_num > 0 }]\n");
    const { collector, query } = await startCollector(file);
    await eventually("alerts", async () => expect(await fetchAlerts(query)).toHaveLength(3));
    // The clusters are stored at the next sync.
    await eventually("the clusters of each source are stored", () =>
      expect(readFileSync(join(getStateDir(), "state.json"), "utf8")).toContain('"probe"'),
    );
    await collector.kill("SIGKILL");
    writeFileSync(
      file,
      readFileSync(file, "utf8").replace(
        / {2}- \{ name: made.*/,
        "  - { name: self, type: sensor, cluster: own, every: 1s }",
      ),
    );
    const next = start("collector", "-c", file, "--state", getStateDir());
    await next.until(hasLogged("collector started"));
    expect(next.stderr()).toContain("cluster removed: no configured source lists it");
    const at = parseLogLines(next).find((line) => line["msg"] === "serving") ?? {};
    expect((await fetchAlerts(`127.0.0.1:${at["query"]}`)).map(({ labels }) => labels["cluster"])).not.toContain(
      "probe",
    );
  });

  test("forget removes silent hosts and lists those that are still reporting", async () => {
    // One host has died.
    const [before, dead = ""] = DOCUMENT.toString("latin1").split(/(?=<HOST NAME="10\.77\.0\.13")/);
    document = before + dead.replace(/ TN="\d+"/g, ' TN="500"');
    const { query, control } = await startCollector(writeConfig(anywhere));
    const forget = async (...args: readonly string[]) => {
      const { code, stdout, stderr } = await grate(["forget", ...args, "--control", control, "--state", getStateDir()]);
      return [code, stdout, stderr];
    };
    expect(await forget("10.77.0.[14-20]")).toEqual([1, "", "grate: forget: no host matches 10.77.0.[14-20]\n"]);
    expect((await forget("10.77.0.13", "--cluster", "other"))[0]).toBe(1);
    expect(await forget("10.77.0.[12-13]")).toEqual([
      1,
      "forgotten: 10.77.0.13\n",
      "grate: still reporting, not forgotten: 10.77.0.12\n",
    ]);
    expect((await fetchStatus(query)).clusters).toMatchObject([{ hostsUp: 2, hostsDown: 0 }]);
    expect(await grate(["forget", "x", "--control", control, "--state", directory])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("no control token"),
    });
  });

  test("exits with code 1 and a one-line error if another collector is using its ports", async () => {
    const [query = 0] = await findFreePorts(1);
    const file = writeConfig({ ...anywhere, query });
    await startCollector(file);
    const { code, stderr } = runGrateProcess([
      "collector",
      "-c",
      file,
      "--state",
      `${getStateDir()}-second`,
      "--log-level",
      "silent",
    ]);
    expect(code).toBe(1);
    expect(stderr).toMatch(/^grate: cannot listen on 127\.0\.0\.1:\d+ \(serve\.query\): the port is in use.*\n$/);
  });

  test("keeps running if another program is using a port", async () => {
    const { collector, query } = await startCollector(writeConfig({ ...anywhere, dump: await occupyPort() }));
    expect(collector.stderr()).toContain("running without serve.dump");
    expect((await fetchStatus(query)).sources).toMatchObject([{ name: "made" }]);
  });

  test("exits with code 1 and a one-line error if the state directory is unusable", () => {
    const file = writeConfig(anywhere);
    const { code, stderr } = runGrateProcess(["collector", "-c", file, "--state", file]);
    expect([code, stderr]).toEqual([1, `grate: cannot use the state directory ${file}: it is not a directory\n`]);
  });

  test("exits with code 78 if the file has no sources", () => {
    const file = join(directory, "empty.yaml");
    writeFileSync(file, "window: 1h\n");
    const { code, stderr } = runGrateProcess(["collector", "-c", file, "--state", getStateDir()]);
    expect(code).toBe(78);
    expect(stderr).toBe(`${file}:1:1: "sources" is empty or missing; at least one source is required\n`);
  });
});

describe("start", () => {
  async function startBoth() {
    const [dump = 0, query = 0, control = 0, viewer = 0] = await findFreePorts(4);
    const file = writeConfig({ dump, query, control, viewer });
    const supervisor = start("start", "-c", file, "--state", getStateDir(), "--log-level", "info");
    await supervisor.until((process) => process.stdout() !== "");
    return { both: supervisor, file, query, url: `http://127.0.0.1:${viewer}/` };
  }

  const isAlive = (pid: number) => {
    try {
      return !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, "latin1"));
    } catch {
      return false;
    }
  };
  const status = (url: string) =>
    new Promise((resolve) => {
      get(url, { agent: false }, (response) => resolve(response.resume().statusCode)).on("error", resolve);
    });

  test("prints only the URL once data arrives, restarts a crashed collector, and stops both processes on SIGTERM", async () => {
    const { both: supervisor, file, query, url } = await startBoth();
    expect(supervisor.stdout()).toBe(`${url}\n`);
    expect(await status(url)).toBe(200);
    expect(listChildren(supervisor.pid)).toHaveLength(2);
    const [collector = 0] = listChildren(supervisor.pid);

    const second = runGrateProcess(["start", "-c", file, "--state", getStateDir()]);
    expect([second.code, second.stdout]).toEqual([1, ""]);
    expect(second.stderr).toContain(`is in use by process ${collector} (grate collector -c ${file})`);

    process.kill(collector, "SIGKILL");
    await supervisor.until((process) => process.stderr().split("collector started").length > 2);
    const pids = listChildren(supervisor.pid);
    expect(pids).toHaveLength(2);
    expect(pids).not.toContain(collector);
    expect((await fetchStatus(`127.0.0.1:${query}`)).sources).toHaveLength(1);

    const { code, stdout } = await supervisor.kill();
    expect([code, stdout]).toEqual([0, `${url}\n`]);
    expect(pids.filter(isAlive)).toEqual([]);
  });

  test("both processes exit when their parent is killed", async () => {
    const { both: supervisor } = await startBoth();
    const pids = listChildren(supervisor.pid);
    // The stderr pipe closes when the last child exits, but init may take a moment to reap the children.
    await supervisor.kill("SIGKILL");
    await eventually("both are gone", () => expect(pids.filter(isAlive)).toEqual([]));
    expect(supervisor.stderr()).toContain("the parent process exited");
  });

  test("propagates the exit code and message of a collector that fails to start", async () => {
    const [query = 0] = await findFreePorts(1);
    const file = writeConfig({ ...anywhere, query });
    await startCollector(file);
    const { code, stdout, stderr } = runGrateProcess([
      "start",
      "-c",
      file,
      "--state",
      `${getStateDir()}-second`,
      "--log-level",
      "silent",
    ]);
    expect([code, stdout]).toEqual([1, ""]);
    expect(stderr).toMatch(/^grate: cannot listen on 127\.0\.0\.1:\d+ \(serve\.query\): the port is in use.*\n$/);
  });
});
