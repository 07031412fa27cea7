import { describe, expect, it } from "vitest";
import { chooseAddress, getLocalMachine } from "../../sensors/runner.js";

const createInterfaceEntry = (address: string, internal = false) => ({
  address,
  internal,
  netmask: "",
  mac: "",
  cidr: null,
  ...(address.includes(":") ? { family: "IPv6" as const, scopeid: 0 } : { family: "IPv4" as const }),
});

describe("chooseAddress", () => {
  it.each([
    [{}, "127.0.0.1"],
    [{ lo: [createInterfaceEntry("127.0.0.1", true)] }, "127.0.0.1"],
    [
      {
        lo: [createInterfaceEntry("127.0.0.1", true)],
        eth0: [createInterfaceEntry("fd00::2"), createInterfaceEntry("10.0.0.2")],
      },
      "10.0.0.2",
    ],
    [{ eth0: [createInterfaceEntry("fe80::1"), createInterfaceEntry("fd00::2")] }, "fd00::2"],
    [{ eth0: [createInterfaceEntry("fe80::1")] }, "127.0.0.1"],
    [{ eth0: [createInterfaceEntry("10.0.0.2")], eth1: [createInterfaceEntry("192.168.0.2")] }, "10.0.0.2"],
  ])("chooses an address from %j", (interfaces, expected) => {
    expect(chooseAddress(interfaces)).toBe(expected);
  });

  it("finds an address on this machine", () => {
    expect(getLocalMachine().hostName).not.toBe("");
    expect(getLocalMachine().ip).not.toBe("");
  });
});
