/**
 * Tests the scripts of the packages with apt. The packages are real, except that their program is this tree's build
 * instead of a release. test/torture/release.torture.ts tests the real ones, and RPM.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { addServiceFiles, buildDeb, GRATE, SENSOR } from "../../../scripts/release/packages.mjs";
import { PROJECT, sh } from "../../../scripts/release/tools.mjs";
import { ensureSensorBinary } from "../../support/rig/sensor.js";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

/** Stands in for a release's launcher. The collector of version 2 exits at once while /etc/grate/broken exists. */
const formatLauncher = (version: string) => `#!/bin/sh
[ "$1" != --version ] || exec echo ${version}
[ "$1 ${version}" != "collector 2" ] || [ ! -e /etc/grate/broken ] || exit 1
exec env PACKAGE_VERSION=${version} /usr/local/bin/node /opt/grate/dist/cli/grate.js "$@"
`;

const UNITS = "/etc/systemd/system";

/** Installs or reinstalls a package, with a short trial unless another environment is given. */
const install = (file: string, environment = "GRATE_TRIAL_SECONDS=1") =>
  `${environment} apt-get install -qy --reinstall /srv/${file}_amd64.deb`;

/** Describes each unit as "enabled active", for example. */
const readStates = (machine: SystemdMachine, units: string) =>
  machine.run(`for unit in ${units}; do echo $(systemctl is-enabled $unit || :; systemctl is-active $unit || :); done`);

/** Returns the versions of the command, and of the processes of the given services. */
async function readVersions(machine: SystemdMachine, services = "collector viewer"): Promise<string[]> {
  const output = await machine.run(`grate --version
    for service in ${services}; do
      tr '\\0' '\\n' < /proc/$(systemctl show --value -p MainPID grate-$service)/environ | sed -n s/^PACKAGE_VERSION=//p
    done`);
  return output.split("\n");
}

