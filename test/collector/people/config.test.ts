/** Tests the `access` and `proxy` configuration sections. */
import { expect, test } from "vitest";
import { collectorSchema } from "../../../collector/config.js";
import { resolveRole } from "../../../collector/people/roles.js";
import { ConfigError } from "../../../core/base/errors.js";
import { loadConfig } from "../../support/load-config.js";

function load(text: string) {
  const throwNotFound = () => {
    throw Object.assign(new Error("none"), { code: "ENOENT" });
  };
  return loadConfig("grate.yaml", collectorSchema, {
    files: { read: () => new TextEncoder().encode(text), list: throwNotFound },
  });
}

test.each<[text: string, problem: string]>([
  ["access: { admin: [root] }", 'grate.yaml:1:11: unknown key "admin", did you mean "admins"?'],
  [
    "access:\n  admins: [root, %hpc-admin]",
    "grate.yaml:2:18: invalid YAML: a value that begins with this character needs quotes",
  ],
  ["access:\n  users: [*]", 'grate.yaml:2:11: invalid YAML: a value that begins with * needs quotes: "*"'],
  ['access: { admins: [""] }', 'grate.yaml:1:20: expected a name, a group such as "%hpc-admin", or "*"'],
  ['access: { admins: ["%"] }', 'expected a name, a group such as "%hpc-admin", or "*"'],
  ['access: { admins: ["a,b"] }', 'expected a name, a group such as "%hpc-admin", or "*"'],
  ["access: { admins: root }", "grate.yaml:1:19: expected a list"],
  ["access: { anonymous: write }", 'grate.yaml:1:22: expected read or none, found "write"'],
  ["access: { jobs: mine }", 'grate.yaml:1:17: expected own, account or all, found "mine"'],
  ["proxy: {}", 'grate.yaml:1:1: "secret" is missing'],
  ["proxy: { secret: abc }", "grate.yaml:1:18: expected a secret as"],
  ['proxy: { secret: { env: A }, user: "X Y" }', "grate.yaml:1:36: expected an HTTP header name"],
])("rejects %j", (text, problem) => {
  let message = "";
  try {
    load(text);
  } catch (error) {
    if (error instanceof ConfigError) message = error.message;
  }
  expect(message).toContain(problem);
});

test.each<[role: string, name: string, groups: readonly string[]]>([
  ["admin", "root", []],
  ["admin", "eva", ["staff", "hpc admins"]],
  ["operator", "eva", ["staff"]],
  ["user", "eva", []],
  ["user", "staff", []],
  ["user", "%staff", []],
  ["user", "Root", []],
  ["user", "__proto__", ["__proto__"]],
])("assigns the role %s to %s with groups %j", (role, name, groups) => {
  const { access } = load('access: { admins: [root, "%hpc admins"], operators: ["%staff"] }');
  expect(resolveRole(access, name, groups)).toBe(role);
});
