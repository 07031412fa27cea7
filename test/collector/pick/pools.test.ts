import { describe, expect, test } from "vitest";
import { poolsSchema } from "../../../collector/pick/config.js";
import { Pools } from "../../../collector/pick/pools.js";
import { createLogger } from "../../../core/base/log.js";
import type { ProcessJob, ProcessResult } from "../../../core/process/process-runner.js";
import { type LabValues, MadeLab, madePickSite } from "../../support/fake-lab.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const POOL = { name: "free.lab.example", server: "10.0.0.53", key: { file: "/etc/pool.key" }, best: 2 };
const HOSTS = { a: {}, b: { load_one: 2 }, c: { load_one: 4 }, login1: {} };
const DONE = { exitCode: 0, signal: undefined, error: "", timedOut: false, stopped: false, durationMs: 0 };

/** Returns after the first update. */
async function startPool(
  hosts: Readonly<Record<string, LabValues>> = HOSTS,
  written = {},
  result: Partial<ProcessResult> = {},
) {
  const clock = new VirtualClock();
  const lab = new MadeLab(clock, hosts);
  const world = { result, pools: poolsSchema.parse([{ ...POOL, ...written }]), terminated: 0 };
  const jobs: ProcessJob[] = [];
  const log: string[] = [];
  const pools = new Pools({
    pools: () => world.pools,
    site: madePickSite({ views: () => [lab], answerOf: () => ({}) }, { infra: () => ["login*"] }),
    hosts: () => Object.keys(hosts),
    runProcess(job) {
      jobs.push(job);
      const result = { ...DONE, stdout: "", stderr: "", isCut: false, ...world.result };
      const delayMs = result.timedOut ? job.timeoutMs : 0;
      const ended = new Promise<ProcessResult>((resolve) => clock.setTimer(() => resolve(result), delayMs));
      return { result: ended, terminate: () => void world.terminated++ };
    },
    path: "/usr/bin",
    clock,
    logger: createLogger("test", "info", { write: (line) => void log.push(JSON.parse(line).msg) }),
  });
  await pools.start();
  await clock.advance(5_000);
  /** @returns for each update within this time, the last numbers of its addresses */
  const updates = async (forMs: number) => {
    await clock.advance(forMs);
    return jobs.splice(0).map(({ input }) => (String(input).match(/(?<= A 10\.0\.0\.)\d+/g) ?? []).join(" "));
  };
  const failing = () => pools.samples().map(({ value, isAssumed }) => (isAssumed ? "unknown" : value));
  return { lab, world, jobs, log, pools, clock, updates, failing };
}

test("one transaction replaces the records with those of the best hosts", async () => {
  const { lab, jobs, clock } = await startPool(HOSTS, {
    name: "Free.Lab.Example.",
    server: "[fd00::53]:5353",
    ttl: "1m",
  });
  lab.revive("b", "fd00::2");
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
  ["servers only if it names them", HOSTS, { hosts: "login*" }, "4"],
  ["no busy host while others are free", { a: {}, b: { load_one: 9 } }, {}, "1"],
  ["the least busy hosts if none is free", { a: { load_one: 30 }, b: { load_one: 9 }, c: { load_one: 12 } }, {}, "2 3"],
])("a pool has %s", async (_, hosts, written, expected) => {
  expect(await (await startPool(hosts, written)).updates(0)).toEqual([expected]);
});

test("equally good hosts cause no further updates", async () => {
  const { updates } = await startPool({ a: {}, b: {}, c: {}, d: {}, e: {} });
  expect(await updates(600_000)).toHaveLength(1);
});

test("a dead host leaves within 5 s, and returns within 30 s of its recovery", async () => {
  const { lab, updates } = await startPool();
  lab.kill("a");
  expect(await updates(5_000)).toEqual(["1 2", "2 3"]);
  lab.revive("a");
  expect(await updates(30_000)).toEqual(["1 2"]);
});

