/** Tests `grate rrd takeover`: when it rejects a directory, and what it reports for an accepted directory. */
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { findRunningDaemons, findRunningWriters } from "../../../../storage/gmetad/takeover/running-writers.js";
import { type TakeoverOptions, takeOver } from "../../../../storage/gmetad/takeover/takeover.js";
import { createPipe } from "../../../../storage/rrd-ts/test/support/our-pipe.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

let directory: string;
let send: ReturnType<typeof createPipe>;
let clock: VirtualClock;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-rrd-takeover-"));
  send = createPipe(directory);
  clock = new VirtualClock();
  for (const folder of ["khab/n1", "khab/__SummaryInfo__", "__SummaryInfo__"]) {
    mkdirSync(join(directory, folder), { recursive: true });
  }
  const archives = "RRA:AVERAGE:0.5:1:10";
  send(`create khab/n1/load_one.rrd --start 1700000000 --step 30 DS:sum:GAUGE:240:U:U ${archives}`);
  for (const folder of ["khab/__SummaryInfo__", "__SummaryInfo__"]) {
    const sources = "DS:sum:GAUGE:240:U:U DS:num:GAUGE:240:U:U";
    send(`create ${folder}/load_one.rrd --start 1700000000 --step 15 ${sources} ${archives}`);
  }
  send("update khab/n1/load_one.rrd 1700000010:1 1700000040:2");
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/**
 * Runs the takeover and returns its report.
 * @param whileWatching called while the directory is being watched
 */
async function runTakeover(overrides: Partial<TakeoverOptions> = {}, whileWatching = () => {}): Promise<string> {
  const defaults = { waitMs: undefined, rrdcached: undefined };
  const options = { directory, isDryRun: false, ...defaults, clock, writers: () => [], ...overrides };
  const outcome = takeOver(options).catch((error: unknown) => `rejected: ${(error as Error).message}`);
  await clock.advance(10_000);
  whileWatching();
  await clock.advance(50_000);
  return outcome;
}

test("reports the contents of an unused directory and the configuration to use", async () => {
  const text = await runTakeover();
  expect(text).toContain("3 files, 2 of them summaries, last updated 2023-11-14T22:14:00.000Z");
  expect(text).toContain("steps: 15 s, 30 s;");
  expect(text).toContain(`    dir: ${JSON.stringify(directory)}\n    mode: write\n    every: 1m\n    step: 30s\n`);
  // New files match the existing ones: they use the most common archives and lowercase host directories.
  expect(text).toContain('    rras: ["RRA:AVERAGE:0.5:1:10"]\n    case-sensitive-hosts: false\n\n');
  expect(readdirSync(directory)).toContain(".grate-coverage.json");
});

test("uses the most common archives, and preserves case if a host directory has uppercase letters", async () => {
  mkdirSync(join(directory, "khab/Node1"));
  for (const metric of ["a", "b"]) {
    const archives = "RRA:AVERAGE:0.5:1:244 RRA:MAX:0.25:24:244";
    send(`create khab/Node1/${metric}.rrd --start 1700000000 --step 15 DS:sum:GAUGE:120:U:U ${archives}`);
  }
  const text = await runTakeover();
  expect(text).toContain('    rras: ["RRA:AVERAGE:0.5:1:244", "RRA:MAX:0.25:24:244"]\n\n');
});

test("can be run repeatedly and does not write any files in a dry run", async () => {
  const dryRunReport = await runTakeover({ isDryRun: true });
  expect(dryRunReport).toContain("nothing was changed");
  expect(readdirSync(directory).sort()).toEqual(["__SummaryInfo__", "khab"]);
  expect(await runTakeover()).toBe(await runTakeover());
});

test.each<[string, string, () => void]>([
  [
    "a file that is updated while being watched",
    "another process is still writing to this directory",
    () => send("update khab/n1/load_one.rrd 1700000070:3"),
  ],
  [
    "a file that is touched while being watched",
    "another process is still writing to this directory",
    () => appendFileSync(join(directory, "khab/n1/load_one.rrd"), "x"),
  ],
])("rejects %s", async (_, reason, whileWatching) => {
  expect(await runTakeover({}, whileWatching)).toMatch(new RegExp(`^rejected: .*cannot be taken over:\\n.*${reason}`));
  expect(readdirSync(directory)).not.toContain(".grate-coverage.json");
});

