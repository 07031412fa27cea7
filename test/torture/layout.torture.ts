/**
 * Opens every page with varying numbers of hosts, racks and alerts, and with long names, and reports unreadable text.
 * `-t "200 hosts.*wall"` runs a subset. SCREENSHOT_DIR=/tmp/screenshots saves a screenshot of each page.
 */

import { join } from "node:path";
import { expect, test } from "vitest";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { makeAlert, makeIncident } from "../support/alerts.js";
import { generateHostNames } from "../support/emulated-collector.js";
import { type BrowserPages, DESKTOP, describeInChromium, openPages, PHONE } from "../viewer/support/browser-pages.js";
import { makeJob } from "../viewer/support/fake-control.js";
import { findTextProblems } from "../viewer/support/text-problems.js";

/** The scenarios to test. Each rack count and alert count is combined with both short and long names. */
const SCENARIOS = [
  [10, 5, 0, "short"],
  [10, 5, 9, "long"],
  [200, 5, 2, "short"],
  [200, 25, 2, "long"],
  [1_000, 25, 9, "short"],
  [5_000, 25, 0, "long"],
] as const;

const WALL_SIZES = [
  { width: 2_560, height: 1_440 },
  { width: 1_280, height: 1_024 },
];
const FEW_METRICS = /^(load_one|cpu_(user|num|temp)|mem_(total|free))$/;
const TRIGGERS = ["cpu-too-hot", "host-down", "memory-nearly-exhausted", "fan-stopped", "disk-filling-up"];

/** Returns a 40-character name that differs from the other names only in the middle. */
const createLongName = (kind: string, i: number) =>
  `physics-${kind}-prod-${String(i + 1).padStart(4, "0")}-infiniband-island`;

for (const [count, racks, alerts, length] of SCENARIOS) {
  const isLong = length === "long";
  const hosts = isLong
    ? Array.from({ length: count }, (_, i) => createLongName("node", i))
    : generateHostNames(count, "cn");
  const rackNames = Array.from({ length: racks }, (_, i) => (isLong ? createLongName("hall", i) : String(i + 1)));
  const cluster = isLong ? createLongName("grid", 0) : "khab";
  const comparedHosts = hosts.slice(0, 40).join();
  const paths = {
    wall: "/?wall=1",
    cluster: "/?",
    why: "/?why=1",
    host: `/host/${cluster}/${hosts[1]}?`,
    jobs: "/jobs?",
    job: `/job/${cluster}/1001?`,
    alerts: "/alerts?",
    compare: `/compare?metric=cpu_temp&hosts=${comparedHosts}`,
    explore: "/explore?query=cpu_temp",
    status: "/status?",
  };

  describeInChromium(`${count} hosts, ${racks} racks, ${alerts} alerts, ${length} names`, () => {
    const pages = openPages([{ name: cluster, hosts, rackSize: count / racks, rackNames }], (started) =>
      populate(started, cluster, hosts, alerts),
    );

    test.each(Object.entries(paths))("all text is readable on the %s page", async (name, path) => {
      const { page } = pages;
      // Without new values, all hosts would be down after 80 s.
      pages.collector.frame();
      const problems: string[] = [];
      const sizes = name === "wall" ? WALL_SIZES : [DESKTOP, PHONE];
      await page.setViewportSize(sizes[0] ?? DESKTOP);
      const [nowS, lengthS] = [Math.floor(pages.nowMs() / 1_000), count > 200 ? 900 : 7_200];
      await pages.goto(`${path}&${name === "why" ? `from=${nowS - 900}&to=${nowS}` : `range=${lengthS / 60}m`}`);
      for (const [i, size] of sizes.entries()) {
        await page.setViewportSize(size);
        await page.emulateMedia({ colorScheme: i === 0 ? "dark" : "light" });
        await settle(pages);
        const found = await findTextProblems(page, [...hosts, ...rackNames]);
        problems.push(...found.map((problem) => `${size.width} px: ${problem}`));
        const folder = process.env["SCREENSHOT_DIR"];
        const file = `${name}-${count}-${length}-${size.width}.png`;
        const clip = { x: 0, y: 0, width: size.width, height: 1_800 };
        if (folder !== undefined) await page.screenshot({ path: join(folder, file), fullPage: true, clip });
      }
      if (problems.length > 0) process.stdout.write(`${[`${count} hosts, ${name}:`, ...problems].join("\n  ")}\n`);
      expect(problems).toEqual([]);
    });
  });
}

/**
 * Adds alerts, and jobs on all hosts. Four of the nine alerts are warnings for the weekly report, and most alerts are
 * on the second host.
 */
function populate(pages: BrowserPages, cluster: string, hosts: readonly string[], alerts: number): void {
  const { collector, control } = pages;
  const nowMs = pages.nowMs();
  // Use long sample intervals, because the emulated collector computes every sample and would take minutes for
  // thousands of hosts.
  collector.sampleEveryMs = hosts.length > 200 ? 300_000 : 120_000;
  if (hosts.length > 10) collector.metrics = collector.metrics.filter(({ meta }) => FEW_METRICS.test(meta.name));
  const size = Math.max(2, hosts.length / 10);
  control.schedulers = [{ source: "slurm", timeMs: nowMs, clusters: [cluster], waiting: { count: 27, reasons: [] } }];
  control.jobs = Array.from({ length: hosts.length / size }, (_, i) =>
    makeJob({
      id: String(1_001 + i),
      cluster,
      name: ["openfoam-wing", "relax.py", "namd-capsid"][i % 3] ?? "",
      hosts: hosts.slice(i * size, (i + 1) * size),
      startMs: nowMs - (0.4 + (i % 4) * 0.6) * HOUR_MS,
    }),
  );
  for (let i = 0; i < alerts; i++) {
    const [trigger = "", host = ""] = [TRIGGERS[i % TRIGGERS.length], hosts[i % 2 === 0 ? 1 : i + 1]];
    const [severity, sending] = i < 5 ? (["critical", "at-once"] as const) : (["warning", "weekly"] as const);
    const firedAtMs = nowMs - (i + 1) * 300_000;
    const common = { trigger: i < 5 ? trigger : `${trigger}-soon`, severity };
    if (common.trigger === "host-down") collector.silence(host, firedAtMs);
    const times = { activeAtMs: firedAtMs, firedAtMs };
    collector.alertList.push(makeAlert({ ...common, ...times, labels: { cluster, host }, incident: `i${i}` }));
    collector.incidentList.push(makeIncident({ ...common, id: `i${i}`, cluster, place: host, sending }));
  }
}

/** Waits until nothing in the viewport is loading and the text has stopped growing. */
async function settle({ page }: BrowserPages): Promise<void> {
  const read = () =>
    page.evaluate(() => {
      const waiting = [...document.querySelectorAll("[data-waiting]")];
      const isLoading = waiting.some(
        (element) => element.checkVisibility() && element.getBoundingClientRect().top < innerHeight,
      );
      return isLoading || document.querySelector("h1") === null ? Number.NaN : document.querySelectorAll("*").length;
    });
  let before = Number.NaN;
  const isSettled = async () => {
    const count = await read();
    const isSame = count === before;
    before = count;
    return isSame;
  };
  await expect.poll(isSettled, { interval: 600, timeout: 180_000 }).toBe(true);
}
