/** Tests pages that only signed-in users may read. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { Me } from "../../../core/control-port/people-response.js";
import { getRolePermissions } from "../../../core/model/people/people.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import { describeInChromium, openPages } from "../support/browser-pages.js";
import { READER } from "../support/fake-control.js";
import { createSessionRequestHeaders } from "../support/session.js";

const SESSION = "s".repeat(43);
const EVA: Me = { ...READER, name: "eva", role: "user", via: "session", permissions: getRolePermissions("user") };

describeInChromium("anonymous: none", () => {
  const pages = openPages([{ name: "khab", hosts: generateHostNames(3) }], ({ control }) => {
    control.identify = (headers) => (headers["x-grate-session"] === SESSION ? EVA : { ...READER, permissions: [] });
    control.respond = ({ path }) =>
      path === "/sign-in/link" ? { text: JSON.stringify({ session: SESSION, me: EVA }) } : {};
  });

  test("requires sign-in, returns users to their original page, and locks the pages again on sign-out", async () => {
    const { page } = pages;
    pages.expectProblems(/status of 401/);
    const getPath = () => new URL(page.url()).pathname;
    await pages.goto("/alerts?range=6h");
    await page.getByTestId("sign-in").waitFor();
    expect(getPath()).toBe("/sign-in");
    expect(await page.getByTestId("banner").count()).toBe(0);
    // Simulate opening the sign-in link that is printed in the terminal.
    await page.evaluate(() => {
      location.hash = "code";
    });
    await page.getByTestId("user").getByText("eva").waitFor();
    await expect.poll(() => page.url()).toBe(`${pages.base}/alerts?range=6h`);
    await expect.poll(() => page.getByTestId("freshness").getAttribute("data-live")).toBe("live");
    await page.getByTestId("user").click();
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.getByTestId("sign-in").waitFor();
  });

  async function openSignedIn() {
    const context = await pages.browser.newContext();
    onTestFinished(() => context.close());
    const page = await context.newPage();
    await page.goto(`${pages.base}/sign-in#code`);
    await page.getByTestId("user").getByText("eva").waitFor();
    return page;
  }

  test("a new tab is signed in for the stream, the query editor and images", async () => {
    const page = await (await openSignedIn()).context().newPage();
    await page.goto(`${pages.base}/explore?query=load_one`);
    await expect.poll(() => page.getByTestId("freshness").getAttribute("data-live")).toBe("live");
    const completion = page.waitForResponse(/\/prometheus\//);
    await page.locator(".cm-content").first().pressSequentially("{");
    expect((await completion).status()).toBe(200);
    const download = page.waitForEvent("download");
    await page.getByRole("link", { name: "Image" }).click();
    expect((await download).suggestedFilename()).toMatch(/^grate-explore\.(png|svg)$/);
  });

  test("a server on another port can neither use the cookie nor plant a session of its own", async () => {
    const page = await openSignedIn();
    const port = Number(new URL(pages.base).port);
    let stolen = "";
    const student = createServer(({ headers }, response) => {
      stolen ||= headers.cookie ?? "";
      // This session is valid, so the page would be signed in if the cookie were accepted.
      const cookie = `${createSessionRequestHeaders(SESSION, port).cookie}; Path=/; Secure; HttpOnly`;
      response.writeHead(200, { "content-type": "text/html", "set-cookie": cookie });
      response.end(`<a href="${pages.base}/sign-in#code" rel="noreferrer">results</a>`);
    }).listen(0, "127.0.0.1");
    onTestFinished(() => student.close().closeAllConnections());
    await once(student, "listening");
    await page.goto(`http://127.0.0.1:${(student.address() as AddressInfo).port}/`);
    expect(stolen).toContain(`__Host-grate-${port}=`);
    expect((await fetch(`${pages.base}/api/v1/overview`, { headers: { cookie: stolen } })).status).toBe(401);

    await page.getByRole("link", { name: "results" }).click();
    await page.getByText("grate sign-in", { exact: true }).waitFor();
    await page.getByText("Another site has opened this sign-in link").waitFor();
    await page.getByRole("button", { name: "Sign in with the link", exact: true }).click();
    await page.getByTestId("user").getByText("eva").waitFor();
  });
});
