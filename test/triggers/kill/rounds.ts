/** A crash test of the real collector. Confirmed changes must not be lost, and no action may happen twice. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer, type Server as HttpServer } from "node:http";
import { type AddressInfo, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { systemClock } from "../../../core/base/clock.js";
import { runSchema, runsSchema } from "../../../core/control-port/run-response.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { alertsResponse } from "../../../core/wire/query-port/json-responses.js";
import { ControlClient } from "../../../viewer/client/control-client.js";
import { type RunningGrate, startGrate } from "../../cli/entry-point.js";
import { cluster, document, host, metric } from "../../support/ganglia-documents.js";
import { sendRequest } from "../../support/loopback.js";
import { eventually } from "../../support/rig/eventually.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { SimulatedUsers } from "./people.js";

const HOSTS = ["n1", "n2", "n3"];
const LIFETIME_MS_MAX = 1_500;
const START_MS_MAX = 1_000;
const EVENTS_READ = 1_000;

export interface KillReport {
  readonly kills: number;
  /** Number of confirmed user-initiated changes. */
  readonly confirmedChanges: number;
  readonly notifications: number;
  /** Number of duplicate notifications. */
  readonly repeated: number;
  readonly commands: number;
  /** Number of hosts on which users ran commands. */
  readonly visits: number;
}

/**
 * Repeatedly kills a collector with SIGKILL and restarts it on the same state, while alerts fire and resolve, users
 * create silences and acknowledge incidents, and a webhook receives notifications. Throws if anything is lost or
 * happens twice.
 */
