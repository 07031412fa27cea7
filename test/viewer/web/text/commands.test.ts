import { expect, test } from "vitest";
import {
  buildAcknowledgeCommand,
  buildSilenceCommand,
  formatHostsField,
} from "../../../../viewer/web/text/commands.js";

const formatSilenceCommand = (host: string) => {
  const about = { cluster: "khab", hosts: formatHostsField([host]), trigger: "cpu-too-hot" };
  return buildSilenceCommand({ kind: "silence", ...about, lasts: "2h", why: "being repaired" });
};
const COMMON_OPTIONS = "--cluster khab --trigger cpu-too-hot --for 2h --why 'being repaired'";

test("formats commands as a user would type them", () => {
  expect(buildAcknowledgeCommand({ id: "7-4f1c09a2", version: 12 })).toBe("grate ack 7-4f1c09a2:12");
  expect(formatSilenceCommand("cn117")).toBe(`grate silence cn117 ${COMMON_OPTIONS}`);
});

test.each([
  ["--yes", `grate silence '?-yes' ${COMMON_OPTIONS}`],
  ["*", `grate silence '?' ${COMMON_OPTIONS}`],
  ["cn[1-3]", `grate silence 'cn?1-3?' ${COMMON_OPTIONS}`],
  ["a'; rm -rf ~; '", `grate silence 'a???rm?-rf?????' ${COMMON_OPTIONS}`],
  ["$(reboot)", `grate silence '??reboot?' ${COMMON_OPTIONS}`],
])("the host %s is not mistaken for an option, a pattern or a command", (host, expected) => {
  expect(formatSilenceCommand(host)).toBe(expected);
});