describeWithSystemd("the packages", () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-packages-"));

  beforeAll(() => {
    const build = { machine: "x86_64", output: folder } as const;
    for (const version of ["1", "2"]) {
      const root = join(folder, version);
      addServiceFiles(root);
      writeFileSync(join(root, "usr/lib/grate/package/grate"), formatLauncher(version), { mode: 0o755 });
      buildDeb(GRATE, { ...build, root, version });
    }
    const root = join(folder, "sensor");
    sh('chmod 755 "$folder"; install -D "$binary" "$root/usr/sbin/grate-sensor"', {
      folder,
      root,
      binary: ensureSensorBinary(),
    });
    buildDeb(SENSOR, { ...build, root, version: "1" });
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const boot = () =>
    SystemdMachine.start({
      mounts: { "/srv": folder, "/opt/grate": PROJECT, "/usr/local/bin/node": process.execPath },
    });

  async function bootAndInstall(): Promise<SystemdMachine> {
    return installWithLongTimeouts(await boot());
  }

  async function installWithLongTimeouts(machine: SystemdMachine): Promise<SystemdMachine> {
    // On an overloaded machine, a start can take longer than a trial allows.
    for (const service of ["collector", "viewer"])
      await machine.writeFile(`${UNITS}/grate-${service}.service.d/slow.conf`, "[Service]\nTimeoutStartSec=4min\n");
    expect(await machine.run(install("grate_1"))).toContain("grate: running");
    return machine;
  }

  it("retry a failed upgrade only when the administrator asks for it", async () => {
    const machine = await bootAndInstall();
    await machine.run("touch /etc/grate/broken");
    expect(await machine.try(install("grate_2"))).toEqual({
      code: 100,
      output: expect.stringContaining("version 2 was not ready"),
    });
    const invocation = await machine.readProperty("grate-collector", "InvocationID");

    expect(await machine.run(install("grate-sensor_1"))).toContain("version 2 has failed before");
    expect(await machine.run("apt-get install -qy; dpkg --audit")).not.toContain("grate");
    expect(await machine.readProperty("grate-collector", "InvocationID")).toBe(invocation);
    expect(await readVersions(machine)).toEqual(["1", "1", "1"]);
    await expect.poll(() => machine.run("grate status")).toContain("upgrade failed: version 2");

    await machine.run("rm /etc/grate/broken; GRATE_TRIAL_SECONDS=1 /usr/lib/grate/package/activate");
    expect(await readVersions(machine)).toEqual(["2", "2", "2"]);
  });

  it.each([
    ["the collector crashes", "systemctl kill --signal=KILL grate-collector", "stopped working within 60 s"],
    ["the viewer crashes", "systemctl kill --signal=KILL grate-viewer", "stopped working within 60 s"],
    ["the script is terminated", "kill -TERM $(pgrep -xo activate)", "was interrupted"],
  ])("roll back if %s during the trial", async (_, event, reason) => {
    const machine = await bootAndInstall();
    const upgrade = machine.try(`${install("grate_2", "")} &> /root/apt.log`);
    await expect.poll(() => machine.run("cat /root/apt.log"), { interval: 1_000 }).toContain("on trial for 60 s");
    await machine.run(event);
    expect((await upgrade).code).toBe(100);
    expect(await machine.run("cat /root/apt.log")).toContain(`version 2 ${reason}`);
    expect(await readVersions(machine)).toEqual(["1", "1", "1"]);
  });

  it.each([
    ["disable --now grate-collector; systemctl disable grate-viewer", "disabled inactive\ndisabled active", "viewer"],
    ["mask --runtime --now grate-viewer", "enabled active\nmasked-runtime inactive", "collector"],
    ["mask grate-viewer; systemctl stop grate-collector", "enabled inactive\nmasked active", ""],
  ])("keep the effect of systemctl %s in an upgrade", async (command, states, restarted) => {
    const machine = await bootAndInstall();
    await machine.run(`systemctl ${command}; ${install("grate_2")}`);
    expect(await readStates(machine, "grate-collector grate-viewer")).toBe(states);
    expect(await readVersions(machine, restarted)).toEqual(restarted === "" ? ["2"] : ["2", "2"]);
    expect(await machine.run(`ls ${UNITS}/grate-collector.service.d`)).toBe("slow.conf");
  });

  it("make systemd hold the configured port, and keep the same sockets in an upgrade", async () => {
    const machine = await boot();
    const config = 'sources: [{ type: sensor, name: self, cluster: local }]\nviewer: { listen: "0.0.0.0:8760" }\n';
    await machine.writeFile("/etc/grate/grate.yaml", config);
    await installWithLongTimeouts(machine);
    const listSockets = () => machine.run("ss -Hltne 'sport = 8760 or sport = 8660' | awk '{ print $4, $6 }' | sort");
    const sockets = await listSockets();
    // ss shows a user ID before the inode, unless the socket belongs to root.
    expect(sockets).toMatch(/^0\.0\.0\.0:8760 ino:\d+\n\[::1\]:8760 ino:\d+$/);
    await machine.run(install("grate_2"));
    expect([await listSockets(), await readStates(machine, "grate-viewer.socket")]).toEqual([
      sockets,
      "enabled active",
    ]);
    await machine.run("apt-get remove -qy grate");
    expect(await listSockets()).toBe("");
  });

  it("do not start a service that was masked before the first installation", async () => {
    const machine = await boot();
    await machine.run(`systemctl mask grate-viewer; ${install("grate_1")}`);
    expect(await readStates(machine, "grate-collector grate-viewer")).toBe("enabled active\nmasked inactive");
  });

  const SENSOR_UNITS = "grate-sensor.service grate-sensor-gpu.service grate-sensor-page.socket";
  const MASK = `for unit in ${SENSOR_UNITS}; do ln -sf /dev/null ${UNITS}/$unit; done; systemctl daemon-reload`;

  it.each([
    ["running", ":", "enabled active", true],
    ["running but disabled", `systemctl disable ${SENSOR_UNITS}`, "disabled active", true],
    ["stopped", `systemctl stop ${SENSOR_UNITS}`, "enabled inactive", false],
    ["disabled", `systemctl disable --now ${SENSOR_UNITS}`, "disabled inactive", false],
    ["masked", `systemctl stop ${SENSOR_UNITS}; ${MASK}`, "masked inactive", false],
  ])("leave the units of a sensor that is %s as they are in an upgrade", async (_, change, state, isRestarted) => {
    const machine = await boot();
    await machine.writeFile("/usr/bin/nvidia-smi", "#!/bin/sh\nexec sleep infinity\n", "755");
    await machine.run(install("grate-sensor_1"));
    // The exit code is 1, because no collector responds.
    await machine.try("grate-sensor install 127.0.0.1 --gpu --page 127.0.0.0/8");
    await machine.run(change);
    const invocation = await machine.readProperty("grate-sensor", "InvocationID");
    await machine.run(install("grate-sensor_1"));
    await expect.poll(() => readStates(machine, SENSOR_UNITS)).toBe([state, state, state].join("\n"));
    expect((await machine.readProperty("grate-sensor", "InvocationID")) !== invocation).toBe(isRestarted);
  });
});
