import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { createLogger } from "../../../core/base/log.js";
import { sourcesSchema } from "../../../sensors/config.js";
import { type AccessConfig, createAccess } from "../../../sensors/openmetrics/access.js";
import type { OpenMetricsConfig } from "../../../sensors/openmetrics/config.js";
import { OpenMetricsSource } from "../../../sensors/openmetrics/openmetrics-source.js";
import { createScrape } from "../../../sensors/openmetrics/scrape.js";
import { answering, httpServer } from "../../support/http-server.js";
import { RecordingSink } from "../../support/recording-sink.js";

const SECRET = "s3cret-of-the-test";
const never = new AbortController().signal;
const scrapeWith = (config: AccessConfig) =>
  createScrape({
    clock: systemClock,
    timeoutMs: 5_000,
    sizeLimitBytes: 1_000,
    tls: undefined,
    access: createAccess(config),
  });

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "grate-access-"));
});
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

const basic = (password: string) => `Basic ${Buffer.from(`grate:${password}`).toString("base64")}`;

test.each<[string, (path: string) => AccessConfig, (secret: string) => string]>([
  ["a password", (path) => ({ "basic-auth": { user: "grate", password: { file: path } } }), basic],
  ["a token", (path) => ({ "bearer-token": { file: path } }), (token) => `Bearer ${token}`],
])("%s is sent, and a new one is used at once", async (_what, config, header) => {
  const server = await httpServer(answering(200, "a 1\n"));
  const path = file("secret", "old\n");
  const scrape = scrapeWith(config(path));
  await scrape(server.url, never);
  file("secret", "n:ew\n");
  await scrape(server.url, never);
  expect(server.received.map(({ headers }) => headers.authorization)).toEqual([header("old"), header("n:ew")]);
});

test("the target of a redirect does not get the password", async () => {
  const other = await httpServer();
  const server = await httpServer(answering(302, "", { location: other.url }));
  const scrape = scrapeWith({ "bearer-token": { file: file("secret", SECRET) } });
  await expect(scrape(server.url, never)).rejects.toMatchObject({
    fault: "redirects to another address, which is not followed (HTTP 302)",
  });
  expect(other.received).toEqual([]);
});

test.each<[string, (path: string) => AccessConfig, string | undefined, string]>([
  ["no password", (path) => ({ "basic-auth": { user: "u", password: { file: path } } }), undefined, "cannot read the"],
  ["two lines", (path) => ({ "bearer-token": { file: path } }), `${SECRET}\n${SECRET}`, "expected a single line in"],
  ["a blank", (path) => ({ "bearer-token": { file: path } }), `${SECRET} x`, "printable ASCII without blanks"],
  ["no authority", (path) => ({ ca: path }), undefined, "cannot read ca: ENOENT"],
  ["text", (path) => ({ ca: path }), SECRET, "cannot use ca: expected certificates in PEM form in"],
])("a file with %s: no request is sent, and the fault names the file", async (what, config, text, reason) => {
  const server = await httpServer();
  const path = text === undefined ? join(folder, "missing") : file(what, text);
  const error: unknown = await scrapeWith(config(path))(server.url, never).catch((reason: unknown) => reason);
  expect(error).toMatchObject({ fault: expect.stringContaining("is not asked (cannot") });
  expect(String(error)).toContain(reason);
  expect(String(error)).not.toContain(SECRET);
  expect(server.received).toEqual([]);
});

test("neither health nor log shows the password that an exporter rejects", async () => {
  const server = await httpServer(answering(401, SECRET));
  const lines: string[] = [];
  const access = { "basic-auth": { user: "grate", password: { file: file("secret", SECRET) } } };
  const common = { name: "nodes", type: "openmetrics", cluster: "khab" };
  const [config] = sourcesSchema.parse([{ ...common, ...access, targets: server.host, every: "1s" }]);
  const logger = createLogger("test", "trace", { write: (line: string) => void lines.push(line) });
  const source = new OpenMetricsSource(config as OpenMetricsConfig, {
    sink: new RecordingSink(),
    clock: systemClock,
    logger,
  });
  await source.start();
  onTestFinished(() => source.stop());
  await vi.waitFor(() => expect(source.health().message).toContain("(HTTP 401)"), 5_000);
  expect(server.received[0]?.headers.authorization).toBe(basic(SECRET));
  const shown = JSON.stringify(source.health()) + lines.join("");
  expect(lines.join("")).toContain("HTTP 401");
  for (const secret of [SECRET, basic(SECRET).slice(6)]) expect(shown).not.toContain(secret);
});
