import { expect, it } from "vitest";
import { runProcess } from "../../support/rig/process.js";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

/** A configuration in which every optional part is broken. */
const CONFIG = `
sources:
  - { type: sensor, name: self, cluster: local, every: 1s }
  - { type: ganglia-udp, name: nodes, cluster: khab, listen: "10.9.9.9:8649" }
  - { type: scheduler, name: slurm, scheduler: slurm, clusters: [khab] }
serve:
  dump: 10.9.9.9:8661
  tls: { cert: /srv/tls.pem, key: /srv/tls.key, ca: /srv/ca.pem }
storage: { rrd: { dir: /srv/rrds, mode: read } }
trigger-files: [/srv/rules/*.yml]
triggers: [{ name: part-failing, for: 2s }]
receivers:
  ops: { type: email, smtp: "smtp://127.0.0.1:2525", from: grate@example.org, to: [root@example.org] }
  chat: { type: webhook, url: { file: /run/credentials/grate-collector.service/url } }
`;

/** The form of drop-in that the manual recommends, with paths that do not exist. */
const DROP_IN = `[Service]
LoadCredential=url:/etc/grate/url
SetCredential=url:\\n
ReadWritePaths=-/backup/grate
`;

const OCCUPY_PORTS = `systemd-run --unit=intruder --uid=nobody node -e \\
  'for (const port of [8662, 8663]) net.createServer((socket) => socket.destroy()).listen(port, "127.0.0.1")'
  until (: < /dev/tcp/127.0.0.1/8663) 2> /dev/null; do sleep 0.1; done`;

const REPAIR = `systemctl stop intruder
  mkdir /srv/rrds /srv/rules.new
  echo 'triggers: [{ name: from-late-file, when: up == 0 }]' > /srv/rules.new/late.yml
  mv /srv/rules.new /srv/rules`;

describeWithSystemd("the collector's optional parts", () => {
  it("do not stop alerting, are reported, and recover without a restart", async () => {
    const machine = await SystemdMachine.start();
    const sink = await machine.startMailSink(2525);
    await machine.writeFile("/etc/systemd/system/grate-collector.service.d/paths.conf", DROP_IN);
    await machine.installGrate(CONFIG);
    await machine.run(`${OCCUPY_PORTS}; systemctl start grate-collector`);
    const listFailing = async () => {
      const { output } = await machine.try("grate query 'collector_part_up == 0' --json");
      return [...output.matchAll(/"part": ?"(.+?)"/g)].map(([, part]) => part).sort();
    };

    await expect
      .poll(listFailing, { interval: 1_000 })
      .toEqual(["serve.control", "serve.dump", "serve.query", "serve.tls", "storage.rrd", "trigger-files"]);
    await expect
      .poll(() => sink.mails().map(({ text }) => text))
      .toContainEqual(expect.stringContaining("part-failing"));
    for (const command of ["status", "doctor"]) {
      expect((await machine.try(`grate ${command}`)).output).toContain("running without serve.dump");
    }

    await machine.run(REPAIR);
    await runProcess("ip", ["address", "add", "10.9.9.9/32", "dev", "lo"], { namespace: machine.namespace });
    await expect.poll(listFailing, { interval: 1_000 }).toEqual(["serve.tls"]);
    expect(await machine.run("journalctl -u grate-collector -o cat")).toContain("triggers changed");
    expect(await machine.readProperty("grate-collector", "NRestarts")).toBe("0");

    expect(await machine.try("grate collector -c /etc/grate/grate.yaml --state /root/second")).toMatchObject({
      code: 1,
      output: expect.stringContaining("the port is in use by another Grate collector"),
    });
  });
});
