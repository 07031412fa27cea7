import { describe, expect, test } from "vitest";
import { hasUnintendedReceiver, hasWildcardSocket } from "../../../../sensors/ganglia/listener/neighbours.js";

const SOCKETS_HEAD =
  "   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n";
const formatSocketLine = (local: string) =>
  `  92: ${local} 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 7\n`;
const WILDCARD = SOCKETS_HEAD + formatSocketLine("00000000:21C9");
const ELSEWHERE =
  SOCKETS_HEAD +
  formatSocketLine("470B02EF:21C9") +
  formatSocketLine("0100007F:21C9") +
  formatSocketLine("00000000:0035");

const formatIpv4Groups = (users: number) =>
  `Idx\tDevice    : Count Querier\tGroup    Users Timer\tReporter\n1\tlo        :     1      V3\n` +
  `\t\t\t\t010000E0     1 0:00000000\t\t0\n4\teth0      :     2      V3\n\t\t\t\t470B02EF     ${users} 0:00000000\t\t0\n`;
const NO_GROUP4 =
  "Idx\tDevice    : Count Querier\tGroup    Users Timer\tReporter\n\t\t\t\t010000E0     1 0:00000000\t\t0\n";

const listen = { host: "239.2.11.71", port: 8649 };
const checkOverheard = (sockets: string, groups: string, ownMemberships: number, at = listen) =>
  hasUnintendedReceiver(at, ownMemberships, () => ({ sockets, groups }));

describe("detecting programs that would receive the group's packets because of our membership", () => {
  test.each([
    ["a wildcard socket when the group has no members", WILDCARD, NO_GROUP4, 0, true],
    ["a wildcard socket after the listener has joined", WILDCARD, formatIpv4Groups(1), 1, true],
    ["a program that has joined the group itself, as gmond does without bind", WILDCARD, formatIpv4Groups(1), 0, false],
    ["a group that both the program and the listener have joined", WILDCARD, formatIpv4Groups(2), 1, false],
    ["sockets bound to the group, a specific address or another port", ELSEWHERE, NO_GROUP4, 0, false],
    ["missing kernel tables, as on other operating systems", "", "", 0, false],
  ])("handles %s", (_, sockets, groups, ownMemberships, expected) => {
    expect(checkOverheard(sockets, groups, ownMemberships)).toBe(expected);
  });

  test("recognizes an IPv6 group in any notation", () => {
    const sockets = `${SOCKETS_HEAD}  5: ${"0".repeat(32)}:21C9 ${"0".repeat(32)}:0000 07\n`;
    const groups = "4    eth0            ff15000000000000000000000000beef     1 00000004 0\n";
    for (const host of ["ff15::beef", "ff15:0::beef", "FF15::BEEF%eth0", "ff15:0:0:0:0:0:0:beef"]) {
      expect(checkOverheard(sockets, groups, 0, { host, port: 8649 })).toBe(false);
      expect(checkOverheard(sockets, groups, 1, { host, port: 8649 })).toBe(true);
    }
  });

  test("requires ports to match exactly", () => {
    expect(hasWildcardSocket(SOCKETS_HEAD + formatSocketLine("00000000:0035"), 53)).toBe(true);
    expect(hasWildcardSocket(SOCKETS_HEAD + formatSocketLine("00000000:0035"), 5)).toBe(false);
    expect(hasWildcardSocket(SOCKETS_HEAD + formatSocketLine("00000000:0035"), 0x35_00)).toBe(false);
  });
});
