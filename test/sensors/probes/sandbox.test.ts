/** Tests the disk probes with the mount tables of a service that has ProtectSystem=strict and PrivateTmp=yes. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createDiskProbe } from "../../../sensors/probes/disk/index.js";
import { createMountsProbe } from "../../../sensors/probes/mounts/index.js";
import { VirtualClock } from "../../support/virtual-clock.js";

/** Each disk's device, mount point and real state. */
const DISKS = ["sda / rw", "sdb /full rw", "sdc /broken ro", "sdd /tmp/covered rw"].map((disk) => disk.split(" "));

const formatTable = (format: (device: string, path?: string, state?: string) => string) =>
  DISKS.map(([name, path, state]) => format(`/dev/${name}`, path, state)).join("\n");

const WITHOUT_INIT = {
  "etc/fstab": formatTable((device, path) => `${device} ${path} ext4 defaults 0 0`),
  "proc/mounts": formatTable((device, path) => `${device} ${path} ext4 ro 0 0`),
  "proc/self/mountinfo": formatTable(
    (device, path, state) => `2 1 8:0 / ${path} ro master:1 - ext4 ${device} ${state}`,
  ),
};
const WITH_INIT = {
  ...WITHOUT_INIT,
  "proc/1/mounts": formatTable((device, path, state) => `${device} ${path} ext4 ${state} 0 0`),
};

async function querySpace(path: string) {
  if (path.startsWith("/tmp/")) throw Object.assign(new Error("no such file"), { code: "ENOENT" });
  const free = path === "/full" ? 1 : 50;
  return { bsize: 1e9, blocks: 100, bfree: free, bavail: free };
}

test.each([
  ["visible", WITH_INIT],
  ["hidden", WITHOUT_INIT],
])("finds the full, the read-only and the covered disk if process 1 is %s", async (_, files) => {
  const root = mkdtempSync(join(tmpdir(), "grate-sandbox-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const roots = { procfs: join(root, "proc"), sysfs: join(root, "sys") };
  const clock = new VirtualClock();
  const disk = createDiskProbe(roots, clock, querySpace);
  const at = { wallMs: 0, monotonicMs: 0 };
  const readings = [...(await disk.measure(at)), ...(await createMountsProbe(roots, clock).measure(at))];
  expect(Object.fromEntries(readings.map(({ spec, value }) => [spec.name, value]))).toMatchObject({
    disk_total: 200,
    part_max_used: 99,
    fs_missing: "/broken (read-only)",
  });
  expect(disk.getWarning?.()).toBe("the service's sandbox hides /tmp/covered");
});
