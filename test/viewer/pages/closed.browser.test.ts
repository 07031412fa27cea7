/** Pages that only people who have signed in may read. */
import { expect, test } from "vitest";
import type { Me } from "../../../core/control-port/people-response.js";
import { permissionsOf } from "../../../core/model/people/people.js";
import { hostNames } from "../../support/emulated-collector.js";
import { describeInChromium, openPages } from "../support/browser-pages.js";
import { READER } from "../support/fake-control.js";

const SESSION = "s".repeat(43);
const EVA: Me = { ...READER, name: "eva", role: "user", via: "session", permissions: permissionsOf("user") };

describeInChromium("anonymous: none", () => {
  const pages = openPages([{ name: "khab", hosts: hostNames(3) }], ({ control }) => {
    control.who = (headers) => (headers["x-grate-session"] === SESSION ? EVA : { ...READER, permissions: [] });
    control.answer = ({ path }) =>
      path === "/sign-in/link" ? { text: JSON.stringify({ session: SESSION, me: EVA }) } : {};
  });

  test("people sign in first and come back to where they were; signing out closes the pages again", async () => {
    const { page } = pages;
    pages.expectFaults(/status of 401/);
    const path = () => new URL(page.url()).pathname;
    await pages.goto("/alerts?range=6h");
    await page.getByTestId("sign-in").waitFor();
    expect(path()).toBe("/sign-in");
    expect(await page.getByTestId("banner").count()).toBe(0);
    // Like the link in the terminal.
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
