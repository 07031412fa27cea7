/**
 * Tests the whole pipeline with real programs. Three gmonds use multicast, and the collector both joins their group and
 * polls them. An alert sends an email and runs a command, the collector is killed and restarted, and the results are
 * checked in a browser. The gmonds must not be affected.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { launchBrowser } from "../support/rig/browser.js";
import { eventually } from "../support/rig/eventually.js";
import { type ParsedHost, type ParsedMetric, parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { runGmetric, startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { parseHistorySamples } from "../support/rig/history.js";
import { type Mail, type MailSink, startMailSink } from "../support/rig/mail-sink.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess } from "../support/rig/process.js";
import { get, sendRequestIn } from "../support/rig/request.js";

const SMTP_PORT = 2525;

const CONFIG = `
spill-every: 10s
sources:
  - { name: poll, type: ganglia-xml, address: ["10.77.0.11:8649", "10.77.0.12:8649"], every: 2s }
  - { name: channel, type: ganglia-udp, cluster: rig, listen: "239.2.11.71:8649", interface: br0, metadata-from: "10.77.0.11:8649" }
receivers:
  ops: { type: email, smtp: "smtp://127.0.0.1:${SMTP_PORT}", from: grate@rig.example, to: [root@rig.example] }
notifications: { group-wait: 1s, cleared-for: 1s }
commands:
  note: { run: ["/bin/echo", "{{host}}", "by", "{{trigger}}"], timeout: 5s, hosts: "10.77.0.[11-13]" }
triggers:
  - name: cpu-too-hot
    when: cpu_temp > 70
    for: 3s
    recover: cpu_temp < 65
    severity: critical
    on: { cluster: rig, host: "*" }
    notify: [ops]
  - name: cpu-note
    when: cpu_temp > 70
    for: 3s
    recover: cpu_temp < 65
    severity: warning
    run: [note]
`;

describeWithPeers(
  "from gmond to mail and browser",
  ["gmond", "gmetric", "/etc/ganglia/conf.d/mod_io.conf", "ip", "chromium-headless-shell"],
  () => {
    const folder = mkdtempSync(join(tmpdir(), "grate-e2e-"));
    const screenshots = join(import.meta.dirname, "../../test-results/screenshots");
    const running: RunningProcess[] = [];
    let rig: Rig;
    let gmondFile: string;
    let collector: RunningProcess;
    let sink: MailSink;
    let browser: Browser;
    let page: Page;

    const start = (process: RunningProcess) => {
      running.push(process);
      return process;
    };
    const getFirstHost = () => rig.hosts[0] as Rig["hosts"][number];
    const fetchGmondDocument = (address: string) => sendRequestIn(rig.bridge, address, 8649);
    const fetchGrateDocument = () => sendRequestIn(rig.bridge, "127.0.0.1", 8661);
    const query = (line: string) => sendRequestIn(rig.bridge, "127.0.0.1", 8662, line);
    const listMails = () => sink.mails();
    const startCollector = () =>
      start(
        startGrate(["collector", "-c", join(folder, "grate.yaml"), "--state", join(folder, "state")], {
          namespace: rig.bridge,
        }),
      );
    const sendTemperature = (value: string) =>
      runGmetric(getFirstHost().namespace, gmondFile, { name: "cpu_temp", value, type: "float", units: "Celsius" });

    beforeAll(async () => {
      mkdirSync(screenshots, { recursive: true });
      rig = makeRig(3);
      gmondFile = writeGmondConfig(folder, "rig");
      running.push(...(await startGmondGroup(rig, rig.hosts, gmondFile)));
      sink = startMailSink(rig.bridge, SMTP_PORT);
      running.push(sink);
      writeConfig(folder, CONFIG);
      collector = startCollector();
      start(
        startGrate(["viewer", "-c", join(folder, "grate.yaml"), "--state", join(folder, "state")], {
          namespace: rig.bridge,
        }),
      );
      await eventually("three hosts in every gmond", async () => {
        for (const host of rig.hosts) expect(parseGangliaHosts(await fetchGmondDocument(host.address)).size).toBe(3);
      });
      browser = await launchBrowser(rig.bridge, folder);
      page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    });

    afterAll(async () => {
      await browser?.close();
      for (const process of running.reverse()) await process.stop();
      rig?.remove();
      rmSync(folder, { recursive: true, force: true });
    });

    test("every metric of every host matches gmond's own value", async () => {
      await eventually("39 equal metrics on 3 hosts", async () => {
        const before = parseGangliaHosts(await fetchGmondDocument("10.77.0.11"));
        const ours = parseGangliaHosts(await fetchGrateDocument());
        const after = parseGangliaHosts(await fetchGmondDocument("10.77.0.11"));
        expect([...ours.keys()].sort()).toEqual(["10.77.0.11", "10.77.0.12", "10.77.0.13"]);
        for (const [name, host] of ours) {
          // Debian's gmond with its disk I/O module reports 39 metrics before the test adds any with gmetric.
          expect(host.metrics.size).toBe(39);
          expect(listDifferences(host, before.get(name), after.get(name))).toEqual([]);
        }
      });
    });

    test("the query port responds to path queries", async () => {
      const selected = parseGangliaHosts(await query("/rig/10.77.0.12/load_one"));
      expect([...(selected.get("10.77.0.12") as ParsedHost).metrics.keys()]).toEqual(["load_one"]);
      expect(parseGangliaHosts(await query("/rig")).size).toBe(3);
      const summary = await query("/rig?filter=summary");
      expect(summary).toContain('<HOSTS UP="3" DOWN="0" SOURCE="gmetad"/>');
      expect(summary).toMatch(/<METRICS NAME="cpu_num" SUM="\d+" NUM="3"/);
    });

    test("the browser shows the three hosts", async () => {
      await page.goto("http://127.0.0.1:8660/");
      await eventually("three host cells", async () => {
        expect(await page.locator("[data-testid=host-cell]").count()).toBe(3);
      });
      expect(
        (
          await page
            .locator("[data-testid=host-cell]")
            .evaluateAll((cells) => cells.map((cell) => cell.getAttribute("aria-label")))
        ).sort(),
      ).toEqual(["10.77.0.11", "10.77.0.12", "10.77.0.13"]);
      await page.screenshot({ path: join(screenshots, "overview-wide.png") });
    });

    test("a hot CPU produces one email with the host, temperature, threshold and start time", async () => {
      const alertsPage = await browser.newPage({ viewport: { width: 1440, height: 900 } });
      await alertsPage.goto("http://127.0.0.1:8660/alerts");
      await sendTemperature("85");
      await eventually("one mail", () => expect(listMails().length).toBe(1));
      const mail = listMails()[0] as Mail;
      expect(mail.to).toEqual(["root@rig.example"]);
      expect(mail.text).toMatch(/^Subject: .*cpu-too-hot.*10\.77\.0\.11/m);
      for (const fragment of ["10.77.0.11", "85 =C2=B0C", "cpu_temp over 70"]) expect(mail.text).toContain(fragment);
      expect(mail.text).toMatch(/since.*\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d/i);
      await eventually("the alert on the open page, without a reload", async () => {
        expect(await alertsPage.locator("[data-testid=incident]").allInnerTexts()).toContainEqual(
          expect.stringContaining("cpu-too-hot"),
        );
      });
      await alertsPage.screenshot({ path: join(screenshots, "alerts-wide.png") });
      await alertsPage.close();
    });

    test("the command runs once, and the history records its exit code but not its arguments or output", async () => {
      await eventually("the command in the history", async () => {
        const response = await query("grate:2/alerts?events=50");
        const finished = response.match(/.*"kind":"command-finished".*/g) ?? [];
        expect(finished.length).toBe(1);
        expect(finished[0]).toContain('"exitCode":"0"');
        expect(finished[0]).not.toContain("by cpu-note");
      });
    });

    test("killing the collector does not clear the alert, resend notifications or lose displayed values", async () => {
      let wave = 0;
      const send = async () => {
        await runGmetric(getFirstHost().namespace, gmondFile, { name: "wave", value: String(++wave), type: "uint32" });
        return wave;
      };
      /** The collector logs each value before serving it, so any value it has served must survive a crash. */
      const sendAndAwait = async () => {
        const value = await send();
        await eventually(`the collector shows wave ${value}`, async () => {
          const host = parseGangliaHosts(await query("/rig/10.77.0.11/wave")).get("10.77.0.11");
          expect(host?.metrics.get("wave")?.VAL).toBe(String(value));
        });
        return value;
      };
      const countSpills = async () => {
        const token = readFileSync(join(folder, "state/control.token"), "utf8").trim();
        const { body } = await get(rig.bridge, "http://127.0.0.1:8663/metrics", token);
        return Number(/^grate_spills_total (\d+)/m.exec(body)?.[1]);
      };
      const seen = [await sendAndAwait()];
      // Some of the values are in the archive; the rest are only in the log.
      const spillsBefore = await countSpills();
      while ((await countSpills()) === spillsBefore) seen.push(await sendAndAwait());
      for (let i = 0; i < 3; i++) seen.push(await sendAndAwait());

      await collector.stop("SIGKILL");
      for (let i = 0; i < 3; i++) await send();
      const newestMissed = wave;
      collector = startCollector();
      await eventually("collector reachable again", () => query("grate:2/status"));
      for (let i = 0; i < 8; i++) seen.push(await sendAndAwait());

      const alerts = await query("grate:2/alerts?events=50");
      expect(alerts).toMatch(/"trigger":"cpu-too-hot".*"state":"firing"/);
      expect(listMails().length).toBe(1);
      expect(alerts.match(/"kind":"command-started"/g)?.length).toBe(1);

      const history = parseHistorySamples(
        await query("grate:2/history?cluster=rig&host=10.77.0.11&metric=wave&from=-1h"),
      );
      // Each value comes from two sources, and gmond still has the newest value that was sent while the collector was
      // down.
      const values = new Set(history.map(([, value]) => value));
      values.delete(newestMissed);
      expect([...values]).toEqual(seen);
    });

    test("one recovery email is sent after the CPU cools down", async () => {
      await sendTemperature("60");
      await eventually("the recovery mail", () => expect(listMails().length).toBe(2));
      expect(listMails()[1]?.text).toMatch(/^Subject: .*(RESOLVED|recovered).*cpu-too-hot/im);
      await eventually("no alert is left", async () => expect(await query("grate:2/alerts")).toContain('"alerts":[]'));
    });

    test("the web UI receives exactly the points that the collector serves and shows the latest value", async () => {
      await page.goto("http://127.0.0.1:8660/host/rig/10.77.0.11?range=15m&metric=wave");
      const series = "cluster=rig&host=10.77.0.11&metric=wave&from=-1h";
      await eventually("the same points on both sides", async () => {
        const served = parseHistorySamples(await query(`grate:2/history?${series}`));
        expect(served.length).toBeGreaterThan(10);
        const shown = await page.evaluate(async (url) => {
          const { timesMs, values } = (await (await fetch(url)).json()) as { timesMs: number[]; values: number[] };
          return timesMs.map((timeMs, i) => [timeMs, values[i]]);
        }, `/api/v1/history?${series}`);
        expect(shown).toEqual(served);
        const reading = page.locator("[data-testid=metric-row][data-metric=wave] [data-testid=reading]");
        expect((await reading.innerText()).trim()).toBe(String(served.at(-1)?.[1]));
      });
      await page.screenshot({ path: join(screenshots, "host-wide.png"), fullPage: true });
    });

    test.each([
      ["overview", "/"],
      ["host", "/host/rig/10.77.0.11?range=15m"],
      ["alerts", "/alerts"],
    ])("the %s page fits on a phone screen", async (name, path) => {
      const phone = await browser.newPage({ viewport: { width: 390, height: 844 }, colorScheme: "dark" });
      await phone.goto(`http://127.0.0.1:8660${path}`);
      await phone.waitForLoadState("load");
      await eventually("the page has come", async () => expect(await phone.locator("main").textContent()).not.toBe(""));
      if (name === "host") await phone.locator("svg.strip").first().waitFor();
      await phone.screenshot({ path: join(screenshots, `${name}-phone.png`) });
      await expect
        .poll(() => phone.evaluate(() => document.documentElement.scrollWidth - innerWidth))
        .toBeLessThanOrEqual(0);
      await phone.close();
    });

    test("the gmonds list exactly three hosts and have not dropped any packets", async () => {
      for (const host of rig.hosts) {
        expect([...parseGangliaHosts(await fetchGmondDocument(host.address)).keys()].sort()).toEqual([
          "10.77.0.11",
          "10.77.0.12",
          "10.77.0.13",
        ]);
        expect(await countDroppedPackets(host.namespace)).toEqual({ sockets: expect.any(Number), drops: 0 });
      }
      expect((await countDroppedPackets(getFirstHost().namespace)).sockets).toBeGreaterThan(0);
    });
  },
);

