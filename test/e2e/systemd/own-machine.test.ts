/** Compares what the sensors measure inside their units with what they measure in a root shell. */
import { existsSync } from "node:fs";
import { expect, it } from "vitest";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

const CONFIG = "sources: [{ type: sensor, name: self, cluster: local, every: 1s }]";

/** Defines `add_disk PATH`, which mounts a new disk and lists it in /etc/fstab. The disk vanishes with the machine. */
const ADD_DISK = `add_disk() {
  [ -e /dev/loop-control ] || mknod /dev/loop-control c 10 237
  image=$(mktemp -p /run); truncate -s 16M $image; mkfs.ext4 -q -m 0 $image; mkdir -p $1
  device=$(losetup --find | cut -d ' ' -f 1)
  [ -e $device ] || mknod $device b 7 \${device#/dev/loop}
  mount -o loop $image $1
  echo "$image $1 ext4 nofail 0 0" >> /etc/fstab
}`;

/** Metrics that do not change while the test runs. The root file system shares the host's disk, so it does. */
const STEADY =
  /^(?:fs_|(?:part|inodes)_used_(?!rootfs)|(?:cpu_num|mem_total|swap_total|os_|machine_type|mtu|boottime))/;

/** Returns the collector's current values, without those that only a source reports. */
async function readInside(machine: SystemdMachine): Promise<Record<string, string>> {
  const document = await machine.run("cat < /dev/tcp/127.0.0.1/8661");
  const pairs = [...document.matchAll(/<METRIC NAME="(.+?)" VAL="(.*?)"/g)].map(([, name = "", value]) => [
    name,
    value,
  ]);
  return Object.fromEntries(pairs.filter(([name]) => !name?.startsWith("grate_probe_")));
}

async function readOutside(machine: SystemdMachine): Promise<Record<string, string | number>> {
  const output = await machine.run("grate sensor --json");
  const { metrics } = JSON.parse(output) as { metrics: { name: string; value: string | number }[] };
  return Object.fromEntries(metrics.map(({ name, value }) => [name, value]));
}

async function expectSameInsideAndOutside(machine: SystemdMachine): Promise<void> {
  const outside = await readOutside(machine);
  const expected = Object.entries(outside).map(([name, value]) => {
    if (!STEADY.test(name)) return [name, expect.anything()];
    return [name, typeof value === "string" ? value : expect.toSatisfy((text) => Math.abs(Number(text) - value) < 0.1)];
  });
  await expect.poll(() => readInside(machine)).toMatchObject(Object.fromEntries(expected));
}

describeWithSystemd("a source of type sensor in the collector's unit", () => {
  it("reports the same metrics as in a shell", async () => {
    const machine = await SystemdMachine.start();
    await machine.installGrate(CONFIG);
    await machine.run(`for path in /home /dev/cpuset; do
        mkdir -p $path; mount -t tmpfs tmpfs $path; echo "tmpfs $path tmpfs nofail 0 0" >> /etc/fstab
      done
      systemctl start grate-collector`);
    await expect.poll(() => readInside(machine)).toHaveProperty("part_used_rootfs");
    await expectSameInsideAndOutside(machine);
  });

  // Containers usually have no loop devices. test/sensors/probes/sandbox.test.ts covers the same cases with files.
  if (!existsSync("/dev/loop-control")) return;

  it.each([
    ["by default", ""],
    ["if /proc hides other users' processes", "mount -o remount,hidepid=2 /proc"],
  ])("measures full, late, missing and read-only disks %s", async (_, setup) => {
    const machine = await SystemdMachine.start();
    await machine.installGrate(CONFIG);
    await machine.run(`${ADD_DISK}
      ${setup}
      add_disk /home; add_disk /srv/data; add_disk /var/tmp
      head -c 5M /dev/zero > /home/some; head -c 2M /dev/zero > /var/tmp/some
      ! cat /dev/zero > /srv/data/full; sync -f /srv/data /home /var/tmp
      systemctl start grate-collector`);
    await expect
      .poll(() => readInside(machine))
      .toMatchObject({ fs_missing: "none", part_max_used: expect.stringMatching(/^(?:99|100)\./) });
    await expectSameInsideAndOutside(machine);

    await machine.run(`${ADD_DISK}
      add_disk /srv/late; mount -o remount,ro /srv/data; umount /home; add_disk /tmp/covered`);
    await expect
      .poll(() => readInside(machine))
      .toMatchObject({ fs_missing: "/home, /srv/data (read-only)", part_used_srv_late: expect.anything() });
    await expect
      .poll(async () => (await machine.try("grate status")).output)
      .toMatch(/sandbox\s+hides\s+\/tmp\/covered/);
  });
});
