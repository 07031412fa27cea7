/** Sends notifications to a real rsyslogd. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { IncidentReport } from "../../../triggers/state/incident.js";
import { findProgram } from "../../setup/peers.mjs";
import { findFreePort } from "../../support/loopback.js";
import { eventually } from "../../support/rig/eventually.js";
import { type RunningProcess, startProcess } from "../../support/rig/process.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import {
  AT,
  createNotification,
  createTestReceiver,
  deliver,
  ended,
  HOSTILE,
} from "../../triggers/notify/notifications.js";

const folder = mkdtempSync(join(tmpdir(), "grate-syslog-"));
afterAll(() => rmSync(folder, { recursive: true }));

const rsyslogd = findProgram("rsyslogd");

describe.skipIf(rsyslogd === undefined)("rsyslog", () => {
  const log = join(folder, "log");
  const socket = join(folder, "socket");
  let running: RunningProcess;
  let port = 0;

  beforeAll(async () => {
    port = await findFreePort();
    const file = join(folder, "rsyslog.conf");
    writeFileSync(
      file,
      `global(workDirectory="${folder}")
module(load="imudp") input(type="imudp" address="127.0.0.1" port="${port}")
module(load="imtcp") input(type="imtcp" address="127.0.0.1" port="${port}")
module(load="imuxsock" SysSock.Use="off") input(type="imuxsock" Socket="${socket}")
template(name="plain" type="string" string="%pri-text% %timereported:::date-rfc3339% %hostname% %app-name% %msgid% %msg%\\n")
action(type="omfile" file="${log}" template="plain")
`,
    );
    running = startProcess(rsyslogd as string, ["-n", "-f", file, "-i", join(folder, "pid")]);
    await eventually("rsyslogd listens", () => {
      if (!existsSync(socket)) throw new Error(running.stderr());
    });
  });
  afterAll(() => running.stop());

  const readLogLines = () => (existsSync(log) ? readFileSync(log, "utf8").split("\n").slice(0, -1) : []);

  /** Delivers a notification, and returns the lines that rsyslog wrote for it. */
  const deliverAndRead = async (server: string, ...reports: Partial<IncidentReport>[]) => {
    const before = readLogLines().length;
    const receiver = createTestReceiver(
      { type: "syslog", server, facility: "local3" },
      { clock: new VirtualClock(AT) },
    );
    expect((await deliver(receiver, createNotification(...reports))).deferred).toEqual([]);
    await eventually("lines", () => {
      if (readLogLines().length < before + reports.length) throw new Error(`${readLogLines().length}`);
    });
    return readLogLines().slice(before);
  };

  const text =
    "FIRING critical: cpu-too-hot on node3 (khab); cpu_temp = 85 Celsius [notification=1f-9a3b-firing-ops incident=1f-9a3b]";

  test.each(["udp", "tcp"])("receives notifications over %s", async (scheme) => {
    const [first, second] = await deliverAndRead(`${scheme}://127.0.0.1:${port}`, {}, ended);
    expect(first).toBe(`local3.crit 2026-11-21T20:00:00.000Z ${hostname()} grate firing ${text}`);
    expect(second).toContain("local3.notice");
  });

  test("receives notifications over the local socket", async () => {
    const [line] = await deliverAndRead(socket, {});
    expect(line).toMatch(/^local3\.crit /);
    expect(line?.endsWith(` grate -  ${text}`)).toBe(true);
  });

  test("writes one line per incident, even for hostile host names", async () => {
    const hostile = { place: HOSTILE, cluster: HOSTILE };
    expect((await deliverAndRead(`tcp://127.0.0.1:${port}`, hostile, hostile)).length).toBe(2);
  });
});
