/** Tests the parsers of systemd's output, and where the receivers are found. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { summarizeLog } from "../../../app/systemd/log-summary.js";
import { loadReceivers } from "../../../app/systemd/saved-receivers.js";
import * as settings from "../../../app/systemd/unit-settings.js";
import { parseProperties, toUnitStatus } from "../../../app/systemd/unit-status.js";

const UNIT = { LoadState: "loaded", Restart: "always", Result: "success", UnitFileState: "enabled" };

test.each([
  ["ActiveState=reloading", "ready"],
  ["ActiveState=activating SubState=start", "starting"],
  ["ActiveState=inactive InactiveExitTimestampMonotonic=0", "starting"],
  ["ActiveState=activating SubState=auto-restart", "failing"],
  ["ActiveState=deactivating SubState=stop-watchdog", "failing"],
  ["ActiveState=failed Result=start-limit-hit", "failing"],
  ["ActiveState=failed Result=exit-code Restart=no", "failing"],
  ["ActiveState=inactive LoadState=bad-setting", "failing"],
  ["ActiveState=something-new", "failing"],
  ["ActiveState=inactive", "stopped"],
  ["ActiveState=failed Result=timeout", "stopped"],
  ["ActiveState=inactive LoadState=masked", "stopped"],
  ["ActiveState=inactive InactiveExitTimestampMonotonic=0 UnitFileState=disabled", "stopped"],
])("a unit with %s is %s", (properties, state) => {
  expect(toUnitStatus({ ...UNIT, ...parseProperties(properties.replaceAll(" ", "\n")) }, 0).state).toBe(state);
});

test.each([
  ["LoadCredential=a:/etc/a\n#LoadCredential=b:/etc/b", [{ name: "a", paths: ["/etc/a"] }]],
  ["LoadCredential=a:/etc/a\nLoadCredential=\nSetCredential=b:x:y", [{ name: "b", paths: [], value: "x:y" }]],
  ["LoadCredential=a", [{ name: "a", paths: ["/etc/credstore/a", "/run/credstore/a", "/usr/lib/credstore/a"] }]],
  ["SetCredentialEncrypted=a: \\\n  AB \\\n  CD", [{ name: "a", value: " AB CD", isEncrypted: true }]],
])("finds the credentials in %j", (text, expected) => {
  expect(settings.parseCredentials(text)).toMatchObject(expected);
});

test("finds the environment and the paths of a unit", () => {
  const unit = parseProperties(`Environment=A=1 "B=two \\"words\\""
EnvironmentFiles=/etc/a (ignore_errors=no)
EnvironmentFiles=/etc/b (ignore_errors=yes)
ExecStart={ path=/usr/bin/grate ; argv[]=/usr/bin/grate collector -c /srv/g.yaml --state=/srv/state ; pid=0 }`);
  expect(settings.parseEnvironment(unit)).toEqual({ A: "1", B: 'two "words"' });
  expect(settings.listEnvironmentFiles(unit)).toEqual(["/etc/a", "/etc/b"]);
  expect(settings.parseEnvironmentFile("# A=0\nB='x y' \nC=z")).toEqual({ B: "x y", C: "z" });
  expect(settings.parsePaths(unit)).toEqual({ file: "/srv/g.yaml", stateDir: "/srv/state" });
});

test("summarizes the log without repetitions, stack frames, warnings and passwords", () => {
  const lines = ['{"level":"warn","msg":"output"}', '{"level":"error","msg":"at smtp://a:b@c"}', "    at f", "exited"];
  expect(summarizeLog([...lines, ...lines, ""])).toEqual(["at smtp://a:***@c", "exited"]);
});

const SOURCES = "sources: [{ type: sensor, name: self, cluster: local }]\n";
const RECEIVERS = "receivers: { file: { type: program, run: [sms] } }\n";
const SAVED = '{"receivers":{"saved":{"type":"program","run":["sms"]}}}';

test.each([
  ["a valid file", SOURCES + RECEIVERS, SAVED, "file"],
  ["the copy if the file is invalid", `${RECEIVERS}typo: 1`, SAVED, "saved"],
  ["the copy if the file is empty", "", SAVED, "saved"],
  ["the valid part of the file if the copy is damaged", `${RECEIVERS}typo: 1\nroutes: 5`, "{", "file"],
])("takes the receivers from %s", (_, text, saved, name) => {
  const directory = mkdtempSync(join(tmpdir(), "grate-receivers-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "grate.yaml"), text);
  const { receivers } = loadReceivers(join(directory, "grate.yaml"), saved, (all) => all.replace("sms", "edited"));
  expect(receivers).toMatchObject({ [name]: { run: ["edited"] } });
});
