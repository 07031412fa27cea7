/**
 * Runs each runbook against the problem that it describes. Its commands must work as written, and each command must
 * reveal the problem.
 */
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { describeWithPeers } from "../../support/peer-test.js";
import { eventually } from "../../support/rig/eventually.js";
import type { Machine } from "../../support/rig/machine.js";
import { startFaultyMachine, WEB_PORT } from "./faulty-machine.js";
import { createDocuments, createFlood, createSchedulerData, createUnmeasuredDocument } from "./faulty-site.js";

/**
 * Creates the site configuration. The last document is repeated every second, because all hosts would become unknown if
 * their source went silent.
 */
const createSiteConfig = (folder: string) => `
sources:
  - name: site
    type: ganglia-files
    files: ["${folder}/hours.xml"${`, "${folder}/now.xml"`.repeat(600)}]
    every: 1s
  - { name: slurm, type: scheduler, scheduler: file, file: "${folder}/nodes.json", clusters: [khab], every: 5s }
  - { name: login, type: ganglia-xml, address: "login1:8649", every: 1s }
  - { name: web, type: ganglia-xml, address: "127.0.0.1:${WEB_PORT}", every: 1s }
  - { name: own, type: openmetrics, cluster: own, targets: "127.0.0.1:8663", bearer-token: { file: /var/lib/grate/control.token }, sample-limit: 1, every: 1s }
serve: { dump: "192.0.2.1:8661" }
pools: [{ name: free.khab.example, hosts: "nfs*", server: "127.0.0.1:1", key: { file: "${folder}/pool.key" } }]
receivers: { ops: { type: webhook, url: "http://127.0.0.1:1" } }
notifications: { group-wait: 0s }
triggers: [{ name: login-lost, when: source_up == 0, notify: [ops] }]
`;

/** A fake gmond that sends the same document to every client. */
const FAKE_GMOND_SCRIPT = `use IO::Socket::INET; open F, $ARGV[1]; $text = join "", <F>;
$server = IO::Socket::INET->new(Listen => 9, LocalAddr => "127.0.0.1", LocalPort => $ARGV[0]);
while ($client = $server->accept) { print $client $text; close $client }`;

/** Command that fills the disk with a simulated damaged history file. */
const FILL_DISK = "head -c 20M /dev/zero >> /var/lib/grate/history.db.damaged-20261222T031244Z";

/**
 * Creates the head node configuration. Its source sends data after the disk is full. That data exceeds the memory limit
 * and raises more alerts than the journal can hold.
 */
const createHeadConfig = (folder: string) => `
sources: [{ name: more, type: ganglia-files, files: ["${folder}/flood.xml"], every: 1s }]
window-memory: 16M
triggers: [{ name: seen, when: up == 1, for: 10s }]
`;

/**
 * Time to wait for the problems to appear. On a machine that is busy with all the other tests, two collectors need a
 * minute to fill memory and disk.
 */
const PROBLEMS_TIMEOUT_MS = 120_000;

/** A trigger name, the placeholder values, and the expected output of each command. */
type Runbook = readonly [trigger: string, placeholders: Readonly<Record<string, string>>, shown: readonly RegExp[]];

const MNT_FULL_PATTERN = /9\d% \/mnt/;
const PACKET_LOSS_PATTERN = /100% packet loss/;

