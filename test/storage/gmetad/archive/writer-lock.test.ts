import { join } from "node:path";
import { expect, test } from "vitest";
import { storageSchema } from "../../../../storage/config.js";
import { openRrdStore } from "../../../../storage/gmetad/archive/rrd-store.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { RecordingLog } from "../../support/sqlite.js";
import { createTemporaryDirectory } from "../../support/temporary.js";

const BATCH = {
  key: { cluster: "khab", host: "node1", metric: "load_one" },
  type: "float",
  units: "",
  series: { kind: "number", timesMs: Float64Array.of(1_700_000_010_000), values: Float64Array.of(1) },
} as const;

test("a second Grate instance names the lock holder and starts writing once the lock is released", async () => {
  const directory = createTemporaryDirectory();
  const open = (stateDir: string, mode = "write") => {
    const config = storageSchema.parse({ rrd: { dir: join(directory.path, "rrds"), mode } });
    return openRrdStore({ stateDir, config, clock: new VirtualClock(), log: new RecordingLog() });
  };
  const first = open("/var/lib/first");
  const second = open("/var/lib/second");
  expect(first.health?.().message).toBe("");
  expect(second.health?.().message).toContain("it is the Grate instance on ");
  await first.archive.append([BATCH]);
  await expect(second.archive.append([BATCH])).rejects.toThrow(
    /with the state directory \/var\/lib\/first\); stop that process/,
  );
  // Reading does not require the lock.
  expect(open("/var/lib/third", "read").health?.().message).toBe("");
  await first.archive.close();
  await second.archive.append([BATCH]);
  expect(second.health?.().message).toBe("");
  await second.archive.close();
  directory.remove();
});