test.each<[string, RegExp, () => void]>([
  ["an invalid file", /not an RRD file|too small/, () => writeFileSync(join(directory, "khab/n1/x.rrd"), "x")],
  [
    "a third-party file",
    /other\.rrd: unexpected data sources rx,tx/,
    () => send("create khab/n1/other.rrd --start 1700000000 DS:rx:GAUGE:9:U:U DS:tx:GAUGE:9:U:U RRA:LAST:0.5:1:2"),
  ],
  ["a missing directory", /cannot examine '.*': ENOENT/, () => rmSync(directory, { recursive: true })],
])("rejects %s", async (_, reason, prepare) => {
  prepare();
  const text = await runTakeover();
  expect(text).toMatch(/^rejected: /);
  expect(text).toMatch(reason);
});

test("produces the same result through a symlink to the directory", async () => {
  const link = `${directory}-link`;
  symlinkSync(directory, link);
  try {
    expect(await runTakeover({ directory: link })).toBe(await runTakeover());
  } finally {
    rmSync(link);
  }
});

test("reports the conflicting process that is still running", async () => {
  const gmetad = { pid: 4711, program: "gmetad", why: "it is the gmetad that uses this directory as its rrd_rootdir" };
  const text = await runTakeover({ writers: () => [gmetad] });
  expect(text).toContain("process 4711: it is the gmetad that uses this directory as its rrd_rootdir; stop it first");
});

test("allows a running rrdcached if files will be written through it", async () => {
  const writers = () => [
    { pid: 12, program: "rrdcached", why: "it is an rrdcached whose base directory (-b) contains this directory" },
  ];
  expect(await runTakeover({ writers })).toContain("or write through it with --rrdcached ADDRESS");
  const text = await runTakeover({ writers, rrdcached: "/run/rrdcached.sock" });
  expect(text).toContain('    rrdcached: "/run/rrdcached.sock"\n');
  expect(text).toContain("From now on, no gmetad may write to this directory");
});

