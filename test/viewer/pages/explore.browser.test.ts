import { expect, test } from "vitest";
import { generateHostNames } from "../../support/emulated-collector.js";
import { describeInChromium, HOSTILE_NAMES, openPages, PHONE } from "../support/browser-pages.js";

describeInChromium("exploring with queries", () => {
  const pages = openPages([{ name: "khab", hosts: [...generateHostNames(5, "cn"), ...HOSTILE_NAMES] }]);
  const getEditor = (i = 0) => pages.page.getByTestId("query-editor").nth(i).getByRole("textbox");
  const readLineNames = () => pages.page.locator("[data-testid=line-names] .name").allTextContents();
  const getParameter = (name = "query") => new URL(pages.page.url()).searchParams.get(name);
  const write = async (text: string, i = 0) => {
    await getEditor(i).click();
    await pages.page.keyboard.press("Control+A");
    await pages.page.keyboard.press("Delete");
    await pages.page.keyboard.insertText(text);
  };

  test("clicking an example shows a chart and a table", async () => {
    await pages.goto("/explore?range=1h");
    await pages.page.getByTestId("example").first().click();
    await expect.poll(readLineNames).toHaveLength(5);
    expect(await pages.page.getByTestId("series-row").count()).toBe(5);
  });

  test("autocompletes metric names, disables page shortcuts while typing, and runs the query on Enter", async () => {
    await write("");
    await pages.page.keyboard.type("cpu_te");
    const options = pages.page.locator(".cm-tooltip-autocomplete li");
    await expect
      .poll(async () => {
        // The metric names may arrive after the last letter has been typed.
        await pages.page.keyboard.press("Control+Space");
        return options.count();
      })
      .toBeGreaterThan(0);
    expect(await options.first().textContent()).toContain("cpu_temp");
    // The editor ignores Enter for a moment after the list has appeared.
    await expect
      .poll(async () => {
        await pages.page.keyboard.press("Enter");
        return getEditor().textContent();
      })
      .toBe("cpu_temp");
    await pages.page.keyboard.insertText('{host=~"cn00[12]"}');
    await pages.page.keyboard.press("Enter");
    await expect.poll(getParameter).toBe('cpu_temp{host=~"cn00[12]"}');
    await expect.poll(async () => (await readLineNames()).sort()).toEqual(["cn001", "cn002"]);
    expect(await pages.page.locator("[data-kind=explored] .row-name").innerText()).toMatch(/^Values\s+°C/);
  });

  test("a second query with a different unit gets its own chart", async () => {
    await pages.page.getByTestId("add-query").click();
    await write("sum(load_one)", 1);
    await pages.page.getByTestId("run").click();
    await expect.poll(() => pages.page.locator("[data-kind=explored] svg.strip").count()).toBe(2);
    expect(getParameter("query2")).toBe("sum(load_one)");
    await pages.page.getByRole("button", { name: "Remove query 2" }).click();
    await expect.poll(() => getParameter("query2")).toBeNull();
  });

  test("shows query errors with their position", async () => {
    await write("load_one >> 2");
    await pages.page.keyboard.press("Enter");
    await expect.poll(() => pages.page.getByTestId("query-fault").textContent()).toMatch(/^At character 11: found/);
    await expect.poll(() => pages.page.locator(".cm-lintRange-error").count()).toBe(1);
  });

  test("untrusted names are shown as text, and each host links to its page", async () => {
    await pages.goto(`/explore?${new URLSearchParams({ query: "load_one", range: "1h" })}`);
    const [hostile = ""] = HOSTILE_NAMES;
    await expect.poll(readLineNames).toContain(hostile);
    expect(await pages.page.locator("main img").count()).toBe(0);
    const href = await pages.page.getByRole("link", { name: "cn001" }).first().getAttribute("href");
    expect(href).toContain("/host/khab/cn001");
  });

  test("other pages can embed the same chart as an image", async () => {
    const href = await pages.page.getByRole("link", { name: "Image" }).getAttribute("href");
    expect(href).toContain("/api/v1/chart.png?query=load_one&from=-3600s");
    const other = await pages.newPage();
    await other.setContent(`<img id=good src="${pages.base}${href}"><img id=bad src="${pages.base}/graph.php?g=none">`);
    const measureWidth = (id: string) =>
      other.evaluate((name) => (document.getElementById(name) as HTMLImageElement).naturalWidth, id);
    await expect.poll(() => measureWidth("good")).toBe(600);
    await expect.poll(() => measureWidth("bad")).toBe(470);
    await other.close();
    // The error image is served with status 400, which the browser logs as a problem.
    expect(pages.problems.splice(0)).toEqual([expect.stringContaining("400")]);
  });

  test("fits on a phone without scrolling sideways", async () => {
    await pages.page.setViewportSize(PHONE);
    await pages.page.reload();
    await pages.page.locator("[data-kind=explored] svg.strip").waitFor();
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
  });
});
