/** Tests which hosts a configuration names, and the warnings about hosts and values that can be forged. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { assessForgeryRisk } from "../../../app/collector/forgery.js";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { findUnnamedHostWarnings, listConfiguredHosts } from "../../../app/config/host-lists.js";
import { NamedHosts } from "../../../core/config/named-hosts.js";
import type { SourceConfig } from "../../../sensors/config.js";

const folder = mkdtempSync(join(tmpdir(), "grate-host-lists-"));
afterAll(() => rmSync(folder, { recursive: true }));

const SOURCES: Record<SourceConfig["type"], object> = {
  "ganglia-xml": { address: "127.0.0.1:8649" },
  "ganglia-udp": { cluster: "a", listen: "127.0.0.1:8649" },
  "ganglia-files": { files: ["/x.xml"] },
  sensor: { cluster: "a" },
  openmetrics: { cluster: "a", targets: "gpu[1-2]:9100" },
  scheduler: { scheduler: "slurm" },
  emulated: { cluster: "a", hosts: 8 },
};
type Type = keyof typeof SOURCES;

function load(type: Type, settings = {}, others = {}) {
  const file = join(folder, "grate.yaml");
  writeFileSync(file, JSON.stringify({ sources: [{ name: "s", type, ...SOURCES[type], ...settings }], ...others }));
  return loadConfiguration(file);
}

const HOSTS = new Map([["a", ["n1", "n2", "gpu1", "cn008", "nfs1", hostname()]]]);
const name = ({ config }: ReturnType<typeof load>) =>
  new NamedHosts(
    listConfiguredHosts(config, () => ["a"]),
    HOSTS,
  );
const drain = (hosts = "*") => ({ commands: { drain: { run: ["/bin/true"], hosts } } });

test.each(Object.keys(SOURCES) as Type[])("a source of type %s can have expected hosts", (type) => {
  const named = name(load(type, { expected: "n1" }));
  expect([named.find("a", "n1")?.host, named.isUnexpected("a", "n2")]).toEqual(["n1", true]);
});

test.each<[Type, object, object, string[]]>([
  ["ganglia-xml", {}, {}, []],
  ["ganglia-xml", { expected: { a: "n2", b: "n1" } }, {}, ["n2"]],
  ["ganglia-xml", {}, drain("n[1-2],gpu*"), ["n1", "n2"]],
  ["ganglia-xml", {}, { infra: "nfs1,n*" }, ["nfs1"]],
  ["sensor", {}, {}, [hostname()]],
  ["openmetrics", {}, {}, ["gpu1"]],
  ["emulated", {}, {}, ["cn008", "nfs1"]],
])("%s with %j and %j names %j", (type, settings, others, hosts) => {
  const named = name(load(type, settings, others));
  expect(HOSTS.get("a")?.filter((host) => named.find("a", host))).toEqual(hosts);
});

test.each<[Type, object, object, number]>([
  ["ganglia-xml", {}, drain(), 1],
  ["ganglia-udp", {}, drain("n*"), 1],
  ["ganglia-xml", {}, drain("n[1-2]"), 0],
  ["ganglia-xml", { expected: "n1" }, drain(), 0],
  ["ganglia-xml", {}, {}, 0],
  ["sensor", {}, drain(), 0],
])("%s with %j and %j has %i warnings", (type, settings, others, count) => {
  expect(findUnnamedHostWarnings(load(type, settings, others))).toHaveLength(count);
});

test.each<[Type, object, boolean]>([
  ["ganglia-xml", {}, true],
  ["ganglia-udp", {}, true],
  ["ganglia-udp", { "require-privileged-port": true }, false],
  ["ganglia-udp", { "require-privileged-port": true, "metadata-from": "n1:8649" }, true],
  ["openmetrics", {}, true],
  ["openmetrics", { targets: "https://n1:9100" }, false],
  ["sensor", {}, false],
])("the values of %s with %j can be forged: %s", (type, settings, isForgeable) => {
  const loaded = load(type, settings);
  const { sources, exporters } = assessForgeryRisk(loaded.config, HOSTS, name(loaded));
  expect([...sources, ...exporters]).toEqual(isForgeable ? ["s"] : []);
});

test.each([
  [{}, {}, []],
  [{}, drain(), [6]],
  [{ expected: "n[1-2]" }, {}, [4]],
])("with %j and %j, the numbers of unnamed hosts to report are %j", (settings, others, counts) => {
  const loaded = load("ganglia-xml", settings, others);
  expect(assessForgeryRisk(loaded.config, HOSTS, name(loaded)).unnamed.map(({ count }) => count)).toEqual(counts);
});
