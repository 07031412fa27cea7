import { describe, expect, test } from "vitest";
import { poolsSchema } from "../../../collector/pick/config.js";
import { Pools } from "../../../collector/pick/pools.js";
import { createLogger } from "../../../core/base/log.js";
import type { ProcessJob, ProcessResult } from "../../../core/process/process-runner.js";
import { createFakePickSite, FakeLab, type LabValues } from "../../support/fake-lab.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const POOL = { name: "free.lab.example", server: "10.0.0.53", key: { file: "/etc/pool.key" }, best: 2 };
const HOSTS = { a: {}, b: { load_one: 2 }, c: { load_one: 4 }, login1: {} };
const SUCCESS_RESULT = { exitCode: 0, signal: undefined, error: "", timedOut: false, stopped: false, durationMs: 0 };

/** Starts a pool and returns after its first update. */
async function startPool(
  hosts: Readonly<Record<string, LabValues>> = HOSTS,
  settings = {},
  result: Partial<ProcessResult> = {},
) {
  const clock = new VirtualClock();
  const lab = new FakeLab(clock, hosts);
  const world = { result, pools: poolsSchema.parse([{ ...POOL, ...settings }]), terminated: 0 };
  const jobs: ProcessJob[] = [];
  const log: string[] = [];
  const pools = new Pools({
    pools: () => world.pools,
    site: createFakePickSite({ views: () => [lab], getReachability: () => ({}) }, { infra: () => ["login*"] }),
    hosts: () => Object.keys(hosts),
    runProcess(job) {
      jobs.push(job);
      const result = { ...SUCCESS_RESULT, stdout: "", stderr: "", isCut: false, ...world.result };
      const delayMs = result.timedOut ? job.timeoutMs : 0;
      const exited = new Promise<ProcessResult>((resolve) => clock.setTimer(() => resolve(result), delayMs));
      return { result: exited, terminate: () => void world.terminated++ };
    },
    path: "/usr/bin",
    clock,
    logger: createLogger("test", "info", { write: (line) => void log.push(JSON.parse(line).msg) }),
  });
  await pools.start();
  await clock.advance(5_000);
  /** Advances the clock and returns the DNS updates sent meanwhile. Each address is abbreviated to its last octet. */
  const collectUpdates = async (durationMs: number) => {
    await clock.advance(durationMs);
    return jobs.splice(0).map(({ input }) => (String(input).match(/(?<= A 10\.0\.0\.)\d+/g) ?? []).join(" "));
  };
  const getFailureStates = () => pools.samples().map(({ value, isAssumed }) => (isAssumed ? "unknown" : value));
  return { lab, world, jobs, log, pools, clock, updates: collectUpdates, failing: getFailureStates };
}

test("replaces the DNS records with those of the best hosts in a single transaction", async () => {
  const { lab, jobs, clock } = await startPool(HOSTS, {
    name: "Free.Lab.Example.",
    server: "[fd00::53]:5353",
    ttl: "1m",
  });
  lab.dns.set("b", "fd00::2");
  await clock.advance(5_000);
  expect(jobs.at(-1)).toMatchObject({ argv: ["nsupdate", "-v", "-k", "/etc/pool.key"], env: { PATH: "/usr/bin" } });
  expect(jobs.at(-1)?.input).toBe(`server fd00::53 5353
update delete free.lab.example. A
update delete free.lab.example. AAAA
update add free.lab.example. 60 A 10.0.0.1
update add free.lab.example. 60 AAAA fd00::2
send
`);
});

test.each<[string, Record<string, LabValues>, object, string]>([
  ["servers only if its pattern names them", HOSTS, { hosts: "login*" }, "4"],
  ["only free hosts when any are available", { a: {}, b: { load_one: 9 } }, {}, "1"],
  ["the least busy hosts if none is free", { a: { load_one: 30 }, b: { load_one: 9 }, c: { load_one: 12 } }, {}, "2 3"],
])("a pool contains %s", async (_, hosts, settings, expected) => {
  expect(await (await startPool(hosts, settings)).updates(0)).toEqual([expected]);
});

test("does not send additional updates when hosts are equally good", async () => {
  const { updates: collectUpdates } = await startPool({ a: {}, b: {}, c: {}, d: {}, e: {} });
  expect(await collectUpdates(600_000)).toHaveLength(1);
});

test("removes a dead host within 5 s and restores it within 30 s of its recovery", async () => {
  const { lab, updates: collectUpdates } = await startPool();
  lab.kill("a");
  expect(await collectUpdates(5_000)).toEqual(["1 2", "2 3"]);
  lab.revive("a");
  expect(await collectUpdates(30_000)).toEqual(["1 2"]);
});

test("omits a host whose name does not resolve, although it reports an address", async () => {
  const { lab, updates: collectUpdates } = await startPool({ a: {}, b: {} });
  lab.dns.delete("a");
  expect(await collectUpdates(5_000)).toEqual(["1 2", "2"]);
});

