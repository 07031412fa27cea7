import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { createLogger } from "../../../core/base/log.js";
import { sourcesSchema } from "../../../sensors/config.js";
import type { AccessConfig } from "../../../sensors/openmetrics/access.js";
import type { OpenMetricsConfig } from "../../../sensors/openmetrics/config.js";
import { OpenMetricsSource } from "../../../sensors/openmetrics/openmetrics-source.js";
import { respondWith, startHttpServer } from "../../support/http-server.js";
import { RecordingSink } from "../../support/recording-sink.js";
import { idleSignal, scrapeWith, useTestFolder } from "./scrape-support.js";

const SECRET = "s3cret-of-the-test";
const { getFolder, writeTestFile } = useTestFolder();

const formatBasicAuth = (password: string) => `Basic ${Buffer.from(`grate:${password}`).toString("base64")}`;

test.each<[string, (path: string) => AccessConfig, (secret: string) => string]>([
  ["a password", (path) => ({ "basic-auth": { user: "grate", password: { file: path } } }), formatBasicAuth],
  ["a token", (path) => ({ "bearer-token": { file: path } }), (token) => `Bearer ${token}`],
])("sends %s and immediately picks up changes to the secret file", async (_what, config, header) => {
  const server = await startHttpServer(respondWith(200, "a 1\n"));
  const path = writeTestFile("secret", "old\n");
  const scrape = scrapeWith(config(path));
  await scrape(server.url, idleSignal);
  writeTestFile("secret", "n:ew\n");
  await scrape(server.url, idleSignal);
  expect(server.received.map(({ headers }) => headers.authorization)).toEqual([header("old"), header("n:ew")]);
});

test("does not send credentials to a redirect target", async () => {
  const other = await startHttpServer();
  const server = await startHttpServer(respondWith(302, "", { location: other.url }));
  const scrape = scrapeWith({ "bearer-token": { file: writeTestFile("secret", SECRET) } });
  await expect(scrape(server.url, idleSignal)).rejects.toMatchObject({
    problem: "redirects to another address, which is not followed (HTTP 302)",
  });
  expect(other.received).toEqual([]);
});

test.each<[string, (path: string) => AccessConfig, string | undefined, string]>([
  ["no password", (path) => ({ "basic-auth": { user: "u", password: { file: path } } }), undefined, "cannot read the"],
  ["two lines", (path) => ({ "bearer-token": { file: path } }), `${SECRET}\n${SECRET}`, "expected a single line in"],
  ["a blank", (path) => ({ "bearer-token": { file: path } }), `${SECRET} x`, "printable ASCII without spaces"],
  ["no authority", (path) => ({ ca: path }), undefined, "cannot read ca: ENOENT"],
  ["text", (path) => ({ ca: path }), SECRET, "cannot use ca: expected certificates in PEM format in"],
])(
  "reports the file name and skips the request when a credential or CA file has %s",
  async (what, config, text, reason) => {
    const server = await startHttpServer();
    const path = text === undefined ? join(getFolder(), "missing") : writeTestFile(what, text);
    const error: unknown = await scrapeWith(config(path))(server.url, idleSignal).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ problem: expect.stringContaining("is not scraped (cannot") });
    expect(String(error)).toContain(reason);
    expect(String(error)).not.toContain(SECRET);
    expect(server.received).toEqual([]);
  },
);

test("does not show a rejected password in the health status or the log", async () => {
  const server = await startHttpServer(respondWith(401, SECRET));
  const lines: string[] = [];
  const access = { "basic-auth": { user: "grate", password: { file: writeTestFile("secret", SECRET) } } };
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
  expect(server.received[0]?.headers.authorization).toBe(formatBasicAuth(SECRET));
  const output = JSON.stringify(source.health()) + lines.join("");
  expect(lines.join("")).toContain("HTTP 401");
  for (const secret of [SECRET, formatBasicAuth(SECRET).slice(6)]) expect(output).not.toContain(secret);
});
