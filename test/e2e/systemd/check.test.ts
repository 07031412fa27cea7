/** Tests grate-check.service under a real systemd. Most tests mask the timer, and start each check themselves. */
import { expect, it } from "vitest";
import type { MailSink } from "../../support/rig/mail-sink.js";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

const SOURCES = "sources: [{ type: sensor, name: self, cluster: local }]\n";
const CONFIG = `${SOURCES}receivers:
  ops: { type: email, smtp: "smtp://127.0.0.1:2525", from: grate@example.org, to: [root@example.org] }
`;
const FILE = "/etc/grate/grate.yaml";
const DROP_IN = "/etc/systemd/system/grate-collector.service.d/test.conf";
const CHECK = "systemctl start grate-check;";

const DOWN = "FIRING critical: the collector is not running";
const RECOVERED = "RESOLVED critical: the collector is running again";

/** Lists the subjects of the emails about services, without the host name. */
function listSubjects(sink: MailSink): string[] {
  return sink.mails().flatMap(({ text }) => {
    const subject = /^Subject: \[grate\] (.*: the (?:collector|viewer) .*)/m.exec(text.replaceAll("\r\n ", " "))?.[1];
    return subject?.replace(/ on \S+/, "") ?? [];
  });
}

async function startWithoutTimer(config = CONFIG): Promise<SystemdMachine> {
  const machine = await SystemdMachine.start();
  await machine.installGrate(config);
  await machine.run(`ln -sf /dev/null /etc/systemd/system/grate-check.timer; systemctl daemon-reload
    systemctl add-wants multi-user.target grate-collector; systemctl start grate-collector; ${CHECK}`);
  return machine;
}

describeWithSystemd("the check of the services", () => {
  it("is run by the timer, and reports an unusable file, the recovery and a dead viewer", async () => {
    const machine = await SystemdMachine.start();
    const sink = await machine.startMailSink(2525);
    await machine.installGrate(CONFIG);
    await machine.run("systemctl enable --now grate-collector");
    await machine.writeFile(FILE, "receivers: [\n");
    await machine.try("systemctl restart grate-collector");
    const timer = "[Timer]\nOnActiveSec=1s\nOnUnitInactiveSec=2s\n";
    await machine.writeFile("/etc/systemd/system/grate-check.timer.d/test.conf", timer);
    await machine.run("systemctl daemon-reload; systemctl restart grate-check.timer");
    await expect.poll(() => listSubjects(sink)).toEqual([DOWN]);
    expect(sink.mails().at(-1)?.text).toMatch(/grate\.yaml:\d+:\d+: .*status=78/s);

    await machine.writeFile(FILE, CONFIG);
    await expect.poll(() => listSubjects(sink)).toEqual([DOWN, RECOVERED]);

    await machine.writeFile("/etc/systemd/system/grate-viewer.service.d/test.conf", "[Service]\nExecStartPre=false\n");
    await machine.try("systemctl daemon-reload; systemctl start grate-viewer");
    await expect.poll(() => listSubjects(sink)).toEqual([DOWN, RECOVERED, "FIRING warning: the viewer is not running"]);
  });

  it("ignores a stop, retries an email, survives a full disk and a reboot, and reports crashes", async () => {
    const machine = await startWithoutTimer();
    // Stopping a frozen service leaves it in the state "failed".
    await machine.writeFile(DROP_IN, "[Service]\nKillSignal=SIGWINCH\nTimeoutStopSec=100ms\nRestartSec=100ms\n");
    await machine.run(`systemctl daemon-reload; systemctl stop grate-collector; ${CHECK.repeat(2)}
      systemctl start grate-collector; rm ${DROP_IN}; systemctl daemon-reload
      systemctl stop grate-collector; systemctl daemon-reload; ${CHECK.repeat(2)}`);
    expect(await machine.run("cat /run/grate-check/history.json")).not.toContain("sinceMs");

    await machine.writeFile(DROP_IN, "[Service]\nExecStartPre=false\n");
    await machine.run(`systemctl daemon-reload; ! systemctl start grate-collector
      mount -t tmpfs -o size=4k,nr_inodes=2 full /var/lib; mkdir -m 700 /var/lib/private; ${CHECK.repeat(2)}`);
    await expect.poll(() => machine.run("journalctl -u grate-check -p err")).toContain("cannot notify ops");
    const sink = await machine.startMailSink(2525);
    await machine.run(`${CHECK.repeat(2)} umount /var/lib; ${CHECK}`);
    await expect.poll(() => listSubjects(sink)).toEqual([DOWN]);

    await machine.writeFile(DROP_IN, "[Service]\nRestartSec=100ms\n");
    await machine.reboot();
    await machine.run(CHECK.repeat(3));
    await expect.poll(() => listSubjects(sink)).toEqual([DOWN, RECOVERED]);

    for (const restarts of [1, 2, 3]) {
      await machine.run("systemctl kill --signal=KILL grate-collector");
      await expect.poll(() => machine.readProperty("grate-collector", "NRestarts")).toBe(String(restarts));
      await expect.poll(() => machine.readProperty("grate-collector", "ActiveState")).toBe("active");
    }
    await machine.run(CHECK);
    await expect
      .poll(() => listSubjects(sink))
      .toEqual([DOWN, RECOVERED, "FIRING critical: the collector keeps restarting"]);

    expect(sink.mails().at(-1)?.text).toContain("status=9/KILL");
  });

  it("gives receivers the collector's user, groups and credentials, even if one credential is missing", async () => {
    const secret = "/run/credentials/grate-collector.service/key";
    const machine = await startWithoutTimer(`${SOURCES}receivers:
  script: { type: program, run: [/bin/sh, -c, 'echo $(id -u) $(id -G) $(cat $0) > /srv/spool/sent; cp /srv/spool/sent /var/lib/grate/', ${secret}] }`);
    await machine.writeFile("/etc/grate/key", "sesame", "600");
    const settings = "SupplementaryGroups=pager\nLoadCredential=key:/etc/grate/key\nLoadCredential=other:/etc/missing";
    await machine.writeFile(DROP_IN, `[Service]\nReadWritePaths=/srv/spool\n${settings}\n`);
    await machine.run(`groupadd -g 701 pager; install -d -g pager -m 770 /srv/spool; chmod 600 ${FILE}
      systemctl daemon-reload; ! systemctl restart grate-collector; ${CHECK.repeat(2)}`);
    const uid = await machine.run("stat -Lc %u /var/lib/grate");
    expect(await machine.run("cat /var/lib/grate/sent; ls /run/grate-check")).toBe(
      `${uid} ${uid} 701 sesame\nhistory.json`,
    );
  });
});
