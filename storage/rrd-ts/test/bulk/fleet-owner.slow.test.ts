/** Tests updating files that belong to another user. Requires root. */
import { chmodSync, constants, openSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { GMETAD_ARCHIVES, START, useFleetDirectory } from "./fleet-support.js";

const { send, getPath, createFleet } = useFleetDirectory();

describe("file updates", () => {
  test.skipIf(process.geteuid?.() !== 0)("updates a writable file that belongs to another user", () => {
    send(`create x.rrd --start ${START} --step 15 DS:sum:GAUGE:120:U:U ${GMETAD_ARCHIVES}`);
    const { update } = createFleet("x.rrd");
    chmodSync(getPath("."), 0o755);
    chmodSync(getPath("x.rrd"), 0o666);
    process.seteuid?.(65_534);
    try {
      expect(() => openSync(getPath("x.rrd"), constants.O_RDWR | constants.O_NOATIME)).toThrow("EPERM");
      expect(update("x.rrd", [START + 15], [1])).toBe(1);
    } finally {
      process.seteuid?.(0);
    }
    expect(update("x.rrd", [START + 30], [2])).toBe(1);
  });
});