test.each(["10.0.0.1\nupdate delete www.lab.example.", "a.example", "fe80::1%eth0", ""])(
  "the address %j is left out",
  async (ip) => {
    const { lab, jobs, clock } = await startPool({ a: {}, b: {} });
    lab.revive("a", ip);
    await clock.advance(5_000);
    expect(String(jobs.at(-1)?.input).split("\n").slice(3)).toEqual([
      "update add free.lab.example. 30 A 10.0.0.2",
      "send",
      "",
    ]);
  },
);

test("without a suitable host the name is removed, with one warning", async () => {
  const { lab, log, updates, failing } = await startPool({ a: {} });
  lab.kill("a");
  expect(await updates(600_000)).toEqual(["1", ""]);
  expect([log, failing()]).toEqual([
    ["pool free.lab.example: no host is suitable, removing the name. 1 host: 1 is down"],
    [0],
  ]);
  lab.revive("a");
  expect(await updates(5_000)).toEqual(["1"]);
});

test("after a start, the name stays until sources have had time to report", async () => {
  const { updates, failing } = await startPool({});
  expect([await updates(35_000), failing()]).toEqual([[], ["unknown"]]);
  expect(await updates(5_000)).toEqual([""]);
});

test.each(["free", "FREE.lab.example"])("the name of the host %s is never changed", async (host) => {
  const { updates, pools, failing } = await startPool({ a: {}, [host]: {} });
  expect([await updates(600_000), failing()]).toEqual([[], [1]]);
  expect(pools.messages()).toEqual([expect.stringContaining(`the name belongs to the host ${host} and is left alone`)]);
});

describe("a failed update", () => {
  test.each<[Partial<ProcessResult>, string]>([
    [
      { exitCode: 2, stderr: "update failed: REFUSED\n" },
      "cannot update the name at 10.0.0.53:53: update failed: REFUSED",
    ],
    [{ exitCode: 0, timedOut: true }, "cannot update the name at 10.0.0.53:53: timed out after 10s"],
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
      "cannot update the name at 10.0.0.53:53: update failed: NOTAUTH(BADSIG)",
    ],
    [
      { exitCode: undefined, error: "spawn nsupdate ENOENT" },
      "nsupdate is not installed; it is in the package bind9-dnsutils or bind-utils",
    ],
  ])("with %j is logged once and repeated every 30 s", async (result, message) => {
    const { updates, log, pools, failing } = await startPool(HOSTS, {}, result);
    expect(await updates(295_000)).toHaveLength(10);
    expect([log, pools.messages(), failing()]).toEqual([[`pool free.lab.example: ${message}`], log, [1]]);
  });

  test("may still arrive, so the first success is repeated", async () => {
    const { world, updates, pools, failing } = await startPool(HOSTS, {}, { exitCode: 0, timedOut: true });
    world.result = {};
    expect(await updates(600_000)).toHaveLength(3);
    expect([pools.messages(), failing()]).toEqual([[], [0]]);
  });

  test("is forgotten with its pool", async () => {
    const { world, updates, pools } = await startPool(HOSTS, {}, { exitCode: 2 });
    world.pools = [];
    expect([await updates(60_000), pools.messages(), pools.samples()]).toEqual([["1 2"], [], []]);
  });
});

test("an update that hangs is not joined by a second one, and is terminated at a stop", async () => {
  const { lab, world, updates, pools } = await startPool(HOSTS, {}, { exitCode: 0, timedOut: true });
  lab.kill("a");
  expect(await updates(5_000)).toEqual(["1 2"]);
  await pools.stop();
  expect([world.terminated, await updates(600_000)]).toEqual([1, []]);
});

test.each([
  [{ name: "free" }, "expected a full name"],
  [{ name: "free.example\nsend" }, "expected a full name"],
  [{ name: "10.0.0.1" }, "expected a full name"],
  [{ server: "ns1 53\nsend" }, "expected a DNS server"],
  [{ key: "c2VjcmV0" }, "expected { file"],
  [{ key: { file: "pool.key" } }, "expected an absolute path"],
  [{}, "two pools have the same name"],
])("a second pool with %j is rejected", (written, message) => {
  expect(poolsSchema.safeParse([POOL, { ...POOL, ...written }]).error?.issues[0]?.message).toContain(message);
});
