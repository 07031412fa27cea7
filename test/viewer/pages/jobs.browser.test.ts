/** Tests how jobs are shown on the jobs, cluster and host pages. */

import { beforeAll, describe, expect, test } from "vitest";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { makeAlert } from "../../support/alerts.js";
import { defineMetric, EMULATED_METRICS, generateHostNames } from "../../support/emulated-collector.js";
import { DESKTOP, describeInChromium, HOSTILE_NAMES, openPages, PHONE } from "../support/browser-pages.js";
import { makeJob } from "../support/fake-control.js";

const HOSTS = generateHostNames(12, "cn");
const [HOSTILE = ""] = HOSTILE_NAMES;

describeInChromium("jobs", () => {
  const pages = openPages([{ name: "khab", hosts: HOSTS, rackSize: 6 }], (opened) => {
    const { collector, control } = opened;
    const nowMs = opened.nowMs();
    collector.metrics = [
      ...EMULATED_METRICS.filter(({ meta }) => meta.name !== "load_one"),
      // About half of the hosts are busy.
      defineMetric("load_one", "load", "Load", " ", (seed) => (seed < 0.5 ? 0.2 : 30), { tmaxS: 70 }),
      defineMetric("node_cores_allocated", "", "", "", () => 32),
    ];
    const labels = { cluster: "khab", host: "cn002" };
    const hot = { condition: "cpu_temp > 30", evidence: "cpu_temp = 50 Celsius", firedAtMs: nowMs - HOUR_MS };
    collector.alertList = [makeAlert({ labels, incident: "i1", ...hot })];
    const reasons = [
      { reason: "Priority", count: 900 },
      { reason: "x".repeat(200), count: 1 },
    ];
    control.schedulers = [
      { source: "slurm", kind: "slurm", timeMs: nowMs, clusters: ["khab"], waiting: { count: 1_204, reasons } },
    ];
    collector.silence("cn011", nowMs - HOUR_MS);
    collector.silence("cn012", nowMs - HOUR_MS, true);
    const relaxJob = { id: "48213", name: "relax.py", user: "gweber", hosts: HOSTS.slice(0, 5) };
    control.jobs = [
      makeJob({ ...relaxJob, startMs: nowMs - 5 * HOUR_MS, usedShares: [0.97, 0.01, 0.01, 0.01, 0.01] }),
      makeJob({ id: "48100", name: HOSTILE, hosts: ["cn007"], startMs: nowMs - 9 * HOUR_MS, usedShares: [0.02] }),
      makeJob({ id: "48099", hosts: ["cn008"], startMs: nowMs - 9 * HOUR_MS, endMs: nowMs - 7 * HOUR_MS }),
      makeJob({ id: "31", hosts: ["cn008"], startMs: nowMs - 99 * HOUR_MS, endMs: nowMs - 90 * HOUR_MS }),
    ];
    control.idle = HOSTS.slice(1, 5).map((host) => ({
      cluster: "khab",
      host,
      jobs: ["48213"],
      sinceMs: 0,
      reason: "blocked",
      words: { blocked: 3 },
      evidence: [{ measure: "storage", words: { operations: 2 } }],
    }));
    collector.restart();
  });
  const getByTestId = (name: string) => pages.page.getByTestId(name);
  const readText = async (name: string) => (await getByTestId(name).first().innerText()).replace(/\s+/g, " ");
  const getPath = () => new URL(pages.page.url()).pathname;
  const getJobBlock = (job: string) => pages.page.locator(`[data-testid=job-block][data-job="${job}"]`).first();
  const open = async (overrides = "") => {
    await pages.goto(`/jobs?range=24h${overrides}`);
    await getByTestId("job-blocks").waitFor();
  };

  describe("on the jobs page", () => {
    beforeAll(() => open());

    test("shows the job count, the allocated cores, and the most wasteful jobs", async () => {
      expect(await readText("job-counts")).toBe("2 running, 1 ended");
      expect(await readText("jobs-waiting")).toMatch(/^1,204 waiting: Priority 900, x{200} 1$/);
      await pages.page.locator("[data-kind=cores] svg.strip").waitFor();
      expect(await pages.page.locator("[data-kind=cores] .legend").innerText()).toMatch(/allocated 100/);
      expect(await readText("waste")).toMatch(/^relax\.py 2\d h gweber, 5 hosts 20 % used$/);
    });

    test("marks hosts that were down, whether planned or not", async () => {
      await pages.page.locator("[data-testid=silent-hosts][data-painted]").waitFor();
      const texts = "Jobs on their hosts; 1 host was down; 1 host was in planned downtime";
      expect(await getByTestId("job-blocks").getAttribute("aria-label")).toBe(texts);
      expect(await pages.page.locator(".job-legend").innerText()).toMatch(/down\s+planned downtime$/);
    });

    test("clicking a job opens its page, which shows bars, the cause, the command, hosts and an email link", async () => {
      await getJobBlock("48213").click();
      await getByTestId("job-findings").waitFor();
      expect(pages.page.url()).toBe(`${pages.base}/job/khab/48213`);
      expect(await readText("range-default")).toBe("Whole job");
      expect(await readText("job-findings")).toMatch(
        /cn002 is blocked: 3 processes .* cn\[003-005\]\. .* 2 operations\/s .*Check whether .* scancel 48213/,
      );
      await expect.poll(() => getByTestId("job-host").count()).toBe(4);
      expect((await getByTestId("job-bar").allInnerTexts()).join().replace(/\s+/g, " ")).toMatch(
        /^CPU 20 %.*,Memory \d+ %.*,Time 21 %/,
      );
      const mail = decodeURIComponent((await getByTestId("write-to").getAttribute("href")) ?? "");
      expect(mail).toMatch(/^mailto:gweber\?subject=Your job 48213 [\s\S]*is blocked[\s\S]*\/job\/khab\/48213$/);
    });

    test("opens a job with the arrow keys and Enter, and renders an untrusted name as text", async () => {
      await open();
      await getJobBlock("48213").focus();
      await pages.page.keyboard.press("ArrowRight");
      await pages.page.keyboard.press("Enter");
      await pages.page.locator("[data-testid=job-page][data-job='48100']").waitFor();
      expect(await pages.page.locator("h1").innerText()).toBe(HOSTILE);
      expect(await pages.page.locator("main img").count()).toBe(0);
    });

    test("filters are kept in the URL, and apply to both the blocks and the table", async () => {
      await open("&state=idle");
      await expect.poll(() => getByTestId("job-row").count()).toBe(1);
      expect(await getByTestId("job-block").count()).toBe(1);
      await getByTestId("show-ended").click();
      await expect.poll(() => readText("job-row")).toMatch(/^48099 solve completed/);
      await pages.page.getByRole("searchbox").fill("nobody");
      await pages.page.getByText("No matching jobs in this range").waitFor();
    });

    test("a link without a cluster shows the job with its own time range, and an unknown job is reported", async () => {
      await pages.goto("/job/31");
      expect(await readText("range-default")).toBe("Whole job");
      pages.expectProblems(/status of 404/);
      await pages.goto("/job/khab/32");
      expect(await readText("not-found")).toMatch(/^Job 32 not found/);
    });
  });

  describe("on the cluster page", () => {
    beforeAll(async () => {
      // Without a new frame, the hosts may have gone silent by now.
      pages.collector.frame();
      await pages.goto("/?range=6h");
      await getByTestId("job-name").first().waitFor();
    });

    test("shows allocated cores in the CPU chart legend", async () => {
      await expect.poll(() => pages.page.locator("[data-kind=cpu] .legend").innerText()).toMatch(/allocated 100/);
    });

    test("marks a host that is allocated but idle, and shows its job", async () => {
      await pages.page.locator("[data-testid=host-cell][aria-label$=cn001]").hover();
      const card = await readText("host-card");
      expect(card).toMatch(/load_one 0\.2 of 32 cores, allocated but idle now Job 48213 relax\.py gweber/);
      expect(card).toContain("1 of 5 hosts in use");
      await getByTestId("pointed-job").first().waitFor({ state: "attached" });
      expect(await readText("held-counts")).toMatch(/^2 jobs, 6 hosts allocated, \d idle, 4 free, 2 down$/);
    });

    test("a job's name links to its page", async () => {
      await pages.page.getByRole("link", { name: "relax.py" }).click();
      await getByTestId("job-page").waitFor();
      expect(getPath()).toBe("/job/khab/48213");
    });
  });

  test("a host shows its jobs in a row, and is compared with the other hosts of its job", async () => {
    await pages.goto("/host/khab/cn002?range=6h");
    expect(await readText("host-jobs")).toMatch(/^Jobs relax\.py 48213 · gweber · 5 hosts 48213 since \d\d:\d\d, 5 h/);
    const hot = pages.page.locator("[data-metric=cpu_temp]").first();
    await expect.poll(() => hot.innerText()).toContain("4 hosts in the same job");
    const compare = await hot.getByRole("link", { name: "compare" }).getAttribute("href");
    expect(new URL(compare ?? "", pages.base).searchParams.get("hosts")).toBe("cn[001-005]");
  });

  test.each([
    ["48213", "/job/khab/48213"],
    ["gweb", "/jobs?find=gweber"],
    ["31", "/job/31"],
  ])("searching for %s opens %s", async (text, wanted) => {
    await pages.goto("/alerts");
    await getByTestId("search").fill(text);
    await getByTestId("found").first().click();
    await expect.poll(() => pages.page.url()).toBe(pages.base + wanted);
  });

  test("each run of a requeued job has its own page, which lists the other runs", async () => {
    const { control } = pages;
    const [known, nowMs] = [control.jobs, pages.nowMs()];
    const first = makeJob({ id: "500", hosts: ["cn009"], startMs: nowMs - 4 * HOUR_MS, endMs: nowMs - 3 * HOUR_MS });
    control.jobs = [makeJob({ id: "500", hosts: ["cn010"], startMs: nowMs - HOUR_MS }), first];
    for (const host of ["cn009", "cn010"]) {
      await pages.goto(`/host/khab/${host}?range=6h`);
      await getByTestId("host-jobs").locator("a").first().click();
      await getByTestId("other-runs").getByRole("link", { name: "500" }).waitFor();
      expect(await pages.page.locator(".job-head").innerText()).toContain(host);
    }
    control.jobs = known;
  });

  test("a hidden job shows only its hosts and usage, and has no page", async () => {
    const { control } = pages;
    const [known, startMs] = [control.jobs, pages.nowMs() - 5 * HOUR_MS];
    const hidden = { name: "", user: "", account: "", isHidden: true } as const;
    control.jobs = ["k3y", "0ther"].map((key, i) =>
      makeJob({ ...hidden, id: key, hosts: HOSTS.slice(3 * i, 3 * i + 3), startMs, usedShares: [0.97, 0.01, 0.01] }),
    );
    await open();
    expect(await readText("job-counts")).toBe("2 running, 0 ended");
    expect(await readText("waste")).toMatch(/^private \d+ h 3 hosts 33 % used$/);
    expect([await getByTestId("job-block").count(), await pages.page.locator("main a[href*='/job/']").count()]).toEqual(
      [2, 0],
    );
    expect(await pages.page.locator("main").innerText()).not.toMatch(/k3y|0ther/);
    control.jobs = known;
  });

  test("thousands of running jobs are all counted, and search finds the oldest", async () => {
    const { control } = pages;
    const [known, nowMs] = [control.jobs, pages.nowMs()];
    control.jobs = Array.from({ length: 3_000 }, (_, i) =>
      makeJob({
        id: String(9_000 + i),
        hosts: ["cn001"],
        startMs: nowMs - HOUR_MS - i,
        user: i < 2_999 ? "eva" : "zoe",
      }),
    );
    await open();
    expect(await readText("job-counts")).toBe("3,000 running, 0 ended");
    expect(await getByTestId("job-block").count()).toBe(500);
    await getByTestId("search").fill("zoe");
    await expect.poll(() => readText("found")).toBe("zoe 1 job");
    control.jobs = known;
  });

  test("the pages fit on a phone, and do not break names in the table", async () => {
    await pages.page.setViewportSize(PHONE);
    await pages.goto("/job/khab/48213");
    await getByTestId("job-host").first().waitFor();
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
    await open();
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
    const linesPx = await getByTestId("job-row")
      .locator("b")
      .evaluateAll((all) => all.map((entry) => entry.clientHeight));
    expect(Math.max(...linesPx)).toBeLessThan(30);
    await pages.page.setViewportSize(DESKTOP);
  });

  test("without a scheduler or the token, the jobs page shows setup instructions and other pages show no jobs", async () => {
    const { control } = pages;
    [control.jobs, control.schedulers] = [[], []];
    await pages.goto("/");
    await pages.page.locator("canvas[data-painted]").waitFor();
    await pages.page.keyboard.press("g");
    await pages.page.keyboard.press("j");
    expect(await readText("no-scheduler")).toMatch(/^No scheduler .*type: scheduler/);
    control.isOpen = false;
    await pages.page.reload();
    expect(await readText("no-scheduler")).toContain("--state");
    await pages.goto("/host/khab/cn002");
    await pages.page.locator("[data-kind=cpu] svg.strip").waitFor();
    expect(await getByTestId("host-jobs").count()).toBe(0);
  });
});
