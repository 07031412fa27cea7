/** Generates a configuration for the detected Ganglia setup, with comments for administrators who are new to Grate. */

import { printable } from "../../core/base/printable.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { findNameProblem } from "../../core/model/hosts/names.js";
import { formatAddress } from "../../core/net/address.js";
import { areDefaultPorts, choosePorts } from "./choose-ports.js";
import type { DataSource } from "./facts/gmetad-facts.js";
import type { GangliaSetup, RrdSetup, SlurmSetup } from "./find-ganglia.js";
import type { PolledHosts } from "./poll-hosts.js";

/** Maximum polling interval that a source accepts, in seconds. */
const INTERVAL_MAX_S = 3_600;
const COMMENT_LENGTH_MAX = 100;
const NAME_LENGTH_MAX = 60;
const AUTHORITY = /^https?:\/\/[^\s/]+(\/\S*)?$/;

/**
 * Returns the configuration as commented YAML.
 * @param file path of the configuration file, used in the example commands in the comments
 * @param hosts the hosts of each data source
 */
export function generateConfiguration(setup: GangliaSetup, file: string, hosts: readonly PolledHosts[] = []): string {
  const parts = [
    formatHeading(file),
    formatSources(setup, hosts),
    formatStorage(setup.rrds),
    formatServe(setup),
    formatReceivers(file),
    formatTriggers(setup.slurm?.controllers ?? [], file),
  ];
  return `${parts.filter((part) => part !== "").join("\n\n")}\n`;
}

/** JSON strings are valid YAML, whereas an unquoted string might be parsed as another type. */
const quote = (text: string) => JSON.stringify(text);
const toComment = (text: string) => printable(text, COMMENT_LENGTH_MAX);

function formatHeading(file: string): string {
  const path = toComment(file);
  return `# Runs Grate alongside this machine's Ganglia. Grate only reads from Ganglia and never changes it.
#
#   grate check ${path}                 reports every error with its line and column
#   grate start -c ${path}              collects metrics and serves the web pages
#   grate replay ${path} --from -30d    shows what the triggers below would have reported last month (Grate must be running)
#
# deploy/grate.yaml in the distribution shows all other settings.`;
}

function formatSources({ dataSources, slurm }: GangliaSetup, hosts: readonly PolledHosts[]): string {
  const names = new Set<string>();
  const renameHint =
    dataSources.length < 2
      ? []
      : [
          '# To distinguish two clusters with the same name (often "unspecified"), add a line such as',
          "#   rename: { unspecified: gpu }",
        ];
  return [
    "# gmetad's data sources, with the same addresses and intervals. If there are several addresses, the first that responds is used.",
    '# Anyone can make Ganglia report a host, so commands and "grate pick" use only the hosts in "expected" and a scheduler\'s nodes.',
    "# Check that the expected hosts are yours, and keep the lists up to date: a host that is missing counts as down.",
    ...renameHint,
    "sources:",
    ...dataSources.flatMap((source, i) => [
      formatSource(source, claimSourceName(source.label, names)),
      ...formatExpected(hosts[i]),
    ]),
    ...(slurm === undefined ? [] : [formatSlurmSource(slurm, claimSourceName("slurm", names))]),
  ].join("\n");
}

function formatSource({ label, addresses, everyS, location }: DataSource, name: string): string {
  const intervalS = Math.min(INTERVAL_MAX_S, Math.max(1, everyS));
  return `  # ${toComment(label)} (${toComment(location)})
  - name: ${name}
    type: ganglia-xml
    address: [${addresses.map((address) => quote(formatAddress(address))).join(", ")}]
    every: ${intervalS}s`;
}

function formatExpected(hosts: PolledHosts = new Map()): string[] {
  const [first, second] = hosts.values();
  if (first === undefined)
    return ["    # This source did not report any hosts. Enter their full names:", '    # expected: "node[01-40]"'];
  if (second === undefined) return [`    expected: ${quote(foldHosts(first))}`];
  return [
    "    expected:",
    ...[...hosts].map(([cluster, names]) => `      ${quote(cluster)}: ${quote(foldHosts(names))}`),
  ];
}

