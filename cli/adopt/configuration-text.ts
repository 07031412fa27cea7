/** Writes the configuration for the Ganglia that was found, with comments for administrators who are new to Grate. */
import { printable } from "../../core/base/printable.js";
import { nameFault } from "../../core/model/hosts/names.js";
import { formatAddress } from "../../core/net/address.js";
import type { DataSource } from "./facts/gmetad-facts.js";
import type { Found, FoundRrds, FoundSlurm } from "./find-ganglia.js";
import { areUsual, ownPorts } from "./own-ports.js";

/** Longest interval that a source accepts, in seconds. */
const EVERY_MAX_S = 3_600;
const COMMENT_LENGTH_MAX = 100;
const NAME_LENGTH_MAX = 60;
const AUTHORITY = /^https?:\/\/[^\s/]+(\/\S*)?$/;

/** @param file path of the configuration, for the commands in its comments */
export function configurationText(found: Found, file: string): string {
  const parts = [
    heading(file),
    sources(found),
    storage(found.rrds),
    serve(found),
    receivers(file),
    triggers(found.slurm?.controllers ?? [], file),
  ];
  return `${parts.filter((part) => part !== "").join("\n\n")}\n`;
}

/** JSON strings are valid YAML, whereas plain text might be parsed as something else. */
const quoted = (text: string) => JSON.stringify(text);
const comment = (text: string) => printable(text, COMMENT_LENGTH_MAX);

function heading(file: string): string {
  const named = comment(file);
  return `# Grate alongside this machine's Ganglia, which Grate only reads and never changes.
#
#   grate check ${named}                 reports every error with its line and column
#   grate start -c ${named}              collects, and shows the pages
#   grate replay ${named} --from -30d    what the triggers below would have reported last month (while it runs)
#
# deploy/grate.yaml in the distribution shows all other settings.`;
}

function sources({ dataSources, slurm }: Found): string {
  const names = new Set<string>();
  const several =
    dataSources.length < 2
      ? []
      : [
          '# To tell apart two clusters of the same name, often "unspecified", add a line such as',
          "#   rename: { unspecified: gpu }",
        ];
  return [
    "# gmetad's data sources, with the same addresses and intervals. Of several addresses, the first one that answers is used.",
    ...several,
    "sources:",
    ...dataSources.map((source) => sourceText(source, sourceName(source.label, names))),
    ...(slurm === undefined ? [] : [slurmText(slurm, sourceName("slurm", names))]),
  ].join("\n");
}

function sourceText({ label, addresses, everyS, place }: DataSource, name: string): string {
  const every = Math.min(EVERY_MAX_S, Math.max(1, everyS));
  return `  # ${comment(label)} (${comment(place)})
  - name: ${name}
    type: ganglia-xml
    address: [${addresses.map((address) => quoted(formatAddress(address))).join(", ")}]
    every: ${every}s`;
}

function slurmText({ file, commands }: FoundSlurm, name: string): string {
  const about = `  # Slurm reports which nodes are allocated to jobs, and which are drained or down on purpose (${comment(file)}).`;
  const lines = [`- name: ${name}`, "  type: scheduler", "  scheduler: slurm", "  every: 30s"];
  if (commands === "") {
    return [
      about,
      "  # Its commands (sinfo, squeue) are not on this machine: install them, and remove the # below.",
      ...lines.map((line) => `  # ${line}`),
    ].join("\n");
  }
  if (commands !== undefined) lines.push(`  commands: ${quoted(commands)}`);
  return [about, ...lines.map((line) => `  ${line}`)].join("\n");
}

/** A valid, unique name for a source. */
function sourceName(label: string, taken: Set<string>): string {
  const plain = label
    .replaceAll(/[^A-Za-z0-9._-]+/g, "-")
    .replaceAll(/^[^A-Za-z0-9]+|-+$/g, "")
    .slice(0, NAME_LENGTH_MAX);
  const first = plain === "" ? "source" : plain;
  let name = first;
  for (let i = 2; taken.has(name); i++) name = `${first.slice(0, NAME_LENGTH_MAX - 5)}-${i}`;
  taken.add(name);
  return name;
}

function storage(rrds: FoundRrds | undefined): string {
  if (rrds === undefined) return "";
  const { dir, isCaseSensitive, rrdcached } = rrds;
  return [
    "# New values are stored in Grate's own database, in its state directory. Older ones are read from gmetad's RRD files",
    "# (mode: read), which gmetad keeps updating.",
    "storage:",
    "  rrd:",
    `    dir: ${quoted(dir)}`,
    "    mode: read",
    ...(isCaseSensitive ? [] : ["    # Like gmetad's case_sensitive_hostnames.", "    case-sensitive-hosts: false"]),
    ...(rrdcached === undefined
      ? []
      : [
          "    # It delays updates, so Grate tells it to write them before reading a file.",
          `    rrdcached: ${quoted(rrdcached)}`,
        ]),
  ].join("\n");
}

function serve({ grid, authority, ports }: Found): string {
  const own = ownPorts(ports);
  const lines = [
    ...(grid !== undefined && nameFault(grid) === undefined ? [`  grid: ${quoted(grid)}`] : []),
    ...(authority !== undefined && AUTHORITY.test(authority) ? [`  authority: ${quoted(authority)}`] : []),
  ];
  if (lines.length > 0)
    lines.unshift("  # The grid's name and the address of its web pages, from gmetad's configuration.");
  if (!areUsual(own)) {
    lines.push(
      "  # The usual ports, from 8660, are in use by Ganglia.",
      `  dump: 127.0.0.1:${own.dump}`,
      `  query: 127.0.0.1:${own.query}`,
      `  control: 127.0.0.1:${own.control}`,
    );
  }
  const about = "# Serves the same XML as gmetad to other programs, on separate ports.";
  return [
    ...(lines.length === 0 ? [] : [about, "serve:", ...lines, ""]),
    "# The web pages. Replace 127.0.0.1 with 0.0.0.0 to make them available to other machines.",
    "viewer:",
    `  listen: 127.0.0.1:${own.viewer}`,
  ].join("\n");
}

const receivers = (
  file: string,
) => `# Who is notified. Without a receiver, alerts only appear on the pages. Remove the #, enter your addresses, and test it:
#   grate notify-test -c ${comment(file)} ops
# A running Grate applies changes at SIGHUP, or after a restart.
# receivers:
#   ops:
#     type: email
#     smtp: smtp://mail.example.org:25
#     from: grate@example.org
#     to: [root@example.org]
# The address of the pages, for links in notifications.
# notifications:
#   link: http://head.example.org:8660`;

/** @param controllers hosts that run Slurm's controller */
function triggers(controllers: readonly string[], file: string): string {
  const infra = ["head*", "login*", "nfs*", ...new Set(controllers)].join(",");
  return `# Dead hosts always raise alerts (in clusters of more than 64, single ones appear in the weekly report). This pack adds
# hot CPUs, full disks, hanging file systems, idle nodes and more. To list all triggers, and where they would fire now:
#   grate triggers -c ${comment(file)}
trigger-packs: [cluster]
# Head, login and storage hosts, where problems are critical. Enter yours here.
infra: ${quoted(infra)}`;
}
