import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { loadConfiguration } from "../../app/config/configuration.js";
import { ALLOCATOR_ENVIRONMENT } from "../../app/process/allocator.js";
import { RECEIVER_SCHEMAS } from "../../triggers/notify/list.js";
import { read, UNITS } from "./deploy-support.js";
import { readFullSample } from "./full-sample.js";

/**
 * Parses a unit file into sections, keys and values. Each key maps to a list of values because keys can be repeated.
 */
function parseUnit(text: string): Map<string, Map<string, string[]>> {
  const sections = new Map<string, Map<string, string[]>>();
  let section: Map<string, string[]> | undefined;
  for (const [i, line] of text.split("\n").entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const header = /^\[(\w+)\]$/.exec(line);
    const setting = /^([A-Za-z]+)=(.*)$/.exec(line);
    if (header !== null) {
      section = new Map();
      sections.set(header[1] as string, section);
    } else if (setting !== null && section !== undefined) {
      const [, key = "", value = ""] = setting;
      section.set(key, [...(section.get(key) ?? []), value]);
    } else {
      throw new Error(`line ${i + 1} is neither a section nor a setting: ${line}`);
    }
  }
  return sections;
}

/** Settings that both units must have; undefined accepts any value. */
const REQUIRED: readonly (readonly [key: string, value: string | undefined])[] = [
  ["Type", "notify"],
  ["NotifyAccess", "all"],
  ["WatchdogSec", undefined],
  ["ExecReload", undefined],
  ["Restart", "always"],
  ["DynamicUser", "yes"],
  ["ConfigurationDirectory", "grate"],
  ["NoNewPrivileges", "yes"],
  ["ProtectSystem", "strict"],
  ["PrivateTmp", "yes"],
  ["PrivateDevices", "yes"],
  ["ProtectKernelTunables", "yes"],
  ["ProtectKernelModules", "yes"],
  ["ProtectKernelLogs", "yes"],
  ["ProtectControlGroups", "yes"],
  ["ProtectClock", "yes"],
  ["ProtectHostname", "yes"],
  ["RestrictNamespaces", "yes"],
  ["RestrictRealtime", "yes"],
  ["RestrictSUIDSGID", "yes"],
  ["LockPersonality", "yes"],
  ["CapabilityBoundingSet", ""],
  ["UMask", "0077"],
  ["SystemCallArchitectures", "native"],
  ["SystemCallFilter", "@system-service"],
  ["RestrictAddressFamilies", "AF_INET AF_INET6 AF_UNIX AF_NETLINK"],
  ["MemoryMax", undefined],
  ["TasksMax", undefined],
  ["OOMScoreAdjust", undefined],
  ["IOSchedulingClass", "idle"],
];

