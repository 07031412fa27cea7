/** Tests the conversion of a machine's Ganglia configuration files to a valid Grate configuration. */

import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type Configuration, loadConfiguration } from "../../../app/config/configuration.js";
import { choosePorts } from "../../../cli/adopt/choose-ports.js";
import { generateConfiguration } from "../../../cli/adopt/configuration-text.js";
import { findGanglia, type GangliaSetup } from "../../../cli/adopt/find-ganglia.js";
import { formatSetup, formatSpan } from "../../../cli/adopt/format-setup.js";
import { type PolledHosts, pollHosts } from "../../../cli/adopt/poll-hosts.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { formatAddress } from "../../../core/net/address.js";
import { cluster, document, host } from "../../support/ganglia-documents.js";
import { grate } from "../in-process.js";

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-adopt-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

let machines = 0;

/**
 * Creates the file tree of a fake machine and returns its root.
 * @param files contents by path; a path that ends in a slash is a directory
 */
function createMachine(files: Readonly<Record<string, string>>): string {
  const root = join(directory, String(machines++));
  mkdirSync(root);
  for (const [path, text] of Object.entries(files)) {
    const isDirectory = path.endsWith("/");
    mkdirSync(join(root, isDirectory ? path : dirname(path)), { recursive: true });
    if (!isDirectory) writeFileSync(join(root, path), text);
  }
  return root;
}

function writeAndLoad(setup: GangliaSetup, hosts: readonly PolledHosts[] = []): Configuration {
  const file = join(directory, `written-${machines++}.yaml`);
  writeFileSync(file, generateConfiguration(setup, "grate.yaml", hosts));
  return loadConfiguration(file).config;
}

const adoptFiles = async (files: Readonly<Record<string, string>>) =>
  writeAndLoad(await findGanglia({ root: createMachine(files) }));

/** Lists the name, addresses and interval in seconds of each source. */
const listSources = ({ sources }: Configuration) =>
  sources.map((source) =>
    source.type === "ganglia-xml"
      ? `${source.name} ${source.address.map(formatAddress).join(",")} ${source.every / 1_000}`
      : `${source.name} ${source.type}`,
  );

const GMETAD = 'data_source "Old cluster" 30 10.0.0.1 10.0.0.2:8650\ndata_source "old/cluster" head\n';

describe("adopts each kind of Ganglia installation", () => {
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
      "EPEL with files in a custom location",
      {
        "/etc/ganglia/gmetad.conf": `${GMETAD}rrd_rootdir "/data/rrds"`,
        "/data/rrds/": "",
        "/var/lib/ganglia/rrds/": "",
      },
      ["Old-cluster 10.0.0.1:8649,10.0.0.2:8650 30", "old-cluster head:8649 15"],
      "/data/rrds",
    ],
    [
      "a source build whose RRD directory is set in the web frontend's configuration",
      {
        "/usr/local/etc/gmetad.conf": "data_source x [::1]:8649 ::1",
        "/var/www/html/ganglia/conf.php": "<?php\n$conf['rrds'] = '/srv/rrds';\n",
        "/srv/rrds/": "",
      },
      ["x [::1]:8649,[::1]:8649 15"],
      "/srv/rrds",
    ],
    [
      "a web frontend for a remote gmetad",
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
    const config = await adoptFiles(files);
    expect(listSources(config)).toEqual(sources);
    expect(config.storage.rrd?.dir).toBe(rrds);
    expect(config.storage.rrd?.mode).toBe(rrds && "read");
    expect(config["trigger-packs"]).toEqual(["cluster"]);
  });

  test("fails if Ganglia is not installed", async () => {
    await expect(findGanglia({ root: createMachine({}) })).rejects.toThrow(
      /^adopt: no Ganglia data sources in the standard/,
    );
  });
});