function formatSlurmSource({ file, commands }: SlurmSetup, name: string): string {
  const intro = `  # Slurm reports which nodes are allocated to jobs, and which are drained or down on purpose (${toComment(file)}).`;
  const lines = [`- name: ${name}`, "  type: scheduler", "  scheduler: slurm", "  every: 30s"];
  if (commands === "") {
    return [
      intro,
      "  # The Slurm commands (sinfo, squeue) are not installed on this machine: install them, then uncomment the lines below.",
      ...lines.map((line) => `  # ${line}`),
    ].join("\n");
  }
  if (commands !== undefined) lines.push(`  commands: ${quote(commands)}`);
  return [intro, ...lines.map((line) => `  ${line}`)].join("\n");
}

/** Converts a label to a valid source name that is not in `taken`, and adds the name to that set. */
function claimSourceName(label: string, taken: Set<string>): string {
  const sanitized = label
    .replaceAll(/[^A-Za-z0-9._-]+/g, "-")
    .replaceAll(/^[^A-Za-z0-9]+|-+$/g, "")
    .slice(0, NAME_LENGTH_MAX);
  const base = sanitized === "" ? "source" : sanitized;
  let name = base;
  for (let i = 2; taken.has(name); i++) name = `${base.slice(0, NAME_LENGTH_MAX - 5)}-${i}`;
  taken.add(name);
  return name;
}

function formatStorage(rrds: RrdSetup | undefined): string {
  if (rrds === undefined) return "";
  const { dir, isCaseSensitive, rrdcached } = rrds;
  return [
    "# New values are stored in Grate's own database, in its state directory. Older ones are read from gmetad's RRD files",
    "# (mode: read), which gmetad keeps updating.",
    "storage:",
    "  rrd:",
    `    dir: ${quote(dir)}`,
    "    mode: read",
    ...(isCaseSensitive ? [] : ["    # Like gmetad's case_sensitive_hostnames.", "    case-sensitive-hosts: false"]),
    ...(rrdcached === undefined
      ? []
      : [
          "    # rrdcached delays updates, so Grate requests a flush before reading a file.",
          `    rrdcached: ${quote(rrdcached)}`,
        ]),
  ].join("\n");
}

function formatServe({ grid, authority, ports }: GangliaSetup): string {
  const chosenPorts = choosePorts(ports);
  const lines = [
    ...(grid !== undefined && findNameProblem(grid) === undefined ? [`  grid: ${quote(grid)}`] : []),
    ...(authority !== undefined && AUTHORITY.test(authority) ? [`  authority: ${quote(authority)}`] : []),
  ];
  if (lines.length > 0)
    lines.unshift("  # The grid's name and the address of its web pages, from gmetad's configuration.");
  if (!areDefaultPorts(chosenPorts)) {
    lines.push(
      "  # The default ports (8660 and up) are in use by Ganglia.",
      `  dump: 127.0.0.1:${chosenPorts.dump}`,
      `  query: 127.0.0.1:${chosenPorts.query}`,
      `  control: 127.0.0.1:${chosenPorts.control}`,
    );
  }
  const intro = "# Serves the same XML as gmetad to other programs, on separate ports.";
  return [
    ...(lines.length === 0 ? [] : [intro, "serve:", ...lines, ""]),
    "# The web pages. Replace 127.0.0.1 with 0.0.0.0 to make them available to other machines.",
    "viewer:",
    `  listen: 127.0.0.1:${chosenPorts.viewer}`,
  ].join("\n");
}

const formatReceivers = (
  file: string,
) => `# Who to notify. Without a receiver, alerts appear only on the web pages. Uncomment this, and enter your addresses.
# A running Grate applies changes on SIGHUP or after a restart. Then test it:
#   grate notify-test -c ${toComment(file)} ops
# receivers:
#   ops:
#     type: email
#     smtp: smtp://mail.example.org:25
#     from: grate@example.org
#     to: [root@example.org]
# The URL of the web pages, for links in notifications.
# notifications:
#   link: http://head.example.org:8660`;

/**
 * Formats the section for triggers and infrastructure hosts.
 * @param controllers hosts that run the Slurm controller
 */
function formatTriggers(controllers: readonly string[], file: string): string {
  const infra = ["head*", "login*", "nfs*", ...new Set(controllers)].join(",");
  return `# Dead hosts always raise alerts (in clusters of more than 64, isolated failures go in the weekly report). This pack adds
# triggers for hot CPUs, full disks, hung file systems, idle nodes and more. To list all triggers, and where they would fire now:
#   grate triggers -c ${toComment(file)}
trigger-packs: [cluster]
# Head, login and storage hosts, where problems are critical. Enter yours here.
infra: ${quote(infra)}`;
}
