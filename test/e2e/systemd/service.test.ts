/** Tests readiness, reloads, restarts and the journal under a real systemd. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

const CONFIG = "sources: [{ type: sensor, name: self, cluster: local }]\n";
const FILE = "/etc/grate/grate.yaml";

describeWithSystemd("the services", () => {
  let machine: SystemdMachine;
  beforeAll(async () => {
    machine = new SystemdMachine();
    await machine.powerOn();
    await machine.installGrate(CONFIG);
    for (const name of ["collector", "viewer"]) {
      await machine.writeFile(`/etc/systemd/system/grate-${name}.service.d/test.conf`, "[Service]\nRestartSec=100ms\n");
    }
    await machine.run("systemctl daemon-reload; systemctl enable --now grate-collector grate-viewer");
  });
  afterAll(() => machine.remove());

  const waitForRestart = async (unit: string, oldPid: string) => {
    await expect.poll(() => machine.readProperty(unit, "MainPID")).not.toBe(oldPid);
    await expect.poll(() => machine.readProperty(unit, "ActiveState")).toBe("active");
  };

  it("start and enable the timer", async () => {
    expect(await machine.run("systemctl is-active grate-check.timer; systemctl is-enabled grate-check.timer")).toBe(
      "active\nenabled",
    );
  });

  it.each([
    ["grate-collector", "8663/livez"],
    ["grate-viewer", "8660/"],
  ])("%s responds as soon as it has restarted, and survives a reload at that moment", async (unit, url) => {
    await machine.run(`systemctl restart ${unit}; systemctl reload ${unit}; curl -sSf http://127.0.0.1:${url}`);
    expect(await machine.run(`systemctl show -p NRestarts ${unit}; systemctl is-active ${unit}`)).toBe(
      "NRestarts=0\nactive",
    );
  });

  it.each(["grate-collector", "grate-viewer"])(
    "%s fails to reload a rejected file, and keeps running",
    async (unit) => {
      const pid = await machine.readProperty(unit, "MainPID");
      await machine.writeFile(FILE, `${CONFIG}recievers: {}\n`);
      expect((await machine.try(`systemctl reload ${unit}`)).code).toBe(1);
      await machine.writeFile(FILE, CONFIG);
      await machine.run(`systemctl reload ${unit}`);
      expect(await machine.readProperty(unit, "MainPID")).toBe(pid);
      await expect.poll(() => machine.run(`journalctl -u ${unit} -p err -o cat`)).toContain("reload rejected");
    },
  );

  it.each(["grate-collector", "grate-viewer"])("%s logs warnings with their priority", async (unit) => {
    await machine.writeFile(FILE, `${CONFIG}serve: { query: "127.0.0.1:8762" }\n`);
    await machine.run(`systemctl reload ${unit}`);
    await machine.writeFile(FILE, CONFIG);
    await expect.poll(() => machine.run(`journalctl -u ${unit} -p 4..4 -o cat`)).toMatch(/^\{"level":"warn".*restart/m);
    expect(await machine.run(`journalctl -u ${unit} -p warning -o cat`)).not.toContain('"level":"info"');
  });

  it.each(["grate-collector", "grate-viewer"])("%s is restarted after a stray SIGTERM", async (unit) => {
    const pid = await machine.readProperty(unit, "MainPID");
    await machine.run(`kill ${pid}`);
    await waitForRestart(unit, pid);
    expect(await machine.readProperty(unit, "NRestarts")).toBe("1");
  });

  it("keep trying to start with an invalid file, log every error, and run once the file is corrected", async () => {
    await machine.writeFile(FILE, `${CONFIG}first: 1\nsecond: 2\n`);
    expect((await machine.try("systemctl restart grate-collector")).code).toBe(1);
    await expect
      .poll(async () => Number(await machine.readProperty("grate-collector", "NRestarts")))
      .toBeGreaterThan(11);
    expect(await machine.run("journalctl -u grate-collector -p 3..3 -o cat")).toMatch(
      /^\/etc.*"first".*\n\/etc.*"second"/m,
    );
    await machine.writeFile(FILE, CONFIG);
    await expect.poll(() => machine.readProperty("grate-collector", "ActiveState")).toBe("active");
  });

  it("survive a SIGHUP during startup without systemd, and then reload", async () => {
    // The viewer is held up while it reads its configuration from a pipe.
    await machine.run(`cd /root; mkfifo pipe.yaml; cp ${FILE} file.yaml
      grate viewer -c pipe.yaml --listen 127.0.0.1:8760 > hangup.log 2>&1 &
      { mv file.yaml pipe.yaml; kill -HUP $!; cat ${FILE}; } > pipe.yaml`);
    await expect.poll(() => machine.run("cat /root/hangup.log")).toContain("configuration reloaded");
  });

  it("ping the watchdog, and are killed and restarted when they freeze", async () => {
    const units = ["grate-collector", "grate-viewer"];
    for (const unit of units) {
      await machine.writeFile(`/etc/systemd/system/${unit}.service.d/watchdog.conf`, "[Service]\nWatchdogSec=15\n");
    }
    await machine.run(`systemctl daemon-reload; systemctl restart ${units.join(" ")}`);
    await Promise.all(
      units.map(async (unit) => {
        const readPing = () => machine.readProperty(unit, "WatchdogTimestampMonotonic");
        const [pid, firstPing] = [await machine.readProperty(unit, "MainPID"), await readPing()];
        await expect.poll(readPing).not.toBe(firstPing);
        await machine.run(`kill -STOP ${pid}`);
        await waitForRestart(unit, pid);
        await expect.poll(() => machine.run(`journalctl -u ${unit} -o cat`)).toContain("Watchdog timeout");
      }),
    );
  });
});
