/** Tests pages that only signed-in users may read. */
import { expect, test } from "vitest";
import type { Me } from "../../../core/control-port/people-response.js";
import { getRolePermissions } from "../../../core/model/people/people.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import { describeInChromium, openPages } from "../support/browser-pages.js";
import { READER } from "../support/fake-control.js";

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
});
