/**
 * kill -9 of the real collector, again and again on the same state, while alerts come and go, people silence and acknowledge,
 * and a webhook is notified. Nothing that was confirmed may be lost, and nothing may happen twice.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer, type Server as HttpServer } from "node:http";
import { type AddressInfo, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { systemClock } from "../../../core/base/clock.js";
import { runSchema, runsSchema } from "../../../core/control-port/run-response.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { alertsAnswer } from "../../../core/wire/query-port/json-responses.js";
import { ControlClient } from "../../../viewer/client/control-client.js";
import { type RunningGrate, startGrate } from "../../cli/entry-point.js";
import { cluster, document, host, metric } from "../../support/ganglia-documents.js";
import { ask } from "../../support/loopback.js";
import { eventually } from "../../support/rig/eventually.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { People } from "./people.js";

const HOSTS = ["n1", "n2", "n3"];
const LIFE_MS_MAX = 1_500;
const START_MS_MAX = 1_000;
const EVENTS_READ = 1_000;

export interface KillReport {
  readonly kills: number;
  /** Number of confirmed changes by people. */
  readonly answers: number;
  readonly notifications: number;
  /** Number of duplicates among them. */
  readonly repeated: number;
  readonly commands: number;
  /** Number of hosts on which people ran commands. */
  readonly visits: number;
}

