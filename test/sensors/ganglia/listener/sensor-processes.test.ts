import { describe, expect, it } from "vitest";
import { parseProcesses, SensorProcesses } from "../../../../sensors/ganglia/listener/sensor-processes.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const SENSOR = { host: "10.0.0.1", port: 649 };
const FIRST = "grate1 top\n7 1001 R - 20 a.out\n\nuser1 pts/0 1700000000\n";
const SECOND = FIRST.replace(" - ", " 1.50 ");
const PROCESS = { pid: 7, uid: 1001, state: "R", cores: 1.5, memoryMb: 20, name: "a.out" };
const LOGIN = { user: "user1", terminal: "pts/0", sinceMs: 1_700_000_000_000 };

describe("parseProcesses", () => {
  it.each([
    [SECOND, { processes: [PROCESS], logins: [LOGIN] }],
    [FIRST, { processes: [{ ...PROCESS, cores: null }], logins: [LOGIN] }],
    ["grate1 top\n\n", { processes: [], logins: [] }],
    ["grate1 top\n\nuser1 pts/0 1700000000\n", { processes: [], logins: [LOGIN] }],
    [
      "grate1 top\n7 1001 R 1.50 20 a\u2028 \u202eR 1 \n\n",
      { processes: [{ ...PROCESS, name: "a? ?R 1 " }], logins: [] },
    ],
    ["grate1 top\n7 1001 R 1.50 20 \n\n", { processes: [{ ...PROCESS, name: "" }], logins: [] }],
  ])("parses %j", (text, expected) => {
    expect(parseProcesses(text)).toEqual(expected);
  });

  it.each([
    "grate1 top\n7 1001 R 1.50 20",
    "grate1 top\n7 -1 R 1.50 20 a\n\n",
    "grate1 top\n7 1001 R NaN 20 a\n\n",
    "grate1 top\n\nuser1 pts/0\n",
    `grate1 top\n7 1001 R 1.50 20 ${"a".repeat(101)}\n\n`,
  ])("rejects %j", (text) => {
    expect(parseProcesses(text)).toBeUndefined();
  });
});

describe("SensorProcesses", () => {
  function setUp() {
    const clock = new VirtualClock();
    const sent: string[] = [];
    const processes = new SensorProcesses(clock, (text, to) => void sent.push(`${text} to ${to.host} ${to.port}`));
    const receiveResponse = (text: string, from = SENSOR) => processes.handleResponse(Buffer.from(text), from);
    return { clock, sent, processes, take: receiveResponse };
  }

  it("repeats the request when the sensor does not have process CPU usage yet", async () => {
    const { clock, sent, processes, take: receiveResponse } = setUp();
    const response = processes.fetch(SENSOR);
    receiveResponse(FIRST);
    await clock.advance(1_000);
    receiveResponse(SECOND);
    expect(await response).toEqual({ processes: [PROCESS], logins: [LOGIN] });
    expect(sent).toEqual(["grate1 top 10 to 10.0.0.1 649", "grate1 top 10 to 10.0.0.1 649"]);
    expect(clock.pendingTimers).toBe(0);
  });

  it("coalesces requests for the same host within two seconds", async () => {
    const { clock, sent, processes, take: receiveResponse } = setUp();
    const responses = [processes.fetch(SENSOR), processes.fetch(SENSOR)];
    receiveResponse(SECOND);
    await Promise.all(responses);
    await clock.advance(1_900);
    await processes.fetch(SENSOR);
    expect(sent).toHaveLength(1);
    await clock.advance(100);
    void processes.fetch(SENSOR).catch(() => {});
    expect(sent).toHaveLength(2);
  });

  it.each([
    ["another host", SECOND, { host: "10.0.0.2", port: 649 }],
    ["another port", SECOND, { host: "10.0.0.1", port: 40_000 }],
    ["a huge response", SECOND.replace("\n\n", `\n${"8 1 R 1 1 a\n".repeat(200)}\n`), SENSOR],
    ["a truncated response", SECOND.slice(0, 30), SENSOR],
  ])("drops and counts %s, and gives up after two seconds", async (_, text, from) => {
    const { clock, processes, take: receiveResponse } = setUp();
    const response = processes.fetch(SENSOR);
    const problem = expect(response).rejects.toThrow("the sensor at 10.0.0.1 did not respond");
    expect(receiveResponse(text, from)).toBe(true);
    await clock.advance(2_000);
    await problem;
    expect(processes.rejected).toBe(1);
    expect(receiveResponse(SECOND)).toBe(true);
    expect(processes.rejected).toBe(2);
  });

  it("shares one pending response among all callers, however long it takes", async () => {
    const { clock, sent, processes, take: receiveResponse } = setUp();
    const first = processes.fetch(SENSOR);
    await clock.advance(1_900);
    receiveResponse(FIRST);
    await clock.advance(1_000);
    const second = processes.fetch(SENSOR);
    receiveResponse(SECOND);
    expect(await second).toBe(await first);
    expect(sent).toHaveLength(2);
  });

  it("does not query a silent sensor again for ten seconds", async () => {
    const { clock, sent, processes, take: receiveResponse } = setUp();
    const problem = expect(processes.fetch(SENSOR)).rejects.toThrow("did not respond");
    await clock.advance(2_000);
    await problem;
    await clock.advance(9_000);
    await expect(processes.fetch(SENSOR)).rejects.toThrow("did not respond");
    expect(sent).toHaveLength(1);
    await clock.advance(1_000);
    const response = processes.fetch(SENSOR);
    receiveResponse(SECOND);
    expect((await response).processes).toHaveLength(1);
  });

  it.each(["\0\0\0\x85", "grate1 all", "", "g"])("ignores %j", (text) => {
    expect(setUp().take(text)).toBe(false);
  });
});
