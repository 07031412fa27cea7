/** Tests `grate-sensor install` and the sensor's units, with a collector, a gmond and other destinations. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import { describeWithPeers } from "../../support/peer-test.js";
import { eventually } from "../../support/rig/eventually.js";
import { ensureSensorBinary } from "../../support/rig/sensor.js";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

const SENSOR = "/opt/grate/dist/sensor/grate-sensor-$(uname -m)";

/** On head3, a process listens on the port but never responds, which simulates a firewall. */
const SETUP = `for i in 1 2 3 4; do echo "127.0.0.$i head$i" >> /etc/hosts; done
  systemd-run --unit=head3 node -e "dgram.createSocket('udp4').bind(8649, '127.0.0.3')"
  systemctl start grate-collector`;

const CONFIG = 'sources: [{ name: nodes, type: ganglia-udp, cluster: khab, listen: "127.0.0.1:8649" }]';

/**
 * Configuration for a gmond that listens on only one address, because another process has bound the port on the other
 * addresses.
 */
const GMOND = `
globals { daemonize = no setuid = no }
udp_recv_channel { port = 8649 bind = 127.0.0.2 }
tcp_accept_channel { port = 8649 bind = 127.0.0.2 }
udp_send_channel { host = 127.0.0.2 }
`;

describeWithSystemd("grate-sensor install", () => {
  let machine: SystemdMachine;
  const read = async (script: string) => (await machine.try(script)).output;
  const runSensor = (args: string) => machine.try(`${SENSOR} ${args}`);
  const readCollector = () => read("cat < /dev/tcp/127.0.0.1/8661");
  const readSensorLog = () =>
    read("journalctl -o cat _SYSTEMD_INVOCATION_ID=$(systemctl show --value -p InvocationID grate-sensor)");
  /** Installs the sensor with these settings, and with a custom metric by which the collector can recognize it. */
  const installWith = async (settings: string, metric: string) => {
    await machine.writeFile("/etc/grate/sensor.conf", `every 1s\nfiles /run/custom\n${settings}\n`);
    await machine.writeFile("/run/custom/metrics", `max-age 1h\n${metric} 1\n`);
    return runSensor("install");
  };

  beforeAll(async () => {
    ensureSensorBinary();
    machine = new SystemdMachine();
    await machine.powerOn();
    await machine.installGrate(CONFIG);
    await machine.run(SETUP);
    await eventually("the programs that listen", async () => {
      const listening = await machine.run("ss -Huln");
      for (const address of ["127.0.0.1", "127.0.0.3"]) expect(listening).toContain(`${address}:8649`);
    });
  });
  afterEach(() =>
    machine.run(`${SENSOR} uninstall
      rm -rf /etc/grate/sensor.conf /etc/systemd/system/grate-sensor.service.d
      systemctl reset-failed`),
  );
  afterAll(() => machine?.remove());

  test("reports which destinations respond, starts the service, restarts it and removes it", async () => {
    const report = {
      code: 0,
      output:
        "head1 is responding, head3 is not responding (UDP port 8649; blocked by a firewall?), " +
        "head4 is not responding (nothing is listening on UDP port 8649)",
    };
    expect(await runSensor("install head1 head3 head4")).toEqual(report);
    await expect.poll(readCollector).toContain('NAME="grate_sensor"');
    const firstPid = await machine.readProperty("grate-sensor", "MainPID");

    expect(await runSensor("install")).toEqual(report);
    expect([firstPid, "0"]).not.toContain(await machine.readProperty("grate-sensor", "MainPID"));

    expect(await runSensor("uninstall")).toEqual({ code: 0, output: "" });
    expect(await machine.run("ss -Hulnp; ls /etc/grate")).not.toContain("sensor");
    expect(await machine.readProperty("grate-sensor", "LoadState")).toBe("not-found");
  });

  test("the service sends every metric that the sensor measures in a shell", async () => {
    await installWith("send head1", "in_unit");
    const names = (await machine.run(`${SENSOR} --once 2> /dev/null`)).split("\n").map((line) => line.split(" ")[0]);
    expect(names).toContain("part_used_rootfs");
    // The location becomes an attribute of the host.
    const listMissing = (document: string) =>
      names.filter((name) => name !== "location" && !document.includes(`NAME="${name}"`));
    await expect.poll(async () => listMissing(await readCollector())).toEqual([]);
  });

  test("pick queries the collector named in the settings", async () => {
    await installWith("send head1", "picked");
    await expect
      .poll(() => runSensor("pick --cores 100000"))
      .toEqual({ code: 1, output: expect.stringMatching(/^grate-sensor: no suitable host\n1 host: .*$/) });
    // The query process may take longer to start than the sensor's timeout.
    await expect
      .poll(() => runSensor("pick --where '('"))
      .toEqual({ code: 2, output: expect.stringMatching(/^grate-sensor: .*$/) });
  });

  test("fails if no destination responds", async () => {
    expect(await runSensor("install head4 nowhere.invalid")).toEqual({
      code: 1,
      output: expect.stringMatching(
        /^grate-sensor: cannot resolve nowhere.invalid .*\nhead4 is not responding \(nothing/,
      ),
    });
  });

  test("fails if the service does not keep running", async () => {
    await machine.writeFile(
      "/etc/systemd/system/grate-sensor.service.d/broken.conf",
      "[Service]\nExecStart=\nExecStart=/usr/sbin/grate-sensor -c /nowhere\n",
    );
    expect(await runSensor("install head1")).toEqual({
      code: 1,
      output: expect.stringContaining('grate-sensor is not running; "journalctl -u grate-sensor" shows why'),
    });
  });

  test("starts sending to a collector without a restart once the collector's name resolves", async () => {
    await installWith("send head4 late.invalid", "late_metric");
    await expect.poll(readSensorLog).toContain("cannot resolve late.invalid");
    await machine.run("echo 127.0.0.1 late.invalid >> /etc/hosts");
    await expect.poll(readCollector).toContain('NAME="late_metric"');
    expect(await machine.readProperty("grate-sensor", "NRestarts")).toBe("0");
  });

  test("fails but keeps the sensor running if it has only a group to which there is no route", async () => {
    expect(await runSensor("install --hear 239.2.11.72")).toEqual({
      code: 1,
      output: expect.stringMatching(
        /^grate-sensor: cannot join group 239.2.11.72: there is no route .*keeps trying\)$/,
      ),
    });
    expect(await machine.readProperty("grate-sensor", "SubState")).toBe("running");
  });

  test("keeps sending while the interface for the group is missing, and joins the group when it appears", async () => {
    expect(await installWith("send head1\nhear 239.2.11.72\ninterface ib0", "without_group")).toEqual({
      code: 0,
      output: expect.stringContaining("cannot join group 239.2.11.72"),
    });
    await expect.poll(readCollector).toContain('NAME="without_group"');
    await machine.run(`ip link add ib0 type veth peer name ib1
      ip address add 10.9.9.9/24 dev ib0; ip link set ib1 up; ip link set ib0 up`);
    await expect.poll(() => read(`${SENSOR} nodes`)).toMatch(/^head .* up$/m);
    expect(await machine.readProperty("grate-sensor", "NRestarts")).toBe("0");
  });

  describeWithPeers("next to a gmond", ["gmond"], () => {
    test("installs with --like, and explains that a gmond destination never responds", async () => {
      await machine.writeFile("/root/gmond.conf", GMOND);
      // The machine has no gmond of its own, so the host's joins its network and its processes.
      const folder = mkdtempSync(join(tmpdir(), "grate-install-"));
      onTestFinished(() => rmSync(folder, { recursive: true }));
      writeFileSync(join(folder, "gmond.conf"), GMOND);
      const gmond = machine.startHostProgram("gmond", ["-c", join(folder, "gmond.conf"), "-f"]);
      await expect.poll(() => read("ss -Htln")).toContain("127.0.0.2:8649");
      expect(await runSensor("install --like /root/gmond.conf")).toEqual({
        code: 0,
        output: expect.stringMatching(
          /^127.0.0.2 is a gmond, which never responds\ngmond is also running on this machine and sends the same metrics. To stop it: /,
        ),
      });
      expect(gmond.child.exitCode).toBeNull();
      await expect.poll(() => read("cat < /dev/tcp/127.0.0.2/8649")).toContain('NAME="grate_sensor"');
    });
  });
});
