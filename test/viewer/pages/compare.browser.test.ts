import { beforeAll, expect, test } from "vitest";
import { makeAlert } from "../../support/alerts.js";
import { computeSeed, defineMetric, generateHostNames } from "../../support/emulated-collector.js";
import { describeInChromium, HOSTILE_NAMES, openPages, PHONE } from "../support/browser-pages.js";

const HOSTS = [...generateHostNames(20, "cn"), ...HOSTILE_NAMES];

describeInChromium("comparing hosts", () => {
  const clusters = [
    { name: "khab", hosts: HOSTS, rackSize: 3 },
    { name: "saransk", hosts: generateHostNames(8, "sn") },
  ];
  const pages = openPages(clusters, ({ collector }) => {
    // The fan in cn016 has stopped.
    const fan = defineMetric("fan", "", "", "rpm", (seed) => (seed === computeSeed(15) ? 0 : 5_000 + 100 * seed));
    collector.metrics = [...collector.metrics, fan];
    const labels = { cluster: "khab", host: "cn003" };
    const details = { condition: "cpu_temp > 40", evidence: "cpu_temp = 50 Celsius" };
    collector.alertList = [makeAlert({ labels, trigger: "cpu-too-hot", incident: "i1", ...details })];
  });
  const readChips = () => pages.page.locator("[data-testid=chip] b").allTextContents();
  const readLineNames = () => pages.page.locator("[data-testid=line-names] .name").allTextContents();
  const readRowTitles = () => pages.page.locator("[data-kind=compared] h2").allTextContents();
  const open = async (query: string) => {
    await pages.goto(`/compare?${new URLSearchParams(query)}`);
    await pages.page.locator("[data-kind=common] svg.strip").waitFor();
  };

  beforeAll(() => open("hosts=cn[001-003]&metric=cpu_temp&range=6h"));

  test("each host has a chip, a line and a row, and the last row is the cluster", async () => {
    expect(await readChips()).toEqual(["cn001", "cn002", "cn003"]);
    await expect.poll(async () => (await readLineNames()).sort()).toEqual(["cn001", "cn002", "cn003"]);
    expect((await readRowTitles()).sort()).toEqual(["cn001", "cn002", "cn003", "khab"]);
    expect((await readRowTitles()).at(-1)).toBe("khab");
    expect(await pages.page.locator("[data-kind=common] [data-shape=band] .area").count()).toBe(2);
  });

  test("sorts names by value, and each row shows the change since the previous day", async () => {
    const values = await pages.page.locator("[data-testid=line-names] b").allTextContents();
    const numbers = values.map(Number.parseFloat);
    expect(numbers).toEqual([...numbers].sort((a, b) => b - a));
    const figures = pages.page.locator("[data-testid=figures]").first().locator("> *");
    await expect.poll(() => figures.last().textContent()).toMatch(/^([+−]\d+\.\d|0\.0)$/);
  });

  test("draws the threshold of a firing trigger, and highlights its host", async () => {
    expect(await pages.page.locator("[data-kind=common] .limit-label").textContent()).toMatch(/^cpu-too-hot, limit 40/);
    expect(await pages.page.locator("[data-testid=chip][data-tone=critical] b").textContent()).toBe("cn003");
  });

  test("adds hosts by list, pattern or rack, removes them by button, and shows unknown hosts as dashed chips", async () => {
    const field = pages.page.getByTestId("add-hosts");
    await field.fill("cn*9, cn[019-021]");
    await field.press("Enter");
    await expect.poll(readChips).toEqual(["cn001", "cn002", "cn003", "cn009", "cn019", "cn020", "cn021"]);
    expect(await pages.page.locator("[data-testid=chip][data-unknown] b").textContent()).toBe("cn021");
    await pages.page.getByRole("link", { name: "Remove cn002" }).click();
    await expect.poll(readChips).not.toContain("cn002");
    expect(new URL(pages.page.url()).searchParams.get("hosts")).toBe("cn[001,003,009,019-021]");
    await pages.page.goBack();
    await expect.poll(readChips).toContain("cn002");
    await field.fill("rack 2");
    await field.press("Enter");
    await expect.poll(readChips).toEqual(expect.arrayContaining(["cn004", "cn005", "cn006"]));
  });

  test("clicking a column heading sorts the table", async () => {
    await pages.page.getByTestId("sort-highest").click();
    const highest = pages.page.locator("[data-testid=figures] > :nth-child(3)");
    await expect
      .poll(async () => {
        const numbers = (await highest.allTextContents()).slice(0, -1).map(Number);
        return numbers.every((value, i) => i === 0 || value <= (numbers[i - 1] ?? 0));
      })
      .toBe(true);
  });

  test("with many hosts, labels the three most unusual hosts, lists them first, and draws the rest as a band", async () => {
    await open("metric=fan&range=15m&hosts=cn*");
    const first = (await readRowTitles()).slice(0, 3);
    expect(first[0]).toBe("cn016");
    expect((await readLineNames()).sort()).toEqual(first.sort());
    expect(await pages.page.locator(".band-key").last().textContent()).toContain("17 more hosts");
    expect(await pages.page.locator("[data-kind=common] [data-shape=band] .area").count()).toBe(2);
  });

  test("untrusted names are shown as text, and the values can be downloaded", async () => {
    await open("metric=load_one&range=1h&hosts=*");
    const [hostile = ""] = HOSTILE_NAMES;
    expect(await readRowTitles()).toContain(hostile);
    const download = pages.page.waitForEvent("download");
    await pages.page.getByRole("button", { name: "CSV" }).click();
    expect((await download).suggestedFilename()).toBe("khab-load_one.csv");
    expect(await pages.page.locator("main img").count()).toBe(0);
  });

  test("offers clickable examples when no hosts are selected", async () => {
    await open("metric=load_one");
    await pages.page.getByTestId("example").first().click();
    await expect.poll(async () => (await readChips()).length).toBeGreaterThan(2);
  });

  test("compares hosts in the most recently viewed cluster", async () => {
    await pages.goto("/?cluster=saransk");
    await pages.page.getByRole("link", { name: "Compare", exact: true }).click();
    await pages.page.getByTestId("example").first().click();
    await expect.poll(readChips).toEqual(generateHostNames(6, "sn"));
    await pages.page.getByRole("combobox", { name: "Cluster" }).selectOption("khab");
    await expect.poll(() => pages.page.locator(".compare-band p").first().textContent()).toBe("0 hosts of khab");
  });

  test("fits on a phone without scrolling sideways", async () => {
    await pages.page.setViewportSize(PHONE);
    await open("hosts=cn[001-003],nobody&metric=cpu_temp");
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
  });
});