test("adopts gmetad's grid and file settings", async () => {
  const gridSettings = 'gridname "Physics"\nauthority "http://mon.example.org/ganglia/"\ncase_sensitive_hostnames 0\n';
  const daemon = "rrdcached_address 127.0.0.1:42217\n";
  const config = await adoptFiles({
    "/etc/ganglia/gmetad.conf": GMETAD + gridSettings + daemon,
    "/var/lib/ganglia/rrds/": "",
  });
  expect(config.serve).toMatchObject({ grid: "Physics", authority: "http://mon.example.org/ganglia/" });
  expect(config.storage.rrd).toMatchObject({ "case-sensitive-hosts": false, rrdcached: "127.0.0.1:42217" });
});

test.each([
  [
    "uses the sinfo installed next to the configuration",
    { "/opt/slurm/bin/sinfo": "" },
    ["x ganglia-xml", "slurm /opt/slurm/bin"],
  ],
  ["comments out the source when sinfo is missing", {}, ["x ganglia-xml"]],
])("finds Slurm in /opt: %s", async (_, programs, expected) => {
  const conf = { "/etc/ganglia/gmetad.conf": "data_source x a", "/opt/slurm/etc/slurm.conf": "ClusterName=a" };
  const { sources } = await adoptFiles({ ...conf, ...programs });
  expect(
    sources.map((source) => `${source.name} ${source.type === "scheduler" ? source.commands : source.type}`),
  ).toEqual(expected);
});

test.each([
  [{ a: ["n09", "n10", "n*", "head.x.org"] }, [{ cluster: undefined, names: ["head.x.org", "n09", "n10"] }]],
  [{ a: ["n1"], b: ["n1"] }, ["a", "b"].map((name) => ({ cluster: name, names: ["n1"] }))],
  [{}, undefined],
])("writes the hosts of the clusters %j as expected hosts", async (clusters, expected) => {
  const xml = Object.entries<string[]>(clusters).map(([name, hosts]) =>
    cluster(name, hosts.map((one) => host(one, "")).join("")),
  );
  const server = createServer((socket) => socket.end(document(xml.join("")))).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const conf = `data_source x 127.0.0.1:${(server.address() as AddressInfo).port}`;
  const setup = await findGanglia({ root: createMachine({ "/etc/ganglia/gmetad.conf": conf }) });
  const hosts = await Promise.all(setup.dataSources.map(pollHosts));
  expect(writeAndLoad(setup, hosts).sources[0]?.expected).toEqual(expected);
});

test("escapes YAML special characters in imported names", async () => {
  const hostileConfig = `data_source 'a": [ # \u0007\u2028 {{ x }}' a\ngridname "x: \\\\ ' # }"\ndata_source "Кластер" b`;
  const config = await adoptFiles({ "/etc/ganglia/gmetad.conf": hostileConfig });
  expect(listSources(config)).toEqual(["a-x a:8649 15", "source b:8649 15"]);
  expect(config.serve.grid).toBe("x: \\\\ ' # }");
});

test("reports unsupported settings with their line numbers", async () => {
  const conf = `${GMETAD}carbon_server "a"\nall_trusted on\nnonsense\ndata_source empty\ndata_source x a b/c\n`;
  const { skipped } = await findGanglia({ root: createMachine({ "/etc/ganglia/gmetad.conf": conf }) });
  expect(skipped.map(({ line, why }) => `${line}: ${why}`)).toEqual([
    "5: cannot be parsed: nonsense",
    "3: carbon_server has no equivalent in Grate",
    "6: the data source empty has no address",
    "7: b/c is not a valid address",
  ]);
});

describe("when gmetad.conf and gmond.conf are mixed up", () => {
  const GMOND = '/* the\n cluster */\ncluster {\n  name = "gpu"\n}\ntcp_accept_channel { port = 8700 }\n';

  test("rejects a gmond.conf passed as gmetad.conf with a one-line error", async () => {
    const gmetad = join(createMachine({ "gmond.conf": GMOND }), "gmond.conf");
    await expect(findGanglia({ gmetad })).rejects.toThrow(
      `adopt: cannot read ${gmetad}: it is a gmond configuration, not a gmetad configuration`,
    );
  });

  test("skips a gmetad.conf passed as gmond.conf with a one-line message", async () => {
    const files = { "/etc/ganglia/gmetad.conf": GMETAD, "/etc/ganglia/gmond.conf": `# my grid\n${GMETAD}` };
    const { skipped, dataSources } = await findGanglia({ root: createMachine(files) });
    expect([dataSources.length, skipped]).toEqual([
      2,
      [
        {
          file: "/etc/ganglia/gmond.conf",
          line: 0,
          why: "cannot be read: it is a gmetad configuration, not a gmond configuration",
        },
      ],
    ]);
  });
});

