/** Tests the size limit of the audit log, and the limit on recorded refusals. */
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { AuditLog, type AuditRecord, FILES_MAX } from "../../../collector/people/audit-log.js";
import { readAudit } from "../../../collector/people/audit-reader.js";
import { ANONYMOUS_REFUSALS_MAX, REFUSALS_PER_SENDER_MAX, RefusalLog } from "../../../collector/people/refusal-log.js";
import type { Role } from "../../../core/model/people/people.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const FILE_BYTES = 200;

function createRecord(role: Role, asked?: unknown, from = ""): AuditRecord {
  return { role, by: role, via: "session", from, action: "/x", asked };
}

function setUp() {
  const directory = mkdtempSync(join(tmpdir(), "grate-audit-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const log = new AuditLog(join(directory, "audit.log"), new VirtualClock(), FILE_BYTES);
  const readAll = async (by?: string, before?: number): Promise<unknown[]> => {
    const page = await readAudit(log.path, before, by);
    return [...page.records.map(({ asked }) => asked), ...(page.before === 0 ? [] : await readAll(by, page.before))];
  };
  const listSizes = () => readdirSync(directory).map((name) => statSync(join(directory, name)).size);
  return { log, readAll, listSizes };
}

const countDown = (from: number, count: number) => Array.from({ length: count }, (_, i) => from - i);

test("a flood by users rotates away none of the operators' records", async () => {
  const { log, readAll } = setUp();
  for (let i = 1; i <= 100; i++) {
    if (i % 10 === 0) log.write(createRecord("operator", i / 10));
    log.write(createRecord(i % 2 === 0 ? "user" : "anonymous", { role: "operator" }));
  }
  expect(await readAll("operator")).toEqual(countDown(10, 10));
  expect((await readAll()).length).toBeLessThan(15);
});

test("drops the oldest records when all files are full", async () => {
  const { log, readAll, listSizes } = setUp();
  for (let i = 1; i <= 50; i++) log.write(createRecord("admin", i));
  expect(listSizes()).toHaveLength(FILES_MAX);
  expect(Math.max(...listSizes())).toBeLessThan(2 * FILE_BYTES);
  expect(await readAll()).toEqual(countDown(50, 2 * FILES_MAX));
});

test("shortens a user's long request without revealing its secrets", async () => {
  const { log, readAll } = setUp();
  log.write(createRecord("user", { password: "hunter2", title: "x".repeat(4_000) }));
  expect(await readAll()).toEqual([{ truncated: expect.stringMatching(/^(?!.*hunter2).{256}$/) }]);
});

test("limits the recorded refusals by role and sender, and reports how many were omitted", () => {
  const clock = new VirtualClock();
  const records: AuditRecord[] = [];
  const refusals = new RefusalLog({ write: (record) => void records.push(record) }, clock);
  for (const role of ["anonymous", "user"] as const) {
    for (let i = 0; i < 1_000; i++) refusals.write(createRecord(role, undefined, `10.0.${i >> 8}.${i & 255}`), "no");
  }
  expect(records).toHaveLength(ANONYMOUS_REFUSALS_MAX + REFUSALS_PER_SENDER_MAX);
  clock.skip(HOUR_MS);
  refusals.write(createRecord("user"), "no");
  expect(records.at(-1)?.rejected).toBe("no (earlier refusals that were not recorded: 900)");
});
