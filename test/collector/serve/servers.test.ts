import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readToken } from "../../../collector/people/token.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { makeEvent, NO_ALERTS } from "../../support/alerts.js";
import { MadeCurrentState } from "../../support/fake-current-state.js";
import { makeServers } from "../../support/fake-servers.js";
import { ask, connected } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const stateDir = mkdtempSync(join(tmpdir(), "grate-servers-"));
afterAll(() => rmSync(stateDir, { recursive: true }));

function made(serve: Record<string, unknown> = {}, state = stateDir, events: AlertEvent[] = []) {
  const clock = new VirtualClock();
  const current = new MadeCurrentState();
  const servers = makeServers({
    serve,
    stateDir: state,
    current,
    clock,
    alerts: { ...NO_ALERTS, events: () => events },
    self: { families: () => [{ name: "more_total", type: "counter", help: "More.", samples: [{ value: 3 }] }] },
  });
  return { servers, clock };
}

test("a grid without a name gets gmetad's default, and an empty collector has an empty grid", async () => {
  const { servers } = made();
  await servers.start();
  const document = await ask(servers.ports.dump, "\n");
  expect(document).toMatch(/<GRID NAME="unspecified" AUTHORITY="http:\/\/[^"]+\/ganglia\/" LOCALTIME="\d+">\n<\/GRID>/);
  expect(await ask(servers.ports.query, "/?filter=summary\n")).toContain('<HOSTS UP="0" DOWN="0" SOURCE="gmetad"/>');
  await servers.stop();
});

test("the first start creates both tokens; stopping closes all ports and leaves no timer", async () => {
  const { servers, clock } = made();
  await servers.start();
  expect(readdirSync(stateDir)).toEqual(["control.token", "viewer.token"]);
  const { dump, query, control } = servers.ports;
  await ask(dump, "\n");
  await servers.stop();
  await servers.stop();
  for (const port of [dump, query, control]) await expect(connected(port)).rejects.toThrow("ECONNREFUSED");
  expect(clock.pendingTimers).toBe(0);
});

test("/metrics also has what other parts report, and the counts of the ports", async () => {
  const { servers } = made();
  await servers.start();
  await ask(servers.ports.query, "/\n");
  const authorization = `Bearer ${await readToken(join(stateDir, "control.token"))}`;
  const response = await fetch(`http://127.0.0.1:${servers.ports.control}/metrics`, { headers: { authorization } });
  const text = await response.text();
  expect(text).toContain("grate_more_total 3\n");
  expect(text).toContain('grate_serve_connections_total{port="query",outcome="answered"} 1\n');
  await servers.stop();
});

test("arguments and output of commands can only be read with the control token", async () => {
  const details = { exitCode: "0", argv: '["login","hunter2"]', stdout: "hunter2", stderr: "hunter2" };
  const { servers } = made({}, stateDir, [makeEvent({ kind: "command-finished", details })]);
  await servers.start();
  const answer = await ask(servers.ports.query, "grate:2/alerts?events=9\n");
  expect(answer).toContain('"exitCode":"0"');
  expect(answer).not.toContain("hunter2");
  const url = `http://127.0.0.1:${servers.ports.control}/events?limit=9`;
  expect((await fetch(url)).status).toBe(401);
  const authorization = `Bearer ${await readToken(join(stateDir, "control.token"))}`;
  const whole = await (await fetch(url, { headers: { authorization } })).json();
  expect(whole).toMatchObject({ events: [{ details }] });
  await servers.stop();
});

test.each(["dump", "query", "control"])("if the port of %s is in use, none stays open", async (name) => {
  const holder = createServer().listen(0, "127.0.0.1");
  await once(holder, "listening");
  const { port } = holder.address() as AddressInfo;
  const { servers, clock } = made({ [name]: `127.0.0.1:${port}` });
  await expect(servers.start()).rejects.toThrow(`cannot listen on 127.0.0.1:${port} (serve.${name})`);
  const others = Object.values(servers.ports).filter((other) => other !== 0);
  for (const other of others) await expect(connected(other)).rejects.toThrow("ECONNREFUSED");
  expect(clock.pendingTimers).toBe(0);
  holder.close();
});

test("if the token cannot be stored, no port is opened", async () => {
  const { servers } = made({}, join(stateDir, "nosuch"));
  await expect(servers.start()).rejects.toThrow("cannot make");
  expect(servers.ports).toEqual({ dump: 0, query: 0, control: 0 });
  await servers.stop();
});
