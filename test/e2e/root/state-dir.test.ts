/** Tests commands that root runs on directories of another user, who is hostile. Needs root. */
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  lchownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { readToken } from "../../../collector/people/token.js";
import { findOwner, runAs } from "../../../core/base/directory-owner.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { runGrateProcess } from "../../cli/entry-point.js";
import { openTestDatabase, RecordingLog } from "../../storage/support/sqlite.js";

const OWNER = 61_234;
const SECRET = "s".repeat(43);

describe.runIf(process.getuid?.() === 0)("root and another user's state directory", () => {
  let root: string;
  const at = (path: string) => join(root, path);
  const grate = (line: string) => runGrateProcess(line.replaceAll("@", `${root}/`).split(" "));
  const find = (path: string, ...tests: string[]) => execFileSync("find", [`${at(path)}/`, ...tests]).toString();
  const plantLink = (target: string, path: string) => {
    rmSync(at(path), { force: true, recursive: true });
    symlinkSync(at(target), at(path));
    lchownSync(at(path), OWNER, OWNER);
  };

  beforeEach(async () => {
    root = mkdtempSync("/tmp/grate-owner-");
    chmodSync(root, 0o755);
    for (const name of ["state", "state/frames", "vault", "private"]) mkdirSync(at(name), { mode: 0o700 });
    await new SqliteArchive(openTestDatabase(at("state/history.db"), new RecordingLog()), "").close();
    execFileSync("chown", ["-R", `${OWNER}:${OWNER}`, at("state")]);
    writeFileSync(at("grate.yaml"), "sources: [{ name: self, type: sensor, cluster: local }]\n", { mode: 0o600 });
    // Root's group can use this file, so it is safe only if the groups are dropped too.
    writeFileSync(at("secret"), SECRET);
    chmodSync(at("secret"), 0o660);
  });
  afterEach(() => rmSync(root, { recursive: true }));

  test.each(["directly", "behind a private directory"])("backs up, checks and restores it %s", (layout) => {
    if (layout !== "directly") {
      renameSync(at("state"), at("private/grate"));
      symlinkSync("private/grate", at("state"));
    }
    for (const [to, owner] of [["vault/monday", 0] as const, ["state/backups/monday", OWNER] as const]) {
      expect(grate(`backup -c @grate.yaml --state @state --to @${to}`)).toMatchObject({ code: 0 });
      expect(find(to, "-not", "-uid", String(owner))).toBe("");
    }
    expect(grate("restore --from @state/backups/monday --state @state --dry-run")).toMatchObject({ code: 0 });
    const { code, stderr } = grate("restore --from @vault/monday --state @state");
    expect([code, stderr]).toEqual([0, expect.stringContaining(`${at("state/history.db")}.replaced-`)]);
    expect(grate("check @grate.yaml --state @state").stderr).toContain(`${at("state")}: readable by this version`);
    expect(find("state", "-uid", "0", "-o", "-gid", "0")).toBe("");
  });

  test("does not write through a link during a restore", () => {
    grate("backup -c @grate.yaml --state @state --to @vault/monday");
    plantLink("secret", "state/lock.txt");
    expect(grate("restore --from @vault/monday --state @state").stderr).toContain("EACCES");
    expect(readFileSync(at("secret"), "utf8")).toBe(SECRET);
  });

  test.each(["viewer.token", "frames/frames-00000001.log"])("does not back up a link at %s", (name) => {
    plantLink("secret", `state/${name}`);
    expect(grate("backup -c @grate.yaml --state @state --to @vault/monday").stderr).toContain("EACCES");
    expect(readdirSync(at("vault"))).toEqual([]);
  });

  test("does not follow the user's link to one of root's directories", () => {
    plantLink("vault", "state/backups");
    const { stderr } = grate("backup -c @grate.yaml --state @state --to @state/backups --keep 1");
    expect([stderr, readdirSync(at("vault"))]).toEqual([expect.stringContaining("refusing to follow"), []]);
  });

  test("does not take one of root's files for the control token, or wait for a FIFO", async () => {
    plantLink("secret", "state/control.token");
    await expect(readToken(at("state/control.token"))).rejects.toThrow("EACCES");
    execFileSync("mkfifo", ["--mode=644", at("state/viewer.token")]);
    await expect(readToken(at("state/viewer.token"))).rejects.toThrow("not a regular file");
  });

  test("creates a missing directory as the owner of its parent, and is root again afterwards", async () => {
    const { path, owner } = findOwner(at("state/new"));
    const groups = process.getgroups?.();
    await runAs(owner, async () => {
      expect(process.getgroups?.()).toEqual([OWNER]);
      mkdirSync(path);
    });
    expect([statSync(path).uid, process.geteuid?.(), process.getgroups?.()]).toEqual([OWNER, 0, groups]);
  });

  test("does not run a collector that would write to the user's RRD directory as root", () => {
    mkdirSync(at("rrds"));
    chownSync(at("rrds"), OWNER, OWNER);
    writeFileSync(at("grate.yaml"), `storage: { rrd: { dir: "${at("rrds")}", mode: write } }\n`, { flag: "a" });
    expect(grate("collector -c @grate.yaml --state @vault").stderr).toContain("refusing to write RRD files as root");
  });
});
