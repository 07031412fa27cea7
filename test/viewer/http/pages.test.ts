import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { isAllowedHost } from "../../../core/net/browser-guard.js";
import { FAKE_PAGE, FAKE_SCRIPT } from "../support/fake-public.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
beforeAll(async () => {
  viewer = await makeViewerApp();
});
afterAll(() => viewer.close());

const inject = (
  url: string,
  headers: Record<string, string> = {},
  method: "GET" | "POST" | "HEAD" | "DELETE" = "GET",
) => viewer.app.inject({ method, url, headers: { host: "localhost:8660", ...headers } });

describe("pages", () => {
  // The path is relative to the browser's URL, because a proxy may serve the viewer under any path.
  test.each([
    ["/", "./assets"],
    ["/alerts", "./assets"],
    ["/host/khab/node001", "../../assets"],
    ["/host/a%2Fb/%3Cx%3E?range=6h/7/8", "../../assets"],
  ])("%s serves the page, with its script in %s", async (url, assets) => {
    const response = await inject(url, { accept: "text/html" });
    expect(response.statusCode).toBe(200);
    expect(response.body).toBe(FAKE_PAGE.replace("./assets", assets));
    expect(response.headers["content-type"]).toContain("text/html");
    expect(response.headers["cache-control"]).toBe("no-cache");
  });

  test("returns a 404 for unknown paths, with HTML for browsers and JSON for other clients", async () => {
    const page = await inject("/nothing/here", { accept: "text/html,*/*" });
    expect(page.statusCode).toBe(404);
    expect(page.body).toBe(FAKE_PAGE.replace("./assets", "../assets"));
    const problem = await inject("/api/v1/nothing", { accept: "text/html,*/*" });
    expect(problem.statusCode).toBe(404);
    expect(problem.headers["content-type"]).toContain("application/problem+json");
  });

  test("assets can be cached forever and are sent compressed", async () => {
    const compressed = await inject("/assets/index-abc.js", { "accept-encoding": "gzip" });
    expect(compressed.statusCode).toBe(200);
    expect(compressed.headers["content-encoding"]).toBe("gzip");
    expect(compressed.headers["cache-control"]).toBe("public, max-age=31536000, immutable");
    expect(compressed.rawPayload.length).toBeLessThan(FAKE_SCRIPT.length / 4);
    expect((await inject("/assets/index-abc.js")).body).toBe(FAKE_SCRIPT);
  });

  test.each([
    "/assets/../index.html",
    "/assets/%2e%2e/index.html",
    "/assets/..%2findex.html",
    "/assets/.hidden",
    "/assets/",
    "/assets//etc/passwd",
    "/assets/index-abc.js%00",
  ])("blocks path traversal out of the assets directory: %s", async (url) => {
    const response = await inject(url);
    expect(response.statusCode).toBeGreaterThanOrEqual(400);
    expect(response.statusCode).toBeLessThan(500);
    expect(response.body).not.toContain("root:");
  });
});

describe("every response", () => {
  test.each(["/", "/assets/index-abc.js", "/api/v1/overview", "/api/v1/nothing", "/nothing"])(
    "has the security headers: %s",
    async (url) => {
      const { headers } = await inject(url);
      const policy = String(headers["content-security-policy"]);
      for (const rule of ["default-src 'self'", "script-src 'self'", "frame-ancestors 'none'", "object-src 'none'"]) {
        expect(policy).toContain(rule);
      }
      expect(policy).not.toContain("unsafe");
      // Over plain HTTP, this directive would stop the page from loading anything.
      expect(policy).not.toContain("upgrade-insecure-requests");
      expect(headers["strict-transport-security"]).toBeUndefined();
      expect(headers["x-content-type-options"]).toBe("nosniff");
      expect(headers["x-frame-options"]).toBe("DENY");
      expect(headers["referrer-policy"]).toBe("same-origin");
    },
  );
});

describe("rejected requests", () => {
  test.each(["POST", "DELETE"] as const)("rejects the %s method", async (method) => {
    const response = await inject("/api/v1/overview", {}, method);
    expect(response.statusCode).toBe(405);
    expect(response.headers["allow"]).toBe("GET, HEAD");
  });

  test("rejects an unrecognized host name to prevent DNS rebinding", async () => {
    const response = await inject("/api/v1/overview", { host: "evil.example" });
    expect(response.statusCode).toBe(421);
    expect(response.json()).toMatchObject({ detail: expect.stringContaining("viewer.names") });
    expect((await inject("/api/v1/overview", { host: "Monitor.Example.org:8660" })).statusCode).toBe(200);
  });

  test.each([
    ["/api/v1/overview", "empty", 403],
    ["/api/v1/overview", "image", 403],
    ["/prometheus/api/v1/query?query=1", "image", 403],
    ["/alerts", "document", 200],
    ["/alerts", "empty", 403],
    ["/api/v1/chart.svg?query=1", "image", 200],
    ["/api/v1/chart.svg?query=1", "script", 403],
    ["/graph.php?c=khab&g=load_report", "image", 200],
  ])("a cross-site request for %s as %s gets %i", async (path, destination, status) => {
    for (const site of ["cross-site", "same-site"]) {
      const headers = { "sec-fetch-site": site, "sec-fetch-dest": destination };
      expect((await inject(path, headers)).statusCode).toBe(status);
    }
    expect((await inject(path, { "sec-fetch-site": "same-origin" })).statusCode).not.toBe(403);
  });

  test("responds to HEAD without opening a stream", async () => {
    expect((await inject("/api/v1/overview", {}, "HEAD")).statusCode).toBe(200);
    expect((await inject("/api/v1/events", {}, "HEAD")).statusCode).toBe(404);
  });
});

describe("the Host header", () => {
  const names = new Set(["mon.example.org"]);
  test.each([
    ["127.0.0.1:8660", true],
    ["10.1.2.3", true],
    ["[::1]:8660", true],
    ["localhost", true],
    ["mine.localhost:1", true],
    ["MON.example.org:8660", true],
    ["mon.example.org.", true],
    ["evil.example", false],
    ["127.0.0.1.evil.example", false],
    ["localhost.evil.example", false],
    ["[zz::1]", false],
    ["", false],
    ["mon.example.org, evil", false],
    ["user@mon.example.org", false],
    ["2130706433", false],
  ])("checks %s (allowed: %s)", (header, isAllowed) => {
    expect(isAllowedHost(header, names)).toBe(isAllowed);
  });
});

test.each([
  ["/prometheus/api/v1/query?query=up", 403],
  ["/%61pi/v1/chart?query=up&from=-1h&step=1m", 403],
  ["/api/v1/chart.svg?query=up", 200],
  ["/graph.php?c=khab&g=load_report", 200],
  ["/", 200],
])("a cross-site request for %s gets %i", async (url, status) => {
  const headers = { "sec-fetch-site": "cross-site", "sec-fetch-dest": "image" };
  const response = await viewer.app.inject({ url, headers });
  expect(response.statusCode === 403 ? 403 : 200).toBe(status);
  expect((await viewer.app.inject({ url, headers: { "sec-fetch-site": "same-origin" } })).statusCode).not.toBe(403);
});