export async function runKillRounds(rounds: number, seed: number, log = (_line: string) => {}): Promise<KillReport> {
  const random = new SeededRandom(seed);
  const directory = mkdtempSync(join(tmpdir(), "grate-kill-"));
  const commandLogPath = join(directory, "ran");
  const manualRunLogPath = join(directory, "visited");
  for (const file of [commandLogPath, manualRunLogPath]) writeFileSync(file, "");
  const notified: ReceivedNotification[] = [];
  let polls = 0;
  const gmond = createServer((socket) => socket.on("error", () => {}).end(buildDocument(random, ++polls)));
  const receiver = createHttpServer(async (request, response) => {
    let body = "";
    for await (const chunk of request) body += chunk;
    // Delay the response, so that the collector may be killed before it arrives.
    await sleep(random.below(200));
    notified.push(JSON.parse(body));
    response.end();
  });
  const config = join(directory, "grate.yaml");
  writeFileSync(config, buildConfig(await getPort(gmond), await getPort(receiver), commandLogPath, manualRunLogPath));
  const users = new SimulatedUsers(random);
  const events = new Map<number, AlertEvent>();
  let running: RunningGrate | undefined;
  try {
    for (let round = 0; round <= rounds; round++) {
      const started = startGrate(["collector", "-c", config, "--state", join(directory, "state")]);
      running = started;
      if (round < rounds && random.chance(0.1)) {
        await sleep(random.below(START_MS_MAX));
        await started.kill("SIGKILL");
        continue;
      }
      await started.until(({ stderr }) => stderr().includes('"msg":"serving"'));
      const ports = JSON.parse(
        started
          .stderr()
          .split("\n")
          .find((line) => line.includes('"msg":"serving"')) ?? "{}",
      );
      const fetchState = async () => {
        const alertsResult = alertsResponse.read(
          await sendRequest(ports.query, `grate:2/alerts?events=${EVENTS_READ}\n`),
        );
        return {
          ...alertsResult,
          incidents: alertsResult.incidents.filter(({ trigger }) => trigger.startsWith("always")),
        };
      };
      const found = await fetchState();
      const problems = [...users.findInconsistencies(found), ...findChangedEvents(events, found.events)];
      if (problems.length > 0) throw new Error(`seed ${seed}, round ${round}: ${problems.join("; ")}`);
      if (round === rounds) {
        await eventually("all notifications", async () => {
          const { incidents } = await fetchState();
          if (incidents.length !== 3 || incidents.some((incident) => incident.notified.length === 0)) {
            throw new Error("somebody was not notified of what never clears");
          }
          const open = findOpenIncidents(notified);
          // The incident for the latest string value is still firing.
          if (open.length > 1) throw new Error(`nobody was notified that these are over: ${open.join(", ")}`);
        });
        // Read the command log before the events, so that every logged command already has its events recorded.
        const commands = readFileSync(commandLogPath, "utf8");
        findChangedEvents(events, (await fetchState()).events);
        const visits = await countManualRuns(ports.control, readToken(directory), manualRunLogPath, users);
        await started.kill();
        return { ...buildReport(rounds, users, notified, [...events.values()], commands), visits };
      }
      const working = users.makeChanges(ports.control, readToken(directory), fetchState);
      await sleep(random.below(LIFETIME_MS_MAX));
      await started.kill("SIGKILL");
      await working;
      log(`round ${round}: ${users.responseCount} changes by people, ${notified.length} notifications`);
    }
    throw new Error("BUG: the last round did not end");
  } finally {
    await running?.kill("SIGKILL");
    gmond.close();
    receiver.close();
    receiver.closeAllConnections();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The fields of docs/reference/notification-json.md that matter here. */
interface ReceivedNotification {
  readonly id: string;
  readonly incidents: readonly { readonly kind: string; readonly incident: string; readonly trigger: string }[];
}

/** Lists the string-metric incidents that were reported as firing but not as resolved. */
function findOpenIncidents(notified: readonly ReceivedNotification[]): string[] {
  const reports = notified.flatMap(({ incidents }) => incidents.filter(({ trigger }) => trigger === "text"));
  const ended = new Set(reports.filter(({ kind }) => kind === "ended").map(({ incident }) => incident));
  const reportedIncidents = new Set(reports.map(({ incident }) => incident));
  return [...reportedIncidents].filter((incident) => !ended.has(incident));
}

/** Builds a gmond document. Each poll returns a different string value, which opens a new incident. */
function buildDocument(random: SeededRandom, poll: number): string {
  const nowS = Math.floor(systemClock.nowMs() / 1_000);
  const text = metric("text", `text ${poll}`, { TYPE: "string" });
  const hosts = HOSTS.map((name) =>
    host(name, metric("heat", random.chance(0.5) ? 90 : 10) + text, { REPORTED: nowS, TN: 0 }),
  );
  return document(cluster("made", hosts.join(""), { LOCALTIME: nowS }));
}

function buildConfig(gmond: number, receiver: number, commandLogPath: string, manualRunLogPath: string): string {
  return `
sources: [{ name: made, type: ganglia-xml, address: "127.0.0.1:${gmond}", every: 1s, expected: "${HOSTS.join()}" }]
serve: { dump: "127.0.0.1:0", query: "127.0.0.1:0", control: "127.0.0.1:0" }
receivers: { hook: { type: webhook, url: "http://127.0.0.1:${receiver}/" } }
notifications: { group-wait: 0s, cleared-for: 0s, calm-for: 0s, per-hour: 10000 }
resources: { note: 1000 }
commands:
  note: { run: [/bin/sh, -c, 'echo "$GRATE_INCIDENT $GRATE_HOST" >> ${commandLogPath}'] }
  visit: { by-hand: operators, run: [/bin/sh, -c, 'echo "$GRATE_REASON $GRATE_HOST" >> ${manualRunLogPath}'] }
triggers:
  - { name: always-1, when: heat > 0, notify: [hook] }
  - { name: always-2, when: heat > 1, notify: [hook] }
  - { name: always-3, when: heat > 2, notify: [hook] }
  - { name: hot, when: heat > 50, notify: [hook], run: [note] }
  - { name: text, when: text, group-by: [value], notify: [hook] }
`;
}

const getPort = (server: Server | HttpServer) =>
  new Promise<number>((resolve) => {
    server.listen(0, "127.0.0.1", () => resolve((server.address() as AddressInfo).port));
  });

const readToken = (directory: string) => readFileSync(join(directory, "state/control.token"), "utf8").trim();

/** Returns the events that have changed since they were first seen. */
function findChangedEvents(known: Map<number, AlertEvent>, found: readonly AlertEvent[]): string[] {
  const problems: string[] = [];
  for (const event of found) {
    const before = known.get(event.sequence);
    if (before !== undefined && before.message !== event.message) {
      problems.push(`event ${event.sequence} was "${before.message}" and is "${event.message}"`);
    }
    known.set(event.sequence, event);
  }
  return problems;
}

/**
 * Counts the hosts on which users ran commands.
 * @throws if a command ran twice, or if the results shown to users differ from what actually ran
 */
async function countManualRuns(port: number, token: string, file: string, users: SimulatedUsers): Promise<number> {
  const client = new ControlClient({ host: "127.0.0.1", port }, async () => token, systemClock);
  // On a busy machine, the simulated users may not have run any commands.
  users.runs.set("last-visit", true);
  await client.change("/run", "eva", { command: "visit", hosts: ["n*"], why: "last-visit" }, runSchema);
  return eventually("all commands by hand have ended", async () => {
    const { runs = [] } = (await client.read("/runs", {}, runsSchema)) ?? {};
    const lines = readFileSync(file, "utf8").trim().split("\n");
    if (new Set(lines).size < lines.length) throw new Error(`a command by hand ran twice: ${lines.join(", ")}`);
    for (const { why, hosts } of runs) {
      if (!users.runs.has(why)) throw new Error(`nobody asked for ${why}`);
      for (const { host, state } of hosts) {
        if (state === "waiting" || state === "running") throw new Error(`${why} is ${state} on ${host}`);
        if (state === "done" && !lines.includes(`${why} ${host}`)) throw new Error(`${why} did not run on ${host}`);
      }
    }
    return lines.length;
  });
}

/**
 * Builds the final report.
 * @throws if an action happened too many times
 */
function buildReport(
  kills: number,
  users: SimulatedUsers,
  notified: readonly ReceivedNotification[],
  events: readonly AlertEvent[],
  commandLogPath: string,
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
  const commands = commandLogPath.trim().split("\n");
  for (const command of new Set(commands)) {
    const times = commands.filter((entry) => entry === command).length;
    const fired = events.filter(
      ({ kind, trigger, incident, labels }) =>
        kind === "fired" && trigger === "hot" && `${incident} ${labels["host"]}` === command,
    );
    if (times > fired.length)
      throw new Error(`a command ran ${times} times for ${command}, which fired ${fired.length} times`);
  }
  return {
    kills,
    confirmedChanges: users.responseCount,
    notifications: notified.length,
    repeated,
    commands: commands.length,
  };
}