describe("process detection via /proc", () => {
  let proc: string;
  beforeEach(() => {
    proc = join(directory, "proc");
    mkdirSync(proc);
    mkdirSync(join(directory, "my rrds"));
    for (const [name, lines] of Object.entries({
      gmetad: `# rrd_rootdir "/other"\nrrd_rootdir "${directory}"\n`,
      bare: `rrd_rootdir ${directory} # here\n`,
      upper: `RRD_ROOTDIR "${directory}"\n`,
      single: `rrd_rootdir '${directory}'\n`,
      blank: `rrd_rootdir "${directory}/my rrds"\n`,
      other: 'rrd_rootdir "/elsewhere"\n',
      off: `write_rrds "off"\nrrd_rootdir "${directory}"\n`,
      quotes: `write_rrds 'off' # here\nrrd_rootdir "${directory}"\n`,
      loud: `write_rrds OFF\nrrd_rootdir "${directory}"\n`,
      offline: `write_rrds offline\nrrd_rootdir "${directory}"\n`,
    })) {
      writeFileSync(join(directory, `${name}.conf`), lines);
    }
  });

  interface FakeProcess {
    readonly words: readonly string[];
    readonly program?: string;
    /** The process's working directory. If omitted, the directory is simulated as inaccessible. */
    readonly cwd?: string;
    /** The path of a file that the process has open. */
    readonly open?: string;
    readonly status?: string;
  }

  /** Creates a fake process. "@" in its arguments is replaced with the directory. */
  function createProcess({ words, program = "gmetad", cwd, open, status = "NSpid:\t4711\n" }: FakeProcess): void {
    const folder = join(proc, "4711");
    mkdirSync(join(folder, "fd"), { recursive: true });
    mkdirSync(join(proc, "sys"));
    writeFileSync(join(folder, "comm"), `${program}\n`);
    writeFileSync(join(folder, "status"), status);
    const line = words.map((word) => `${word.replace("@", directory)}\0`).join("");
    writeFileSync(join(folder, "cmdline"), line);
    if (open !== undefined) symlinkSync(join(directory, open), join(folder, "fd/3"));
    if (cwd !== undefined) symlinkSync(cwd.replace("@", directory), join(folder, "cwd"));
  }

  test.each<[string, boolean, FakeProcess]>([
    ["a gmetad that uses this directory", true, { words: ["gmetad", "-c", "@/gmetad.conf"] }],
    ["a gmetad started with --conf", true, { words: ["gmetad", "--conf=@/gmetad.conf"] }],
    ["a gmetad with no space after -c", true, { words: ["gmetad", "-c@/gmetad.conf", "-d", "1"] }],
    ["a gmetad with a relative config path", true, { words: ["gmetad", "-c", "gmetad.conf"], cwd: "@" }],
    [
      "a gmetad with a relative config path and an inaccessible working directory",
      false,
      { words: ["gmetad", "-c", "gmetad.conf"] },
    ],
    ["a gmetad with an unquoted rrd_rootdir", true, { words: ["gmetad", "-c", "@/bare.conf"] }],
    ["a gmetad with uppercase setting names", true, { words: ["gmetad", "-c", "@/upper.conf"] }],
    ["a gmetad with a single-quoted rrd_rootdir", true, { words: ["gmetad", "-c", "@/single.conf"] }],
    ["a gmetad that uses another directory", false, { words: ["gmetad", "-c", "@/other.conf"] }],
    [
      "a gmetad that uses another directory with a space in its name",
      false,
      { words: ["gmetad", "-c", "@/blank.conf"] },
    ],
    ["a gmetad whose configuration is missing", false, { words: ["gmetad", "-c", "@/none.conf"] }],
    ["a gmetad with write_rrds disabled", false, { words: ["gmetad", "-c", "@/off.conf"] }],
    ["a gmetad with a single-quoted write_rrds 'off'", false, { words: ["gmetad", "-c", "@/quotes.conf"] }],
    ["a gmetad with write_rrds OFF, which does not disable writing", true, { words: ["gmetad", "-c", "@/loud.conf"] }],
    [
      "a gmetad with write_rrds offline, which does not disable writing",
      true,
      { words: ["gmetad", "-c", "@/offline.conf"] },
    ],
    ["a zombie process", false, { words: [] }],
    ["a gmetad in a container", false, { words: ["gmetad", "-c", "@/gmetad.conf"], status: "NSpid:\t4711\t7\n" }],
    ["an rrdcached for a parent directory", true, { program: "rrdcached", words: ["rrdcached", "-g", "-b", "@/.."] }],
    ["an rrdcached for another directory", false, { program: "rrdcached", words: ["rrdcached", "-b@/khab"] }],
    ["an rrdcached without a base directory", false, { program: "rrdcached", words: ["rrdcached", "-g"] }],
    ["another program", false, { program: "python3", words: ["python3", "-c", "@/gmetad.conf"] }],
  ])("checks whether %s is a writer (expected: %s)", (_, isWriter, fakeProcess) => {
    createProcess(fakeProcess);
    expect(findRunningDaemons(directory, proc).map(({ pid }) => pid)).toEqual(isWriter ? [4711] : []);
    expect(findRunningWriters(directory, proc).map(({ pid }) => pid)).toEqual(isWriter ? [4711] : []);
  });

  test.each<[string, string, boolean]>([
    ["an RRD file", "khab/n1/load_one.rrd", true],
    ["an unrelated file", "../x.rrd", false],
  ])(
    "treats a non-daemon process as a writer only if it has an RRD file open (given %s)",
    (_, open, blocksTakeover) => {
      createProcess({ program: "python3", words: ["python3"], open });
      expect(findRunningWriters(directory, proc).map(({ pid }) => pid)).toEqual(blocksTakeover ? [4711] : []);
      expect(findRunningDaemons(directory, proc)).toEqual([]);
    },
  );

  test("finds no processes when /proc is unavailable", () => {
    expect(findRunningWriters(directory, join(proc, "none"))).toEqual([]);
  });
});
