/**
 * Tests `grate pick` and `grate ssh` against an in-process query port. test/e2e/pick.test.ts uses a real collector and
 * sshd.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { FakeLab, GB_IN_KB } from "../../../support/fake-lab.js";
import { startQueryPort } from "../../../support/query-port-server.js";
import { grate } from "../../in-process.js";

let server: Awaited<ReturnType<typeof startQueryPort>>;
let folder: string;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "grate-pick-"));
  server = await startQueryPort();
  const hosts = {
    gpu23: { cpu_num: 32, load_one: 0.1, mem_available: 201 * GB_IN_KB, gpu_free: 2 },
    gpu10: { cpu_num: 64, load_one: 19.2, mem_available: 1.5 * GB_IN_KB, gpu_free: 4 },
    lab1: { load_one: 4, mem_available: undefined },
    lab2: { load_one: 6, mem_available: undefined },
  };
  server.current.clusters.push(new FakeLab(server.clock, hosts));
});

afterEach(async () => {
  await server.stop();
  rmSync(folder, { recursive: true });
});

const run = (line: string, env = {}) => grate(line.split(" "), { GRATE_QUERY: `127.0.0.1:${server.port}`, ...env });

test.each([
  ["pick", "gpu23\n"],
  ["pick -n 2", "gpu23\ngpu10\n"],
  ["pick --gpus 3", "gpu10\n"],
  ["pick gpu10 lab[1-2] --memory 1.5GiB", "gpu10\n"],
  ["pick -n 2 --format addresses", "10.0.0.1\n10.0.0.2\n"],
  ["pick -n 2 --cores 8 --format mpi", "gpu23:8,gpu10:8\n"],
  ["pick -n 2 --format hostfile", "gpu23 slots=32\ngpu10 slots=45\n"],
])("%s prints %j", async (line, stdout) => {
  expect(await run(line)).toEqual({ code: 0, stdout, stderr: "" });
});

test.each(["--json", "--format json"])("pick %s prints JSON", async (option) => {
  const response = JSON.parse((await run(`pick --gpus 1 ${option}`)).stdout);
  expect(response).toMatchObject({ hosts: [{ name: "gpu23", freeGpus: 2 }], excluded: { "gpus-unknown": 2 } });
});

test("-v prints a table and the exclusion reasons, and sends them to stderr when --format is given", async () => {
  const table = `HOST   LOAD  CORES  FREE MEM  FREE GPUS
gpu23   0.1     32     201 G          2
gpu10  19.2     64     1.5 G          4
`;
  const summary = "4 hosts: 2 report no GPU data\n";
  expect(await run("pick -v -n 2 --gpus 1")).toEqual({ code: 0, stdout: table, stderr: summary });
  expect(await run("pick -v -n 2 --gpus 1 --format names")).toEqual({
    code: 0,
    stdout: "gpu23\ngpu10\n",
    stderr: table + summary,
  });
});

test.each([
  [
    "pick -n 1000 --gpus 1",
    1,
    "gpu23\ngpu10\n",
    "grate: only 2 suitable hosts, 1000 requested\n4 hosts: 2 report no GPU data\n",
  ],
  [
    "pick --memory 1T --format mpi",
    1,
    "",
    "grate: no suitable host\n4 hosts: 2 have too little memory, 2 report no memory data\n",
  ],
  ["ssh --gpus 8", 1, "", "grate: no suitable host\n"],
  ["pick -n 0", 2, "", "Expected a number from 1 to 1000"],
  ["pick --memory 64", 2, "", "Expected a size with a unit"],
  ["pick --connect 22 -n 2", 2, "", "cannot be used with"],
  ["pick --where load_one<", 2, "", "grate: --where: "],
  [`pick ${"a".repeat(1_025)}`, 2, "", "expected 1 to 1024 characters"],
  ["pick --query 127.0.0.1:1", 3, "", "cannot reach the collector at 127.0.0.1:1"],
  ["ssh --query 127.0.0.1:1", 3, "", "cannot reach the collector at 127.0.0.1:1"],
])("failure %# has the expected exit code and message", async (line, code, stdout, message) => {
  expect(await run(line)).toEqual({ code, stdout, stderr: expect.stringContaining(message) });
});

test("reports an invalid GRATE_QUERY", async () => {
  expect(await run("pick", { GRATE_QUERY: "head1" })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('GRATE_QUERY is "head1"'),
  });
});

const UNREACHABLE = 'echo "ssh: connect to host $3 port 22: No route to host" >&2; exit 255';

test.each([
  ["", "exit 0", 0, ["gpu23"]],
  [" lab* -- -t python train.py --gpus 2", "exit 7", 7, ["lab1 -t python train.py --gpus 2"]],
  [" -- true", `[ $3 = gpu10 ] && exit; ${UNREACHABLE}`, 0, ["gpu23 true", "gpu10 true"]],
  [" -- true", UNREACHABLE, 1, ["gpu23 true", "gpu10 true", "lab1 true"]],
  // The command may already have run, so no other host is tried.
  [" -- true", "echo Connection to $3 closed. >&2; exit 255", 255, ["gpu23 true"]],
  [" -- true", "kill $$", 143, ["gpu23 true"]],
])(
  "grate ssh%s, with a fake ssh that runs %j, exits with code %i after calling %j",
  async (words, script, code, calls) => {
    writeFileSync(join(folder, "ssh"), `#!/bin/sh\necho "$*" >> ${folder}/calls\n${script}\n`, { mode: 0o755 });
    expect((await run(`ssh${words}`, { PATH: folder })).code).toBe(code);
    expect(readFileSync(join(folder, "calls"), "utf8")).toBe(
      calls.map((call) => `-o ConnectTimeout=10 ${call}\n`).join(""),
    );
  },
);

test("grate check explains how to set up host keys for a pool, and warns that nsupdate is missing", async () => {
  const file = join(folder, "grate.yaml");
  const pool = "{ name: free.lab.example, server: ns1, key: { file: /etc/pool.key } }";
  writeFileSync(file, `sources: [{ name: self, type: sensor, cluster: lab }]\npools: [${pool}]\n`);
  const { code, stdout, stderr } = await run(`check ${file}`, { PATH: folder });
  expect([code, stderr]).toEqual([0, expect.stringContaining("grate.yaml:2:1: warning: nsupdate is not installed")]);
  expect(stdout).toMatch(
    /1 pool\n.*host key.*\n.* -n HOST,free,free\.lab\.example .*\n.*HostCertificate.*\n.*@cert-authority/,
  );
});
