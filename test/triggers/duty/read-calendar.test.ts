/** Tests reading calendars from test servers. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { readTextFile } from "../../../core/base/read-text-file.js";
import { dutySchema } from "../../../triggers/duty/config.js";
import { CALENDAR_BYTES_MAX, readCalendar } from "../../../triggers/duty/read-calendar.js";
import { respondWith, startHttpServer } from "../../support/http-server.js";

const folder = mkdtempSync(join(tmpdir(), "grate-calendar-"));
afterAll(() => rmSync(folder, { recursive: true }));

const read = (config: object) =>
  readCalendar(
    dutySchema.parse({ type: "duty", ...config }),
    { readText: readTextFile, clock: systemClock },
    new AbortController().signal,
  );

function writeSecret(name: string, text: string) {
  const file = join(folder, name);
  writeFileSync(file, text);
  return { file };
}

test("fetches a calendar with basic auth when both the URL and the password are secrets", async () => {
  const server = await startHttpServer(respondWith(200, "BEGIN:VCALENDAR"));
  const calendar = writeSecret("url", `${server.url}/secret-7f/oncall.ics\n`);
  const password = writeSecret("password", "hunter2");
  expect(await read({ calendar, "basic-auth": { user: "grate", password } })).toBe("BEGIN:VCALENDAR");
  expect(server.received).toMatchObject([
    { method: "GET", path: "/secret-7f/oncall.ics", headers: { authorization: "Basic Z3JhdGU6aHVudGVyMg==" } },
  ]);
});

test.each<[string, number, string, Record<string, string>, string]>([
  ["is missing", 404, "", {}, "returned HTTP 404, expected a calendar"],
  ["has moved", 302, "", { location: "http://127.0.0.1:9/" }, "returned HTTP 302, expected a calendar"],
  ["is too large", 200, "x".repeat(CALENDAR_BYTES_MAX + 1), {}, "exceeds 1048576 bytes"],
])(
  "returns a one-sentence error that omits the address when the URL %s",
  async (_what, status, text, headers, reason) => {
    const server = await startHttpServer(respondWith(status, text, headers));
    await expect(read({ calendar: `${server.url}/secret-7f` })).rejects.toThrow(`${server.host} ${reason}`);
  },
);

test("reports a missing file", async () => {
  await expect(read({ calendar: join(folder, "no.ics") })).rejects.toThrow("ENOENT");
});

test.each([{ calendar: "oncall.ics" }, { calendar: "ftp://khab/oncall.ics" }, { calendar: "https://a:b@khab/" }, {}])(
  "rejects the configuration %j",
  (config) => {
    expect(dutySchema.safeParse({ type: "duty", ...config }).success).toBe(false);
  },
);
