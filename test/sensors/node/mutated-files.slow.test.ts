/**
 * Tests that the node sensor survives arbitrary file contents and network input. `npm run torture -- sensor` runs a
 * million mutations.
 */
import { execFileSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { IS_THOROUGH } from "../../support/thorough.js";
import { compile, describeCompiled } from "./compile.js";
import { writeLargeMachine } from "./large-machine.js";

const COUNT = IS_THOROUGH ? 1_000_000 : 5_000;
const SEED = Number(process.env["SEED"] ?? randomInt(2 ** 31));

const SETTINGS = `# All keywords
send head1 head2:8649 [fe80::1]:8649
name node17   # default: the host's name
every 20s
interface ib0
ttl 1
files /run/grate/metrics
requests no
hear 239.2.11.72:864
`;

/** Files that the probe fixtures lack: custom metrics, processes, users, and network input. */
const OTHER_FILES = {
  "sensor.conf": SETTINGS,
  "datagram.network": "grate1 node17.example.org 12.50 64 200000 2",
  "request.network": "GET /?a HTTP/1.1\r\nAccept: */*\r\nHost: 10.0.0.17:8664\r\n\r\n",
  "answer.network":
    '{"grate":2,\n"hosts":[{"name":"n1","address":"::1","slots":8,"load":0.1,"cores":32,"freeGpus":2}],\n"summary":"\\"1"}\n',
  "heard/tree/run/grate/nodes": `n1 0.50 8 900 - 10.0.0.1 ${Math.floor(systemClock.nowMs() / 1000)}\nn2 1 8 - 2 10.0.0.2 17\n`,
  "metrics/fan": "max-age 1h\nfan_state good\nfan_speed 1200.5 rpm\n",
  "metrics/node.prom": "# TYPE chip_temp gauge\nchip_temp 4.2e1 1700000000000\nchip_fault NaN\n",
  "requests/tree/proc/7/stat": "7 (a.out) R 1 7 7 0 -1 0 0 0 0 0 200 10 0 0 20 0 1 0 100 4096 512 0 0\n",
  "requests/tree/proc/7/status": "Name:\ta.out\nUid:\t1001\t0\t0\t0\n",
  "requests/tree/run/systemd/sessions/4": "USER=user1\nTTY=pts/0\nCLASS=user\nREALTIME=1700000000123456\n",
  "requests/utmp/run/utmp": `\u0007\0\0\0\0\0\0\0pts/0${"\0".repeat(31)}user1`.padEnd(384, "\0"),
};

const SANITIZERS = ["-fsanitize=address,undefined,float-cast-overflow", "-fno-sanitize-recover=all"];

describeCompiled(`mutated files (SEED=${SEED})`, () => {
  it(`the sensor survives ${COUNT} mutations`, { timeout: 0 }, () => {
    const program = compile({
      program: "mutate-files",
      compiler: "gcc",
      flags: [...SANITIZERS, "-O1", "-g", "-Wl,--wrap=statfs,--wrap=enter_sandbox"],
    });
    const folder = mkdtempSync(join(existsSync("/dev/shm") ? "/dev/shm" : tmpdir(), "grate-mutated-"));
    cpSync(join(import.meta.dirname, "../../fixtures/probes"), folder, { recursive: true, verbatimSymlinks: true });
    rmSync(join(folder, "README.md"));
    for (const [name, text] of Object.entries(OTHER_FILES)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    mkdirSync(join(folder, "grate"));
    for (const round of [0, 1]) writeLargeMachine(join(folder, "large", String(round)), round);
    // After a failure, the directory is kept so that the last mutated file can be inspected.
    const output = execFileSync(program, [String(SEED), String(COUNT), folder], { encoding: "utf8" });
    expect(output).toBe(`${COUNT} files\n`);
    rmSync(folder, { recursive: true });
  });
});
