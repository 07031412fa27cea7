/** From the configuration files of a machine to a valid configuration. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Configuration, loadConfiguration } from "../../../app/config/configuration.js";
import { configurationText } from "../../../cli/adopt/configuration-text.js";
import { type Found, findGanglia } from "../../../cli/adopt/find-ganglia.js";
import { foundLines, spanOf } from "../../../cli/adopt/found-lines.js";
import { ownPorts } from "../../../cli/adopt/own-ports.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { formatAddress } from "../../../core/net/address.js";
import { grate } from "../in-process.js";

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-adopt-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

let machines = 0;

/** @param files by path; a path that ends in a slash is a folder */
function machine(files: Readonly<Record<string, string>>): string {
  const root = join(directory, String(machines++));
  mkdirSync(root);
  for (const [path, text] of Object.entries(files)) {
    const isFolder = path.endsWith("/");
    mkdirSync(join(root, isFolder ? path : dirname(path)), { recursive: true });
    if (!isFolder) writeFileSync(join(root, path), text);
  }
  return root;
}

function written(found: Found): Configuration {
  const file = join(directory, `written-${machines++}.yaml`);
  writeFileSync(file, configurationText(found, "grate.yaml"));
  return loadConfiguration(file).config;
}

const adopted = async (files: Readonly<Record<string, string>>) => written(await findGanglia({ root: machine(files) }));

/** Name, addresses and interval in seconds of each source. */
const sourcesOf = ({ sources }: Configuration) =>
  sources.map((source) =>
    source.type === "ganglia-xml"
      ? `${source.name} ${source.address.map(formatAddress).join(",")} ${source.every / 1_000}`
      : `${source.name} ${source.type}`,
  );

const GMETAD = 'data_source "Old cluster" 30 10.0.0.1 10.0.0.2:8650\ndata_source "old/cluster" head\n';

describe("each way to install Ganglia", () => {
  test.each<[name: string, files: Record<string, string>, sources: string[], rrds: string | undefined]>([
    [
      "Debian with Slurm",
      {
        "/etc/ganglia/gmetad.conf": GMETAD,
        "/etc/slurm/slurm.conf": "ClusterName=khab\nInclude nodes.conf\n",
        "/etc/slurm/nodes.conf": "NodeName=cn[01-40]\n",
        "/usr/bin/sinfo": "",
        "/var/lib/ganglia/rrds/": "",
      },
      ["Old-cluster 10.0.0.1:8649,10.0.0.2:8650 30", "old-cluster head:8649 15", "slurm scheduler"],
      "/var/lib/ganglia/rrds",
    ],
    [
      "EPEL, files elsewhere",
      {
        "/etc/ganglia/gmetad.conf": `${GMETAD}rrd_rootdir "/data/rrds"`,
        "/data/rrds/": "",
        "/var/lib/ganglia/rrds/": "",
      },
      ["Old-cluster 10.0.0.1:8649,10.0.0.2:8650 30", "old-cluster head:8649 15"],
      "/data/rrds",
    ],
    [
      "from source, RRD directory from the web pages' configuration",
      {
        "/usr/local/etc/gmetad.conf": "data_source x [::1]:8649 ::1",
        "/var/www/html/ganglia/conf.php": "<?php\n$conf['rrds'] = '/srv/rrds';\n",
        "/srv/rrds/": "",
      },
      ["x [::1]:8649,[::1]:8649 15"],
      "/srv/rrds",
    ],
    [
      "web pages of a gmetad elsewhere",
      { "/etc/ganglia-webfrontend/conf.php": "$conf['ganglia_ip'] = 'head';" },
      ["gmetad head:8651 15"],
      undefined,
    ],
    [
      "only a gmond",
      { "/etc/ganglia/gmond.conf": 'cluster { name = "gpu" }\ntcp_accept_channel { port = 8700 }' },
      ["gpu 127.0.0.1:8700 15"],
      undefined,
    ],
  ])("%s", async (_, files, sources, rrds) => {
    const config = await adopted(files);
    expect(sourcesOf(config)).toEqual(sources);
    expect(config.storage.rrd?.dir).toBe(rrds);
    expect(config.storage.rrd?.mode).toBe(rrds && "read");
    expect(config["trigger-packs"]).toEqual(["cluster"]);
  });

  test("none at all", async () => {
    await expect(findGanglia({ root: machine({}) })).rejects.toThrow(/^adopt: no Ganglia data sources in the usual/);
  });
});

test("gmetad's settings for the grid and its files are adopted", async () => {
  const more = 'gridname "Physics"\nauthority "http://mon.example.org/ganglia/"\ncase_sensitive_hostnames 0\n';
  const daemon = "rrdcached_address 127.0.0.1:42217\n";
  const config = await adopted({ "/etc/ganglia/gmetad.conf": GMETAD + more + daemon, "/var/lib/ganglia/rrds/": "" });
  expect(config.serve).toMatchObject({ grid: "Physics", authority: "http://mon.example.org/ganglia/" });
  expect(config.storage.rrd).toMatchObject({ "case-sensitive-hosts": false, rrdcached: "127.0.0.1:42217" });
});

test.each([
  ["sinfo next to the configuration", { "/opt/slurm/bin/sinfo": "" }, ["x ganglia-xml", "slurm /opt/slurm/bin"]],
  ["no sinfo: commented out", {}, ["x ganglia-xml"]],
])("Slurm in /opt: %s", async (_, programs, expected) => {
  const conf = { "/etc/ganglia/gmetad.conf": "data_source x a", "/opt/slurm/etc/slurm.conf": "ClusterName=a" };
  const { sources } = await adopted({ ...conf, ...programs });
  expect(sources.map((one) => `${one.name} ${one.type === "scheduler" ? one.commands : one.type}`)).toEqual(expected);
});