test("removes the DNS name and warns once when no host is suitable", async () => {
  const { lab, log, updates: collectUpdates, failing: getFailureStates } = await startPool({ a: {} });
  lab.kill("a");
  expect(await collectUpdates(600_000)).toEqual(["1", ""]);
  expect([log, getFailureStates()]).toEqual([
    ["pool free.lab.example: no host is suitable, removing the DNS records. 1 host: 1 is down"],
    [0],
  ]);
  lab.revive("a");
  expect(await collectUpdates(5_000)).toEqual(["1"]);
});

test("does not remove the DNS name at startup until the sources have had time to report", async () => {
  const { updates: collectUpdates, failing: getFailureStates } = await startPool({});
  expect([await collectUpdates(35_000), getFailureStates()]).toEqual([[], ["unknown"]]);
  expect(await collectUpdates(5_000)).toEqual([""]);
});

test.each(["free", "FREE.lab.example"])("refuses to update a DNS name that belongs to the host %s", async (host) => {
  const { updates: collectUpdates, pools, failing: getFailureStates } = await startPool({ a: {}, [host]: {} });
  expect([await collectUpdates(600_000), getFailureStates()]).toEqual([[], [1]]);
  expect(pools.messages()).toEqual([
    expect.stringContaining(`the name belongs to the host ${host} and will not be changed`),
  ]);
});

describe("a failed update", () => {
  test.each<[Partial<ProcessResult>, string]>([
    [
      { exitCode: 2, stderr: "update failed: REFUSED\n" },
      "cannot update the DNS records on 10.0.0.53:53: update failed: REFUSED",
    ],
    [{ exitCode: 0, timedOut: true }, "cannot update the DNS records on 10.0.0.53:53: timed out after 10s"],
    [
      { exitCode: 1, stderr: "/etc/pool.key:1: unknown option 'c2VjcmV0'" },
      "cannot read a key from /etc/pool.key, expected the output of tsig-keygen",
    ],
    [
      {
        exitCode: 2,
        stderr: "could not read key from /etc/pool.{private,key}: file not found\nupdate failed: REFUSED",
      },
      "cannot read a key from /etc/pool.key, expected the output of tsig-keygen",
    ],
    [
      { exitCode: 2, stderr: "; TSIG error with server\nupdate failed: NOTAUTH(BADSIG)\n" },
      "cannot update the DNS records on 10.0.0.53:53: update failed: NOTAUTH(BADSIG)",
    ],
    [
      { exitCode: undefined, error: "spawn nsupdate ENOENT" },
      "nsupdate is not installed; install the bind9-dnsutils or bind-utils package",
    ],
  ])("with result %j is logged once and retried every 30 s", async (result, message) => {
    const { updates: collectUpdates, log, pools, failing: getFailureStates } = await startPool(HOSTS, {}, result);
    expect(await collectUpdates(295_000)).toHaveLength(10);
    expect([log, pools.messages(), getFailureStates()]).toEqual([[`pool free.lab.example: ${message}`], log, [1]]);
  });

  test("causes the next successful update to be repeated, because the failed one may still take effect", async () => {
    const {
      world,
      updates: collectUpdates,
      pools,
      failing: getFailureStates,
    } = await startPool(HOSTS, {}, { exitCode: 0, timedOut: true });
    world.result = {};
    expect(await collectUpdates(600_000)).toHaveLength(3);
    expect([pools.messages(), getFailureStates()]).toEqual([[], [0]]);
  });

  test("is no longer reported once its pool is removed", async () => {
    const { world, updates: collectUpdates, pools } = await startPool(HOSTS, {}, { exitCode: 2 });
    world.pools = [];
    expect([await collectUpdates(60_000), pools.messages(), pools.samples()]).toEqual([["1 2"], [], []]);
  });
});

test("does not start a second update while the first is hanging, and kills the first on shutdown", async () => {
  const { lab, world, updates: collectUpdates, pools } = await startPool(HOSTS, {}, { exitCode: 0, timedOut: true });
  lab.kill("a");
  expect(await collectUpdates(5_000)).toEqual(["1 2"]);
  await pools.stop();
  expect([world.terminated, await collectUpdates(600_000)]).toEqual([1, []]);
});

test.each([
  [{ name: "free" }, "expected a fully qualified name"],
  [{ name: "free.example\nsend" }, "expected a fully qualified name"],
  [{ name: "10.0.0.1" }, "expected a fully qualified name"],
  [{ server: "ns1 53\nsend" }, "expected a DNS server"],
  [{ key: "c2VjcmV0" }, "expected { file"],
  [{ key: { file: "pool.key" } }, "expected an absolute path"],
  [{}, "pool names must be unique"],
])("rejects a second pool with %j", (settings, message) => {
  expect(poolsSchema.safeParse([POOL, { ...POOL, ...settings }]).error?.issues[0]?.message).toContain(message);
});
