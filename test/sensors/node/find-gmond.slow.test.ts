import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { compile, describeCompiled } from "./compile.js";

describeCompiled("a gmond running alongside the sensor", () => {
  it.each([
    ["/system.slice/ganglia-monitor.service", "systemctl disable --now ganglia-monitor.service"],
    ["/user.slice/user@1001.service/$(reboot).service", "kill 7, and prevent it from starting at boot"],
    ["/user.slice/session-1.scope", "kill 7, and prevent it from starting at boot"],
  ])("for cgroup %s, suggests stopping gmond with: %s", (group, command) => {
    const folder = mkdtempSync(join(tmpdir(), "grate-gmond-"));
    try {
      mkdirSync(join(folder, "7"));
      writeFileSync(join(folder, "7/comm"), "gmond\n");
      writeFileSync(join(folder, "7/cgroup"), `0::${group}\n`);
      const program = compile({ program: "find-gmond", compiler: "musl-gcc", flags: ["-static"] });
      expect(execFileSync(program, [folder], { encoding: "utf8" })).toContain(`To stop it: ${command}\n`);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