test("names from the files are not interpreted as YAML", async () => {
  const hostile = `data_source 'a": [ # \u0007\u2028 {{ x }}' a\ngridname "x: \\\\ ' # }"\ndata_source "Кластер" b`;
  const config = await adopted({ "/etc/ganglia/gmetad.conf": hostile });
  expect(sourcesOf(config)).toEqual(["a-x a:8649 15", "source b:8649 15"]);
  expect(config.serve.grid).toBe("x: \\\\ ' # }");
});

test("settings without a counterpart are reported with their line", async () => {
  const conf = `${GMETAD}carbon_server "a"\nall_trusted on\nnonsense\ndata_source empty\ndata_source x a b/c\n`;
  const { passedOver } = await findGanglia({ root: machine({ "/etc/ganglia/gmetad.conf": conf }) });
  expect(passedOver.map(({ line, why }) => `${line}: ${why}`)).toEqual([
    "5: not understood: nonsense",
    "3: carbon_server has no counterpart",
    "6: the data source empty has no address",
    "7: b/c is not an address",
  ]);
});

describe("gmetad.conf and gmond.conf mixed up", () => {
  const GMOND = '/* the\n cluster */\ncluster {\n  name = "gpu"\n}\ntcp_accept_channel { port = 8700 }\n';

  test("a gmond.conf that is passed as gmetad.conf is rejected in one line", async () => {
    const gmetad = join(machine({ "gmond.conf": GMOND }), "gmond.conf");
    await expect(findGanglia({ gmetad })).rejects.toThrow(
      `adopt: cannot read ${gmetad}: it is the configuration of gmond, expected that of gmetad`,
    );
  });

  test("a gmetad.conf in place of gmond.conf is skipped with one line", async () => {
    const files = { "/etc/ganglia/gmetad.conf": GMETAD, "/etc/ganglia/gmond.conf": `# my grid\n${GMETAD}` };
    const { passedOver, dataSources } = await findGanglia({ root: machine(files) });
    expect([dataSources.length, passedOver]).toEqual([
      2,
      [
        {
          file: "/etc/ganglia/gmond.conf",
          line: 0,
          why: "cannot be read: it is the configuration of gmetad, expected that of gmond",
        },
      ],
    ]);
  });
});

test.each([
  [[8649, 8651, 8652], 8660],
  [[8661], 8670],
  [[8663, 8672], 8680],
])("if the ports %j are in use, our first is %d", (taken, first) => {
  expect(ownPorts(new Set(taken)).viewer).toBe(first);
});

test("a gmetad on our usual ports keeps them", async () => {
  const { serve, viewer } = await adopted({ "/etc/ganglia/gmetad.conf": `${GMETAD}xml_port 8661\n` });
  expect([serve.dump.port, serve.query.port, serve.control.port, viewer.listen.port]).toEqual([8671, 8672, 8673, 8670]);
  expect([viewer.collector.port, viewer.control.port]).toEqual([8672, 8673]);
});

test.each([
  [0, "1 day"],
  [20 * DAY_MS, "20 days"],
  [425 * DAY_MS, "14 months"],
])("a span of %d ms is %s", (toMs, expected) => {
  expect(spanOf({ fromMs: 0, toMs })).toBe(expected);
});

test("clusters and hosts are counted by their folders", async () => {
  const rrds = "/var/lib/ganglia/rrds";
  const files = Object.fromEntries(
    ["a/h1", "a/h2", "b/h1", "a/__SummaryInfo__", "grid/__SummaryInfo__", "__SummaryInfo__"].map((path) => [
      `${rrds}/${path}/`,
      "",
    ]),
  );
  const found = await findGanglia({ root: machine({ "/etc/ganglia/gmetad.conf": GMETAD, ...files }) });
  expect(foundLines(found)[0]).toBe("2 clusters, 3 hosts, no history yet");
});

describe("the command", () => {
  const options = (name: string) => {
    const root = machine({ "gmetad.conf": GMETAD, "rrds/": "" });
    return ["adopt", "--gmetad", join(root, "gmetad.conf"), "--rrds", join(root, "rrds"), "-o", join(root, name)];
  };

  test("writes a file that passes grate check without a warning", async () => {
    const args = options("grate.yaml");
    const { code, stdout } = await grate(args);
    const file = args.at(-1) as string;
    expect([code, stdout]).toEqual([0, expect.stringContaining(`grate start -c ${file}`)]);
    expect(await grate(["check", file])).toEqual({ code: 0, stderr: "", stdout: expect.stringContaining(": good: ") });
  });

  test("does not replace a file unless asked to", async () => {
    const args = options("mine.yaml");
    const file = args.at(-1) as string;
    writeFileSync(file, "mine");
    expect(await grate(args)).toMatchObject({
      code: 1,
      stdout: "",
      stderr: expect.stringMatching(/already exists.*--force\n$/),
    });
    expect(readFileSync(file, "utf8")).toBe("mine");
    expect((await grate([...args, "--force"])).code).toBe(0);
    expect(readFileSync(file, "utf8")).toContain("sources:");
  });

  test.each([
    ["--gmetad", /^grate: adopt: cannot read \/nowhere: /],
    ["--rrds", /^grate: adopt: cannot read \/nowhere: /],
  ])("reports that the path given by %s does not exist", async (option, expected) => {
    const { code, stderr } = await grate([...options("grate.yaml"), option, "/nowhere"]);
    expect([code, stderr]).toEqual([1, expect.stringMatching(expected)]);
  });
});