/** Lists the host's values in Grate that do not match either the preceding or the following gmond report. */
function listDifferences(ours: ParsedHost, before: ParsedHost | undefined, after: ParsedHost | undefined): string[] {
  const reported = (["VAL", "TYPE", "UNITS", "TMAX", "DMAX", "SLOPE"] as const).map((key) => [key] as const);
  const problems: string[] = [];
  for (const [name, metric] of ours.metrics) {
    for (const [key] of reported) {
      const accepted = [before, after].map((host) => (host?.metrics.get(name) as ParsedMetric | undefined)?.[key]);
      if (!accepted.includes(metric[key]))
        problems.push(`${ours.NAME} ${name} ${key}: ours ${metric[key]}, gmond ${accepted.join(" / ")}`);
    }
  }
  return problems;
}

/** Counts the UDP sockets in a namespace and the packets that they dropped, from the last column of /proc/net/udp. */
async function countDroppedPackets(namespace: string): Promise<{ sockets: number; drops: number }> {
  const table = await runProcess("cat", ["/proc/net/udp"], { namespace });
  const rows = table.stdout.trim().split("\n").slice(1);
  const drops = rows.reduce((sum, row) => sum + Number(row.trim().split(/\s+/).at(-1)), 0);
  return { sockets: rows.length, drops };
}
