/** Tests parsing Ganglia and Slurm configuration files as administrators write them. */
import { describe, expect, test } from "vitest";
import { parseConfPhp } from "../../../cli/adopt/parse/parse-conf-php.js";
import { parseGmetadConf } from "../../../cli/adopt/parse/parse-gmetad-conf.js";
import { parseGmondConf } from "../../../cli/adopt/parse/parse-gmond-conf.js";
import { parseSlurmConf } from "../../../cli/adopt/parse/parse-slurm-conf.js";
import type { ParseSettings } from "../../../cli/adopt/setting.js";

/** Parses the text and formats settings as name=value,value, unrecognized lines as !3, and included files as <file. */
function parseAndFormat(parse: ParseSettings, text: string): string[] {
  const { settings, includes, invalidLines } = parse(text);
  return [
    ...settings.map(({ name, values }) => `${name}=${values.join(",")}`),
    ...includes.map((file) => `<${file}`),
    ...invalidLines.map((line) => `!${line}`),
  ];
}

test.each<[text: string, expected: string[]]>([
  ['data_source "my cluster" 10 a:1 b', ["data_source=my cluster,10,a:1,b"]],
  ["GridName 'Physics' # ours", ["gridname=Physics"]],
  ["# all_trusted on\n\n  \t\n", []],
  [
    'RRAs "RRA:AVERAGE:0.5:1:244" \\\n  "RRA:AVERAGE:0.5:24:244"\ngridname x',
    ["rras=RRA:AVERAGE:0.5:1:244,RRA:AVERAGE:0.5:24:244", "gridname=x"],
  ],
  ['data_source "open\ngridname x\nalone', ["gridname=x", "!1", "!3"]],
  ['gridname ""\r\n', ["gridname="]],
])("parses gmetad.conf: %j", (text, expected) => {
  expect(parseAndFormat(parseGmetadConf, text)).toEqual(expected);
});

test.each<[text: string, expected: string[]]>([
  ['cluster { name = "khab" /* ours */ owner = x }', ["cluster.name=khab", "cluster.owner=x"]],
  ["/* cluster { name = a }\n*/ # b\n// c\nglobals {\n mute = no\n}", ["globals.mute=no"]],
  ["include (\"/etc/ganglia/conf.d/*.conf\")\ninclude('b')", ["</etc/ganglia/conf.d/*.conf", "<b"]],
  [
    "acl { access { ip = 10.0.0.1 mask = 32 } default = deny }",
    ["acl.access.ip=10.0.0.1", "acl.access.mask=32", "acl.default=deny"],
  ],
  ['metric title { values = {"a", "b"} }', ["metric.values=a,b"]],
  ['a = "say \\"x\\""', ['a=say "x"']],
  ["}\na = 1\n= 2", ["a=1", "!1", "!3"]],
  ['a = 1\nb = "never closed\nc = 3', ["a=1", "b=", "!2"]],
  ["cluster { name = a", ["cluster.name=a"]],
])("parses gmond.conf: %j", (text, expected) => {
  expect(parseAndFormat(parseGmondConf, text)).toEqual(expected);
});

test("keeps the channels in gmond.conf separate", () => {
  const { settings } = parseGmondConf("tcp_accept_channel { port = 1 }\ntcp_accept_channel {\n port = 2\n bind = a }");
  expect(settings.map(({ values, group, line }) => [values[0], group, line])).toEqual([
    ["1", 1, 1],
    ["2", 2, 3],
    ["a", 2, 4],
  ]);
});

test.each<[text: string, expected: string[]]>([
  ["ClusterName=khab # ours", ["clustername=khab"]],
  ["NodeName=cn[01-40] CPUs=32 \\\n  State=UNKNOWN", ["nodename=cn[01-40]", "cpus=32", "state=UNKNOWN"]],
  ["include nodes.conf\nInclude /etc/slurm/x.conf", ["<nodes.conf", "</etc/slurm/x.conf"]],
  [
    'SchedulerParameters="a b"\nSlurmctldHost = head1(10.0.0.1)',
    ["schedulerparameters=a b", "slurmctldhost=head1(10.0.0.1)"],
  ],
  ["what is this\n#no", ["!1"]],
])("parses slurm.conf: %j", (text, expected) => {
  expect(parseAndFormat(parseSlurmConf, text)).toEqual(expected);
});

test.each<[text: string, expected: string[]]>([
  ["$conf['rrds'] = \"/data/rrds\"; # ours; all", ["rrds=/data/rrds"]],
  [`$conf['rrds'] = "\${conf['gmetad_root']}/rrds";`, ["rrds=/var/lib/ganglia/rrds"]],
  [
    "$conf['gmetad_root'] = '/data';\n$conf['rrds'] = $conf['gmetad_root'] . '/r';",
    ["gmetad_root=/data", "rrds=/data/r"],
  ],
  [
    "$conf['ganglia_port'] = 8652;\n$conf['case_sensitive_hostnames'] = false;",
    ["ganglia_port=8652", "case_sensitive_hostnames=false"],
  ],
  ["$conf['rrds'] = getenv('RRDS');\n$conf['rrds'] = \"$home/x\";\n$conf['rrds'] = 'a'", ["!1", "!2", "!3"]],
  ["/*\n$conf['rrds'] = 'a';\n*/\n#$conf['rrds'] = 'b';\n$conf['colors'] = array(", []],
])("parses conf.php: %j", (text, expected) => {
  expect(parseAndFormat(parseConfPhp, text)).toEqual(expected);
});

describe("parses huge files in a reasonable time", () => {
  const many = 50_000;
  test.each<[name: string, parse: ParseSettings, text: string]>([
    ["gmond: unterminated comments", parseGmondConf, "/*".repeat(many)],
    ["gmond: unterminated quotes", parseGmondConf, `"${'\\"'.repeat(many)}`],
    ["gmond: one line", parseGmondConf, "a=1 ".repeat(many)],
    ["gmetad: quotes", parseGmetadConf, `"'`.repeat(many)],
    ["slurm: one word", parseSlurmConf, "a".repeat(many)],
    ["conf.php: one string", parseConfPhp, `$conf['rrds'] = ${"'a' . ".repeat(many)}`],
  ])("%s", (_, parse, text) => {
    expect(parse(text).includes).toEqual([]);
  });
});