const SITE_RUNBOOKS: readonly Runbook[] = [
  [
    "allocated-but-idle",
    { HOST: "cn027", USER: "nobody", JOB: "48213" },
    [/is using 0 of its 32/, /0\.0 .*relax/, /s=32/],
  ],
  [
    "busy-without-job",
    { HOST: "cn026", USER: "nobody" },
    [/no jobs allocated(.|\n)*97 % user/, /leftover/, /cancelled/],
  ],
  ["cluster-down", { HOST: "old1" }, [/^old +0 +2 /m, /down\*/, PACKET_LOSS_PATTERN]],
  ["cpu-slow", { HOST: "cn001" }, [/cn001 .* 1200$/m, /AC lost/, /throttled/]],
  ["cpu-throttled", { HOST: "cn002" }, [/cn002 .* [56]\d/, /CPU9/, /FAN3 .* 0 RPM/]],
  ["cpu-too-hot", { HOST: "cn010" }, [/cn010 .* 97$/m, /FAN3 .* 0 RPM/, /throttled/]],
  ["disk-almost-full", { DIR: "/mnt" }, [MNT_FULL_PATTERN, /M\s+\/mnt\/home\/eva$/m, /image\.qcow2/]],
  ["drained-and-forgotten", { HOST: "cn025" }, [/drained for 63d: bad DIMM/, /bad DIMM +eva/, /DIMM_B1/]],
  ["file-system-hangs", { HOST: "cn011" }, [/cn011 .* 40$/m, /^D/m, /server nfs1 not responding/]],
  ["file-system-missing", { HOST: "cn028" }, [/cn028 .* 0$/m, /home\.mount/, /I\/O error, dev sda/]],
  ["gpu-faulty", { HOST: "cn012" }, [/: 79, /, /Failure Occurred +: Yes/, /cfd +eva/]],
  ["gpu-missing", { HOST: "cn012" }, [/^GPU 2: /m, /^5d:.* \(rev ff\)/m, /5d:00\): 79/]],
  ["gpu-throttled", { HOST: "cn029" }, [/cn029 .* 2$/m, /Slowdown +: Active/, /PS2 .* AC lost/]],
  ["gpu-too-hot", { HOST: "cn012" }, [/cn012 .* 92$/m, /Thermal Slowdown +: Active/, /FAN3 .* 0 RPM/]],
  ["host-down", { HOST: "cn007", BMC: "cn007-bmc" }, [/down, silent for/, PACKET_LOSS_PATTERN, /System Power +: off/]],
  ["host-drained", { HOST: "cn025" }, [/drained for 63d: bad DIMM/, /bad DIMM +eva/, /DIMM_B1/]],
  ["host-unstable", { HOST: "cn020" }, [/cn020 .* 5$/m, /Hardware Error/, /DIMM_B1/]],
  ["idle-node", { HOST: "ws1" }, [/Load: 0.01/, /State=DOWN/, /Active: failed/]],
  ["infra-disk-filling", { HOST: "nfs1", DIR: "/mnt" }, [/nfs1 .* 72 +97 +97$/m, MNT_FULL_PATTERN, /image\.qcow2/]],
  ["infra-disk-full", { HOST: "nfs1", DIR: "/mnt" }, [MNT_FULL_PATTERN, /\/mnt\/home\/eva$/m, /trace \(deleted\)/]],
  [
    "infra-down",
    { HOST: "head1", BMC: "head1-bmc" },
    [PACKET_LOSS_PATTERN, /No route to host/, /Power Supply AC lost/],
  ],
  ["link-degraded", { HOST: "cn003" }, [/cn003 .* 25$/m, /State: Down/, /^eno1.*NO-CARRIER/m]],
  ["link-errors", { HOST: "cn005", PORT: "eno1" }, [/cn005 .* 4\.2$/m, /65535/, /4711/]],
  ["link-slow", { HOST: "cn004", PORT: "eno1" }, [/cn004 .* 75$/m, /Rate: 50/, /100Mb/]],
  ["link-unstable", { HOST: "cn017" }, [/cn017 .* 20$/m, /LinkDownedCounter:\.+1$/m, /eno1/]],
  ["load-too-high", {}, [/load average: 214/, /leftover/, /^D/m]],
  // The maximum may include web1, which counts as down for the few seconds until its kernel has been probed.
  ["many-hosts-down", {}, [/^3 +16$/m, / 2[01] +20$/m, /Not responding/]],
  ["many-hosts-drained", { HOST: "cn025" }, [/bad DIMM +1$/m, /Not responding +slurm/, /drained for 63d/]],
  ["memory-almost-used-up", {}, [/Mem:.* 402Mi$/m, /matlab/, /Killed process 4711 \(matlab\)/]],
  ["memory-corrupted", { HOST: "cn006" }, [/cfd +eva/, /1 UE .*DIMM#0/, /DIMM_B1/]],
  ["memory-failing", { HOST: "cn008" }, [/cn008 .* 2\d{3}/, /12 CE .*DIMM#0/, /M393A4K40CB2/]],
  ["metrics-missing", { HOST: "cn021" }, [/Load: not measured/, /modload-3\.1/, /'load_one'/]],
  ["node-disk-full", { HOST: "cn023", DIR: "/mnt" }, [MNT_FULL_PATTERN, /eva\/core\.4711/, /cfd +eva/]],
  ["not-measuring", { HOST: "web1" }, [/not measuring/, /Active: failed/, /Out of memory/]],
  ["out-of-memory", { HOST: "cn009" }, [/4711 \(matlab\)/, /cfd +eva/, / 402Mi$/m]],
  ["part-failing", {}, [/running without serve\.dump/, /^lo /m, /:8662 /]],
  ["place-silent", { SWITCH: "sw3", BMC: "cn033-bmc" }, [/^3 +16$/m, PACKET_LOSS_PATTERN, /System Power +: off/]],
  [
    "pool-failing",
    { SERVER: "ns1", ZONE: "khab.example" },
    [/pool free\.khab\.example: \w/, /zone is frozen/, /frozen: yes/],
  ],
  ["queue-stalled", {}, [/PD .*\(Resources\)/, /64 +idle/, /Last cycle when: .* 04:37/]],
  ["receiver-failing", { RECEIVER: "ops" }, [/receiver ops: the server\s+refuses/, /ops:\s+queued/, /failed, a real/]],
  ["runaway-load", { HOST: "cn024" }, [/Load: 214/, / 8 D\w* .*perl/, /load average: 214/]],
  ["series-discarded", {}, [/more samples than\s+sample-limit/, /own .*[1-9]/, /limits\.cells/]],
  ["source-failing", { SOURCE: "login1" }, [/login +failing .*login1:8649/, /Active: failed/, /multicast server/]],
  ["swapping", {}, [/Swap:.* 79Mi$/m, / 812 +4120 /, /matlab/]],
  ["thrashing", { HOST: "cn022" }, [/61 % I\/O wait/, /Swap:.* 79Mi$/m, /matlab/]],
];

const NO_SPACE = /no space is left/;
const STATE_DISK_FULL_PATTERN = /100% \/var\/lib/;

const HEAD_RUNBOOKS: readonly Runbook[] = [
  ["collector-archive", {}, [/ERROR: archive sqlite: .*no space is left/, STATE_DISK_FULL_PATTERN, NO_SPACE]],
  [
    "collector-history",
    {},
    [/history\.db\.damaged-\S+ this file is damaged/, /1\dM .*damaged-/, /I\/O error, dev sda/],
  ],
  ["collector-journal", {}, [/ERROR: alerts: .*ENOSPC/, STATE_DISK_FULL_PATTERN, /triggers-00000001\.log/]],
  ["collector-log", {}, [/ERROR: log: .*ENOSPC/, STATE_DISK_FULL_PATTERN, /1\dM.*damaged-/]],
  ["upgrade-failed", {}, [/upgrade failed: version 9\.0\.0/, NO_SPACE, STATE_DISK_FULL_PATTERN]],
  ["gmetad-silent", {}, [/^0$/m, /Active: failed/, STATE_DISK_FULL_PATTERN]],
  ["collector-memory", {}, [/ERROR: window: memory is full/, STATE_DISK_FULL_PATTERN, NO_SPACE]],
];

/** Returns the commands on a page, each with the paragraph that says what to look for. */
function parseSteps(page: string): { readonly command: string; readonly lookFor: readonly string[] }[] {
  return [...page.matchAll(/^ {4}(.+)\n\n((?:.+\n)+)/gm)].map(([, command = "", text = ""]) => {
    return { command, lookFor: [...text.matchAll(/`(.+?)`/gs)].map(([, word = ""]) => word) };
  });
}

async function followRunbook(machine: Machine, [trigger, placeholders, shown]: Runbook): Promise<void> {
  const { HOST = "", ...others } = placeholders;
  const page = Object.entries(others).reduce(
    (text, [word, value]) => text.replaceAll(new RegExp(`\\b${word}\\b`, "g"), value),
    await machine.run(`grate runbook ${trigger} ${HOST}`),
  );
  const steps = parseSteps(page);
  expect(steps).toHaveLength(3);
  for (const [i, { command, lookFor }] of steps.entries()) {
    const output = await machine.run(command);
    expect(output, command).toMatch(shown[i] as RegExp);
    for (const word of lookFor) expect(output, command).toContain(word);
  }
}

describeWithPeers("a runbook's commands show the fault", ["ip", "ping", "lsof", "gmond", "ps"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-runbooks-"));
  const writeTempFile = (name: string, content: string) => writeFileSync(join(folder, name), content);
  const machines: Machine[] = [];
  let site: Machine;
  let head: Machine;

  beforeAll(async () => {
    const nowS = Math.floor(systemClock.nowMs() / 1_000);
    const hours = createDocuments(nowS);
    writeTempFile("hours.xml", hours.join(""));
    writeTempFile("now.xml", hours.at(-1) ?? "");
    writeTempFile("web.xml", createUnmeasuredDocument(nowS));
    writeTempFile("nodes.json", createSchedulerData(nowS));
    const start = async (name: string, config: string) => {
      mkdirSync(join(folder, name));
      const machine = await startFaultyMachine(join(folder, name), config);
      machines.push(machine);
      return machine;
    };
    site = await start("site", createSiteConfig(folder));
    head = await start("head", createHeadConfig(folder));
    const waitForOutput = (machine: Machine, command: string, text: RegExp) =>
      eventually(command, async () => expect(await machine.run(command)).toMatch(text), 2_000);
    site.start("perl", ["-e", FAKE_GMOND_SCRIPT, String(WEB_PORT), join(folder, "web.xml")]);
    await waitForOutput(site, "grate explain cn027", /Idle for/);
    await waitForOutput(site, "grate explain web1", /not measuring/);
    await waitForOutput(site, "grate status", /pool free/);
    await waitForOutput(site, "grate status", /receiver ops: /);
    // The flood comes last, because a slow site would otherwise still be starting when it has passed.
    await waitForOutput(head, "grate status", /^STORE/m);
    await head.run(FILL_DISK);
    writeTempFile("flood.new", createFlood(nowS));
    renameSync(join(folder, "flood.new"), join(folder, "flood.xml"));
    for (const problem of [/ERROR: alerts: .*ENOSPC/, /ERROR: archive/, /ERROR: window/]) {
      await waitForOutput(head, "grate status", problem);
    }
  }, 5 * PROBLEMS_TIMEOUT_MS);
  afterAll(async () => {
    for (const machine of machines) await machine.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  // Memory stays full only while more data keeps arriving.
  test.each(HEAD_RUNBOOKS.toReversed())("follows the runbook for %s on the head node", (...runbook) =>
    followRunbook(head, runbook),
  );
  test.each(SITE_RUNBOOKS)("follows the runbook for %s on the site", (...runbook) => followRunbook(site, runbook));

  test("covers all runbooks", () => {
    const files = readdirSync("core/runbooks").filter((name) => name.endsWith(".md"));
    const followed = [...SITE_RUNBOOKS, ...HEAD_RUNBOOKS].map(([trigger]) => `${trigger}.md`);
    expect(followed.sort()).toEqual(files.sort());
  });
});
