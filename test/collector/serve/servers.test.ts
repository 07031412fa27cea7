import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readToken } from "../../../collector/people/token.js";
import { silentLogger } from "../../../core/base/log.js";
import { OptionalParts } from "../../../core/base/optional-parts.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { makeEvent, NO_ALERTS } from "../../support/alerts.js";
import { fetchControl } from "../../support/control-socket.js";
import { FakeCurrentState } from "../../support/fake-current-state.js";
import { makeServers } from "../../support/fake-servers.js";
import { openConnection, sendRequest } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const stateDir = mkdtempSync(join(tmpdir(), "grate-servers-"));
afterAll(() => rmSync(stateDir, { recursive: true }));

function createFixture(serve: Record<string, unknown> = {}, state = stateDir, events: AlertEvent[] = []) {
  const clock = new VirtualClock();
  const current = new FakeCurrentState();
  const optional = new OptionalParts(clock, silentLogger);
  const servers = makeServers({
    optional,
    serve,
    stateDir: state,
    current,
    clock,
    alerts: { ...NO_ALERTS, events: () => events },
    self: { families: () => [{ name: "more_total", type: "counter", help: "More.", samples: [{ value: 3 }] }] },
  });
  return { servers, clock, optional };
}

test("an unnamed collector without data serves an empty grid under gmetad's default name", async () => {
  const { servers } = createFixture();
  await servers.start();
  const document = await sendRequest(servers.ports.dump, "\n");
  expect(document).toMatch(/<GRID NAME="unspecified" AUTHORITY="http:\/\/[^"]+\/ganglia\/" LOCALTIME="\d+">\n<\/GRID>/);
  expect(await sendRequest(servers.ports.query, "/?filter=summary\n")).toContain(
    '<HOSTS UP="0" DOWN="0" SOURCE="gmetad"/>',
  );
  await servers.stop();
});

test("creates both tokens on first start, and closes all ports and timers on shutdown", async () => {
  const { servers, clock } = createFixture();
  await servers.start();
  expect(readdirSync(stateDir)).toEqual(["control.token", "sockets", "viewer.token"]);
  const { dump, query, control } = servers.ports;
  await sendRequest(dump, "\n");
  await servers.stop();
  await servers.stop();
  for (const port of [dump, query, control]) await expect(openConnection(port)).rejects.toThrow("ECONNREFUSED");
  expect(clock.pendingTimers).toBe(0);
});

test("/metrics includes the port counters and other components' metrics", async () => {
  const { servers } = createFixture();
  await servers.start();
  await sendRequest(servers.ports.query, "/\n");
  const authorization = `Bearer ${await readToken(join(stateDir, "control.token"))}`;
  const response = await fetch(`http://127.0.0.1:${servers.ports.control}/metrics`, { headers: { authorization } });
  const text = await response.text();
  expect(text).toContain("grate_more_total 3\n");
  expect(text).toContain('grate_serve_connections_total{port="query",outcome="answered"} 1\n');
  await servers.stop();
});

test("command arguments and output can be read only with the control token", async () => {
  const details = { exitCode: "0", argv: '["login","hunter2"]', stdout: "hunter2", stderr: "hunter2" };
  const { servers } = createFixture({}, stateDir, [makeEvent({ kind: "command-finished", details })]);
  await servers.start();
  const response = await sendRequest(servers.ports.query, "grate:2/alerts?events=9\n");
  expect(response).toContain('"exitCode":"0"');
  expect(response).not.toContain("hunter2");
  const url = `http://127.0.0.1:${servers.ports.control}/alerts?events=9`;
  expect((await fetchControl(url)).status).toBe(401);
  const authorization = `Bearer ${await readToken(join(stateDir, "control.token"))}`;
  const fullDetails = await (await fetchControl(url, { headers: { authorization } })).json();
  expect(fullDetails).toMatchObject({ events: [{ details }] });
  await servers.stop();
});

const PORTS = ["dump", "query", "control"] as const;

test.each(PORTS)("serves the other ports while the %s port is in use, and opens it once it is free", async (name) => {
  const portHolder = createServer().listen(0, "127.0.0.1");
  await once(portHolder, "listening");
  const { port } = portHolder.address() as AddressInfo;
  const { servers, clock, optional } = createFixture({ [name]: `127.0.0.1:${port}` });
  await servers.start();
  expect(optional.messages()).toEqual([expect.stringContaining(`cannot listen on 127.0.0.1:${port} (serve.${name})`)]);
  expect(PORTS.filter((other) => servers.ports[other] === 0)).toEqual([name]);

  await once(portHolder.close(), "close");
  await clock.advance(1_000);
  await expect.poll(() => optional.messages()).toEqual([]);
  (await openConnection(port)).destroy();
  await servers.stop();
});

test("opens the control port only once its token can be stored", async () => {
  const { servers, clock, optional } = createFixture({}, join(stateDir, "late"));
  await servers.start();
  expect(optional.messages()).toEqual([expect.stringContaining("serve.control, retrying: cannot create")]);
  expect(PORTS.filter((name) => servers.ports[name] === 0)).toEqual(["control"]);

  mkdirSync(join(stateDir, "late"));
  await clock.advance(1_000);
  await expect.poll(() => servers.ports.control).toBeGreaterThan(0);
  await servers.stop();
});