describe.each(UNITS)("%s", (name) => {
  const unit = parseUnit(read(name));
  const service = unit.get("Service");

  test.each(REQUIRED)("sets %s to %j", (key, value) => {
    expect(service?.get(key)).toEqual([value ?? expect.stringMatching(/./)]);
  });

  test("hides home directories, unless it must measure their file system", () => {
    expect(service?.get("ProtectHome")).toEqual([name.includes("collector") ? "read-only" : "yes"]);
  });

  test("omits MemoryDenyWriteExecute with a comment explaining that it breaks V8", () => {
    expect(service?.has("MemoryDenyWriteExecute")).toBe(false);
    expect(read(name)).toContain("MemoryDenyWriteExecute");
  });

  test("has all required sections and starts an existing command", () => {
    expect([...unit.keys()]).toEqual(["Unit", "Service", "Install"]);
    const command = name.replace("grate-", "").replace(".service", "");
    expect(service?.get("ExecStart")).toEqual([`/usr/local/bin/grate ${command} -c /etc/grate/grate.yaml`]);
  });

  test("shows how to pass a secret", () => {
    expect(read(name)).toMatch(/^#?LoadCredential=/m);
  });
});

test("keeps the collector's files private and runs the viewer as a separate user with a single token", () => {
  const keys = ["User", "Group", "StateDirectory", "StateDirectoryMode", "LoadCredential"];
  const [collector, viewer] = UNITS.map((name) => {
    const service = parseUnit(read(name)).get("Service");
    return keys.map((key) => service?.get(key)?.join());
  });
  expect(collector).toEqual(["grate", undefined, "grate", "0700", undefined]);
  expect(viewer).toEqual(["grate-viewer", "grate", undefined, undefined, "viewer.token:/var/lib/grate/viewer.token"]);
});

test("the collector unit configures the allocator the same way as grate start", () => {
  const [environment = ""] = parseUnit(read("grate-collector.service")).get("Service")?.get("Environment") ?? [];
  const assignments = Object.entries(ALLOCATOR_ENVIRONMENT).map(([name, value]) => `${name}=${value}`);
  expect(environment.split(" ")).toEqual(assignments);
});

describe("the package", () => {
  test("has a name that is available in the registry and provides the grate command", () => {
    const { name, bin } = JSON.parse(readFileSync("package.json", "utf8"));
    expect({ name, bin }).toEqual({ name: "grate-monitor", bin: { grate: "dist/cli/grate.js" } });
    expect(JSON.parse(readFileSync("package-lock.json", "utf8"))).toMatchObject({ name, packages: { "": { name } } });
  });

  test("run and install instructions never refer to the unrelated grate package in the registry", () => {
    const files = readdirSync(".")
      .filter((name) => ![".git", "node_modules", "dist"].includes(name))
      .flatMap((name) =>
        statSync(name).isDirectory()
          ? readdirSync(name, { encoding: "utf8", recursive: true }).map((file) => join(name, file))
          : name,
      )
      .filter((file) => /\.(?:json|md|mjs|service|tsx?|yaml)$/.test(file));
    expect(files).toEqual(expect.arrayContaining(["README.md", "docs/admin/install.md", "cli/grate.ts"]));
    const foreignPackage = /(?:npx|npm\s+(?:exec|i|install))(?:\s+-\S+)*\s+grate(?![-\w./])/;
    expect(files.filter((file) => foreignPackage.test(readFileSync(file, "utf8")))).toEqual([]);
  });
});

describe("the sample configuration", () => {
  test("is valid and shows the defaults", () => {
    const { config } = loadConfiguration("deploy/grate.yaml");
    expect(config.sources.map((source) => source.type)).toEqual(["ganglia-xml"]);
    expect(config.viewer).toMatchObject({
      listen: { host: "127.0.0.1", port: 8660 },
      collector: { host: "127.0.0.1", port: 8662 },
      control: { host: "127.0.0.1", port: 8663 },
    });
  });

  test("defines no receivers or commands, so a new installation only monitors", () => {
    const { receivers, commands } = loadConfiguration("deploy/grate.yaml").config;
    expect([receivers, commands]).toEqual([{}, {}]);
  });

  test("is still valid with all commented-out settings enabled", () => {
    const encode = (content: string) => new TextEncoder().encode(content);
    const throwNotFound = () => {
      throw Object.assign(new Error("none"), { code: "ENOENT" });
    };
    const { config } = loadConfiguration("grate.yaml", {
      files: { read: () => encode(readFullSample()), list: throwNotFound },
    });
    expect(config.sources.map((source) => source.type)).toEqual([
      "ganglia-xml",
      "ganglia-udp",
      "sensor",
      "openmetrics",
      "openmetrics",
    ]);
    expect(Object.keys(config.storage).sort()).toEqual(["remote", "rrd", "sqlite", "xml"]);
    const kinds = Object.values(config.receivers).map(({ type }) => type);
    expect(kinds.sort()).toEqual(["duty", ...RECEIVER_SCHEMAS.map(({ shape }) => shape.type.value)].sort());
    expect(Object.keys(config.commands)).toEqual(["drain", "resume", "reboot"]);
    expect(config.triggers.at(-1)).toMatchObject({ name: "cpu-too-hot", notify: ["ops"], run: ["drain"] });
  });
});