export async function killRounds(rounds: number, seed: number, tell = (_line: string) => {}): Promise<KillReport> {
  const random = new SeededRandom(seed);
  const directory = mkdtempSync(join(tmpdir(), "grate-kill-"));
  const ran = join(directory, "ran");
  const visited = join(directory, "visited");
  for (const file of [ran, visited]) writeFileSync(file, "");
  const notified: Received[] = [];
  let polls = 0;
  const gmond = createServer((socket) => socket.on("error", () => {}).end(documentOf(random, ++polls)));
  const receiver = createHttpServer(async (request, response) => {
    let body = "";
    for await (const chunk of request) body += chunk;
    // The answer may arrive too late.
    await sleep(random.below(200));
    notified.push(JSON.parse(body));
    response.end();
  });
  const config = join(directory, "grate.yaml");
  writeFileSync(config, configOf(await portOf(gmond), await portOf(receiver), ran, visited));
  const people = new People(random);
  const events = new Map<number, AlertEvent>();
  let running: RunningGrate | undefined;
  try {
    for (let round = 0; round <= rounds; round++) {
      const started = startGrate(["collector", "-c", config, "--state", join(directory, "state")]);
      running = started;
      if (round < rounds && random.chance(0.1)) {
        await sleep(random.below(START_MS_MAX));
        await started.end("SIGKILL");
        continue;
      }
      await started.until(({ stderr }) => stderr().includes('"msg":"serving"'));
      const ports = JSON.parse(
        started
          .stderr()
          .split("\n")
          .find((line) => line.includes('"msg":"serving"')) ?? "{}",
      );
      const look = async () => {
        const answer = alertsAnswer.read(await ask(ports.query, `grate:2/alerts?events=${EVENTS_READ}\n`));
        return { ...answer, incidents: answer.incidents.filter(({ trigger }) => trigger.startsWith("always")) };
      };
      const found = await look();
      const faults = [...people.compare(found), ...repeatedEvents(events, found.events)];
      if (faults.length > 0) throw new Error(`seed ${seed}, round ${round}: ${faults.join("; ")}`);
      if (round === rounds) {
        await eventually("all notifications", async () => {
          const { incidents } = await look();
          if (incidents.length !== 3 || incidents.some((incident) => incident.notified.length === 0)) {
            throw new Error("somebody was not notified of what never clears");
          }
          const open = openOf(notified);
          // The incident about the latest text still fires.
          if (open.length > 1) throw new Error(`nobody was notified that these are over: ${open.join(", ")}`);
        });
        // Commands that have run by now belong to earlier alerts, whose events exist.
        const commands = readFileSync(ran, "utf8");
        repeatedEvents(events, (await look()).events);
        const visits = await visitsOf(ports.control, readToken(directory), visited, people);
        await started.end();
        return { ...reportOf(rounds, people, notified, [...events.values()], commands), visits };
      }
      const working = people.work(ports.control, readToken(directory), look);
      await sleep(random.below(LIFE_MS_MAX));
      await started.end("SIGKILL");
      await working;
      tell(`round ${round}: ${people.answers} changes by people, ${notified.length} notifications`);
    }
    throw new Error("BUG: the last round did not end");
  } finally {
    await running?.end("SIGKILL");
    gmond.close();
    receiver.close();
    receiver.closeAllConnections();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The fields of docs/reference/notification-json.md that matter here. */
interface Received {
  readonly id: string;
  readonly incidents: readonly { readonly kind: string; readonly incident: string; readonly trigger: string }[];
}

/** Incidents about texts that were reported, but not their end. */
function openOf(notified: readonly Received[]): string[] {
  const reports = notified.flatMap(({ incidents }) => incidents.filter(({ trigger }) => trigger === "text"));
  const ended = new Set(reports.filter(({ kind }) => kind === "ended").map(({ incident }) => incident));
  const begun = new Set(reports.map(({ incident }) => incident));
  return [...begun].filter((incident) => !ended.has(incident));
}

/** Each poll returns a different text, which is a new incident. */
function documentOf(random: SeededRandom, poll: number): string {
  const nowS = Math.floor(systemClock.nowMs() / 1_000);
  const text = metric("text", `text ${poll}`, { TYPE: "string" });
  const hosts = HOSTS.map((name) =>
    host(name, metric("heat", random.chance(0.5) ? 90 : 10) + text, { REPORTED: nowS, TN: 0 }),
  );
  return document(cluster("made", hosts.join(""), { LOCALTIME: nowS }));
}

function configOf(gmond: number, receiver: number, ran: string, visited: string): string {
  return `
sources: [{ name: made, type: ganglia-xml, address: "127.0.0.1:${gmond}", every: 1s }]
serve: { dump: "127.0.0.1:0", query: "127.0.0.1:0", control: "127.0.0.1:0" }
receivers: { hook: { type: webhook, url: "http://127.0.0.1:${receiver}/" } }
notifications: { group-wait: 0s, cleared-for: 0s, calm-for: 0s, per-hour: 10000 }
resources: { note: 1000 }
commands:
  note: { run: [/bin/sh, -c, 'echo "$GRATE_INCIDENT $GRATE_HOST" >> ${ran}'] }
  visit: { by-hand: operators, run: [/bin/sh, -c, 'echo "$GRATE_REASON $GRATE_HOST" >> ${visited}'] }
triggers:
  - { name: always-1, when: heat > 0, notify: [hook] }
  - { name: always-2, when: heat > 1, notify: [hook] }
  - { name: always-3, when: heat > 2, notify: [hook] }
  - { name: hot, when: heat > 50, notify: [hook], run: [note] }
  - { name: text, when: text, group-by: [value], notify: [hook] }
`;
}

const portOf = (server: Server | HttpServer) =>
  new Promise<number>((resolve) => {
    server.listen(0, "127.0.0.1", () => resolve((server.address() as AddressInfo).port));
  });

const readToken = (directory: string) => readFileSync(join(directory, "state/control.token"), "utf8").trim();

/** @returns events that have changed */
function repeatedEvents(known: Map<number, AlertEvent>, found: readonly AlertEvent[]): string[] {
  const faults: string[] = [];
  for (const event of found) {
    const before = known.get(event.sequence);
    if (before !== undefined && before.message !== event.message) {
      faults.push(`event ${event.sequence} was "${before.message}" and is "${event.message}"`);
    }
    known.set(event.sequence, event);
  }
  return faults;
}

/** @returns number of hosts on which people ran commands @throws if one ran twice, or people see another result */
async function visitsOf(port: number, token: string, file: string, people: People): Promise<number> {
  const client = new ControlClient({ host: "127.0.0.1", port }, async () => token, systemClock);
  // On a busy machine, people may not have run any command.
  people.runs.set("last-visit", true);
  await client.change("/run", "eva", { command: "visit", hosts: ["n*"], why: "last-visit" }, runSchema);
  return eventually("all commands by hand have ended", async () => {
    const { runs = [] } = (await client.read("/runs", {}, runsSchema)) ?? {};
    const lines = readFileSync(file, "utf8").trim().split("\n");
    if (new Set(lines).size < lines.length) throw new Error(`a command by hand ran twice: ${lines.join(", ")}`);
    for (const { why, hosts } of runs) {
      if (!people.runs.has(why)) throw new Error(`nobody asked for ${why}`);
      for (const { host, state } of hosts) {
        if (state === "waiting" || state === "running") throw new Error(`${why} is ${state} on ${host}`);
        if (state === "done" && !lines.includes(`${why} ${host}`)) throw new Error(`${why} did not run on ${host}`);
      }
    }
    return lines.length;
  });
}

/** @throws if something happened too often */
function reportOf(
  kills: number,
  people: People,
  notified: readonly Received[],
  events: readonly AlertEvent[],
  ran: string,
): Omit<KillReport, "visits"> {
  const repeated = notified.length - new Set(notified.map(({ id }) => id)).size;
  // Each kill may interrupt one notification.
  if (repeated > kills) throw new Error(`${repeated} notifications came again after ${kills} kills`);
  const kinds = new Map<string, string>();
  for (const { id, incidents } of notified) {
    for (const { kind, incident, trigger } of incidents) {
      if (trigger !== "text") continue;
      const before = kinds.get(`${kind} ${incident}`) ?? id;
      if (before !== id) throw new Error(`${trigger}: "${kind}" of ${incident} was notified as ${before} and as ${id}`);
      kinds.set(`${kind} ${incident}`, id);
    }
  }
  const commands = ran.trim().split("\n");
  for (const command of new Set(commands)) {
    const times = commands.filter((one) => one === command).length;
    const fired = events.filter(
      ({ kind, trigger, incident, labels }) =>
        kind === "fired" && trigger === "hot" && `${incident} ${labels["host"]}` === command,
    );
    if (times > fired.length)
      throw new Error(`a command ran ${times} times for ${command}, which fired ${fired.length} times`);
  }
  return { kills, answers: people.answers, notifications: notified.length, repeated, commands: commands.length };
}
