import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { compile, describeCompiled } from "./compile.js";

const folder = mkdtempSync(join(tmpdir(), "grate-requests-"));
afterAll(() => rmSync(folder, { recursive: true }));

let trees = 0;

/** File contents by path, such as "proc/12/stat". */
type Tree = Readonly<Record<string, string | Buffer>>;

/** Runs one request per tree, and returns the process and user lines of the last response. */
function requestTop(...snapshots: Tree[]): { processes: string[]; users: string[] } {
  const folders = snapshots.map((files) => {
    const tree = join(folder, `tree-${trees++}`);
    mkdirSync(join(tree, "proc"), { recursive: true });
    for (const [name, text] of Object.entries({ "proc/1/comm": "init\n", ...files })) {
      mkdirSync(dirname(join(tree, name)), { recursive: true });
      writeFileSync(join(tree, name), text);
    }
    return tree;
  });
  const flags = ["-g", "-fsanitize=address,undefined", "-fno-sanitize-recover"];
  const program = compile({ program: "write-top", compiler: "gcc", flags });
  const text = execFileSync(program, folders, { encoding: "latin1" });
  const last = text.split("grate1 top\n").at(-1) ?? "";
  const [processes = "", users = ""] = last.split(/(?<=^|\n)\n/);
  const splitLines = (part: string) => part.split("\n").filter((line) => line !== "");
  return { processes: splitLines(processes), users: splitLines(users) };
}

interface ProcessOptions {
  readonly name?: string;
  readonly ticks?: number;
  readonly pages?: number;
  readonly flags?: number;
  readonly uid?: number;
}

function createProcessFiles(
  pid: number,
  { name = "a.out", ticks = 0, pages = 0, flags = 0, uid = 1001 }: ProcessOptions,
): Tree {
  const fields = [1, pid, pid, 0, -1, flags, 0, 0, 0, 0, ticks, 0, 0, 0, 20, 0, 1, 0, 100, 4096, pages, 0, 0];
  return {
    [`proc/${pid}/stat`]: `${pid} (${name}) R ${fields.join(" ")}\n`,
    [`proc/${pid}/status`]: `Name:\ta.out\nUid:\t${uid}\t0\t0\t0\n`,
  };
}

describeCompiled("processes", () => {
  it("ranks processes by CPU usage since the last request, then by memory", () => {
    const before = {
      ...createProcessFiles(1, { ticks: 900 }),
      ...createProcessFiles(7, { ticks: 50 }),
      ...createProcessFiles(9, { pages: 512 }),
    };
    const now = {
      ...createProcessFiles(1, { ticks: 900 }),
      ...createProcessFiles(7, { ticks: 200 }),
      ...createProcessFiles(9, { pages: 512 }),
    };
    expect(requestTop(before, now).processes).toEqual([
      "7 1001 R 1.50 0 a.out",
      "9 1001 R 0.00 2 a.out",
      "1 1001 R 0.00 0 a.out",
    ]);
  });

  it("reports CPU time as unknown on the first request", () => {
    expect(requestTop(createProcessFiles(7, { ticks: 200 })).processes).toEqual(["7 1001 R - 0 a.out"]);
  });

  it("measures a new process from its start time, even if it reuses a PID", () => {
    const now = { ...createProcessFiles(7, { ticks: 30 }), ...createProcessFiles(8, { ticks: 60 }) };
    expect(requestTop(createProcessFiles(7, { ticks: 500 }), now).processes).toEqual([
      "8 1001 R 0.60 0 a.out",
      "7 1001 R 0.30 0 a.out",
    ]);
  });

  it.each([
    ["a name with a line break", "a\nb", "a?b"],
    ["a name that looks like the next fields", "x) R 1 2 (y", "x) R 1 2 (y"],
    ["a control character", "\x1b[31m", "?[31m"],
    ["a long name", "a".repeat(40), "a".repeat(15)],
  ])("safely lists a process with %s", (_, name, expected) => {
    expect(requestTop(createProcessFiles(7, { name })).processes).toEqual([`7 1001 R - 0 ${expected}`]);
  });

  it.each([
    ["a kernel thread", createProcessFiles(7, { flags: 0x00200040 })],
    ["a truncated file", { "proc/7/stat": "7 (a.out) R 1 2 3" }],
    ["an empty file", { "proc/7/stat": "" }],
    ["a process that has just exited", { "proc/7/stat": createProcessFiles(7, {})["proc/7/stat"] ?? "" }],
    ["something else in /proc", { "proc/self/stat": "7 (a.out) R 1 2 3" }],
  ])("excludes %s", (_, tree) => {
    expect(requestTop(tree).processes).toEqual([]);
  });

  it("omits the process list when other users' processes are hidden, so that a busy host does not look idle", () => {
    const tree = {
      ...createProcessFiles(7, {}),
      "run/systemd/sessions/4": "USER=user1\nCLASS=user\nREALTIME=1700000000123456\n",
    };
    expect(requestTop({ ...tree, "proc/1/comm": "" })).toEqual({ processes: [], users: [] });
  });

  it("lists at most ten processes", () => {
    const many = Array.from({ length: 300 }, (_, i) =>
      createProcessFiles(i + 1, { pages: i * 256, name: "b".repeat(15) }),
    );
    const { processes } = requestTop(Object.assign({}, ...many));
    expect(processes).toHaveLength(10);
    expect(processes[0]).toBe(`300 1001 R - 299 ${"b".repeat(15)}`);
  });
});

/** Builds a utmp record for x86-64. */
function createUtmpRecord(type: number, user: string, terminal: string, sinceS: number): Buffer {
  const record = Buffer.alloc(384);
  record.writeInt16LE(type);
  record.write(terminal, 8);
  record.write(user, 44);
  record.writeInt32LE(sinceS, 340);
  return record;
}

describeCompiled("users", () => {
  it.runIf(process.arch === "x64")("reads users from utmp", () => {
    const records = [
      createUtmpRecord(2, "reboot", "~", 5),
      createUtmpRecord(7, "user1", "pts/0", 1_700_000_000),
      createUtmpRecord(8, "", "pts/1", 7),
    ];
    expect(requestTop({ "run/utmp": Buffer.concat(records) }).users).toEqual(["user1 pts/0 1700000000"]);
  });

  it("reads users from logind when there is no utmp", () => {
    const session = "UID=1001\nUSER=user1\nACTIVE=1\nSTATE=active\nTYPE=tty\nCLASS=user\nREALTIME=1700000000123456\n";
    expect(
      requestTop({
        "run/systemd/sessions/4": `${session}TTY=pts/0\n`,
        "run/systemd/sessions/5": session,
        "run/systemd/sessions/c1": session.replace("CLASS=user", "CLASS=greeter"),
        "run/systemd/sessions/4.ref": "",
      }).users.sort(),
    ).toEqual(["user1 - 1700000000", "user1 pts/0 1700000000"]);
  });

  it("limits the user list so that the response fits in one datagram", () => {
    const sessions = Array.from({ length: 200 }, (_, i) => [
      `run/systemd/sessions/${i}`,
      `USER=${"u".repeat(100)}\nCLASS=user\nREALTIME=1700000000123456\nTTY=a b\n`,
    ]);
    const { users } = requestTop(Object.fromEntries(sessions));
    expect(users.length).toBeGreaterThan(20);
    expect(new Set(users)).toEqual(new Set([`${"u".repeat(32)} a?b 1700000000`]));
    expect(users.join("\n").length).toBeLessThan(1_472);
  });
});