test.each([
  [[8649, 8651, 8652], 8660],
  [[8661], 8670],
  [[8663, 8672], 8680],
])("when ports %j are in use, chooses %d as the first port", (busyPorts, first) => {
  expect(choosePorts(new Set(busyPorts)).viewer).toBe(first);
});

test("avoids the default ports when gmetad uses them", async () => {
  const { serve, viewer } = await adoptFiles({ "/etc/ganglia/gmetad.conf": `${GMETAD}xml_port 8661\n` });
  expect([serve.dump.port, serve.query.port, serve.control.port, viewer.listen.port]).toEqual([8671, 8672, 8673, 8670]);
  expect([viewer.collector.port, viewer.control.port]).toEqual([8672, 8673]);
});

test.each([
  [0, "1 day"],
  [20 * DAY_MS, "20 days"],
  [425 * DAY_MS, "14 months"],
])("formats a span of %d ms as %s", (toMs, expected) => {
  expect(formatSpan({ fromMs: 0, toMs })).toBe(expected);
});

test("counts clusters and hosts from their directories", async () => {
  const rrds = "/var/lib/ganglia/rrds";
  const files = Object.fromEntries(
    ["a/h1", "a/h2", "b/h1", "a/__SummaryInfo__", "grid/__SummaryInfo__", "__SummaryInfo__"].map((path) => [
      `${rrds}/${path}/`,
      "",
    ]),
  );
  const setup = await findGanglia({ root: createMachine({ "/etc/ganglia/gmetad.conf": GMETAD, ...files }) });
  expect(formatSetup(setup)[0]).toBe("2 clusters, 3 hosts, no history yet");
});

describe("the adopt command", () => {
  const createOptions = (name: string) => {
    const root = createMachine({ "gmetad.conf": GMETAD, "rrds/": "" });
    return ["adopt", "--gmetad", join(root, "gmetad.conf"), "--rrds", join(root, "rrds"), "-o", join(root, name)];
  };

  test("writes a file that passes grate check without a warning", async () => {
    const args = createOptions("grate.yaml");
    const { code, stdout } = await grate(args);
    const file = args.at(-1) as string;
    expect([code, stdout]).toEqual([0, expect.stringContaining(`grate start -c ${file}`)]);
    expect(await grate(["check", file])).toEqual({ code: 0, stderr: "", stdout: expect.stringContaining(": good: ") });
  });

  test("does not overwrite a file unless requested", async () => {
    const args = createOptions("mine.yaml");
    const file = args.at(-1) as string;
    writeFileSync(file, "mine");
    expect(await grate(args)).toMatchObject({
      code: 1,
      stdout: "",
      stderr: expect.stringMatching(/already exists.*--force\n$/),
    });
    expect(readFileSync(file, "utf8")).toBe("mine");
    const { code, stderr } = await grate([...args, "--force"]);
    expect([code, readFileSync(/kept as (\S+)/.exec(stderr)?.[1] ?? "", "utf8")]).toEqual([0, "mine"]);
    expect(readFileSync(file, "utf8")).toContain("sources:");
  });

  test.each([
    ["--gmetad", /^grate: adopt: cannot read \/nowhere: /],
    ["--rrds", /^grate: adopt: cannot read \/nowhere: /],
  ])("reports that the path given by %s does not exist", async (option, expected) => {
    const { code, stderr } = await grate([...createOptions("grate.yaml"), option, "/nowhere"]);
    expect([code, stderr]).toEqual([1, expect.stringMatching(expected)]);
  });
});
