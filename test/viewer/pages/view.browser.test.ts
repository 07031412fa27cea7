import { expect, test } from "vitest";
import { generateHostNames } from "../../support/emulated-collector.js";
import { describeInChromium, openPages, PHONE } from "../support/browser-pages.js";

const TITLE = '<img src=x onerror=document.title="hacked">';

describeInChromium("a custom view", () => {
  const pages = openPages([{ name: "khab", hosts: generateHostNames(3, "cn") }]);
  const readTitles = () => pages.page.locator("[data-testid=pinned] h2").allTextContents();
  const pin = async (choice: string) => {
    await pages.page.getByTestId("pin").first().click();
    await pages.page.getByTestId("pin-choices").getByRole("button", { name: choice }).click();
    await pages.page.waitForURL(/\/view\?/);
  };

  test("starts with one pinned chart and allows adding more", async () => {
    await pages.goto("/explore?query=load_one&range=6h");
    await pin("New view");
    await expect.poll(readTitles).toEqual(["load_one"]);
    await pages.goto("/explore?query=avg(cpu_user)&query2=avg(cpu_system)&range=6h");
    await pin("Untitled view");
    await expect.poll(readTitles).toEqual(["load_one", "avg(cpu_user), avg(cpu_system)"]);
    expect(new URL(pages.page.url()).searchParams.get("range")).toBe("6h");
  });

  test("titles and order can be changed, and are kept in the URL", async () => {
    await pages.page.getByTestId("edit").click();
    await pages.page.getByTestId("view-title").fill(TITLE);
    await pages.page.getByTestId("view-title").press("Enter");
    await pages.page.getByRole("textbox", { name: "Chart title" }).first().fill("Load");
    await pages.page.getByRole("button", { name: "Up" }).last().click();
    await expect.poll(readTitles).toEqual(["avg(cpu_user), avg(cpu_system)", "Load"]);
    await pages.page.getByRole("button", { name: "Remove" }).first().click();
    await expect.poll(readTitles).toEqual(["Load"]);
    await pages.page.reload();
    await expect.poll(readTitles).toEqual(["Load"]);
    expect(await pages.page.locator("h1").textContent()).toBe(TITLE);
    expect(await pages.page.locator("main img").count()).toBe(0);
  });

  test("anyone with the URL can open a view, but the view is saved only in the browser that created it", async () => {
    const other = await pages.newPage();
    await other.goto(pages.page.url());
    await other.locator("[data-testid=pinned] svg.strip").waitFor();
    await other.close();
    await pages.goto("/view");
    const links = pages.page.getByTestId("views").locator("li a");
    await expect.poll(() => links.allTextContents()).toEqual([TITLE]);
    await links.click();
    await expect.poll(readTitles).toEqual(["Load"]);
  });

  test("a chart that cannot be drawn shows the reason, and the others are still displayed", async () => {
    await pages.goto(`/view?${new URLSearchParams({ q1: "load_one >", q2: "load_one" })}`);
    await pages.page.locator("[data-testid=pinned] svg.strip").waitFor();
    expect(await pages.page.locator(".strip-note").textContent()).toContain("found the end of the query");
  });

  test("fits on a phone without scrolling sideways", async () => {
    await pages.page.setViewportSize(PHONE);
    await pages.page.reload();
    await pages.page.locator("[data-testid=pinned] svg.strip").waitFor();
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
  });
});
