/** Tests that a UDP source names the user who occupies its port. */
import { expect, onTestFinished, test } from "vitest";
import { describeUdpPortHolder } from "../../../core/net/port-owner.js";
import { describeWithPeers } from "../../support/peer-test.js";
import { eventually } from "../../support/rig/eventually.js";
import { startProcess } from "../../support/rig/process.js";

describeWithPeers("a UDP port that is in use", [], () => {
  test.each([
    ["an ordinary user is named", 54_321, "the user with UID 54321"],
    ["a system account is taken for gmond's", 999, undefined],
  ])("%s", async (_what, uid, expected) => {
    const script = `process.setuid(${uid}); const socket = require("dgram").createSocket("udp4");
      socket.bind(0, "127.0.0.1", () => console.log(String(socket.address().port)));`;
    const holder = startProcess(process.execPath, ["-e", script]);
    onTestFinished(async () => void (await holder.stop("SIGKILL")));
    await eventually("the port is bound", () => expect(holder.stdout()).toContain("\n"));
    expect(describeUdpPortHolder({ host: "127.0.0.1", port: Number(holder.stdout()) })).toBe(expected);
  });
});
