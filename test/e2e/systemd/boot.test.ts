import { expect, it } from "vitest";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

const CONFIG = `
sources: [{ type: sensor, name: self, cluster: local }]
receivers:
  ops: { type: email, smtp: "smtp://127.0.0.1:2525", from: grate@example.org, to: [root@example.org] }
`;

describeWithSystemd("the units in deploy/", () => {
  it("bring the collector and the viewer back after a reboot and after a power cut", async () => {
    const machine = await SystemdMachine.start();
    const sink = await machine.startMailSink(2525);
    const fetchPage = async () => (await machine.try("curl -sSf http://127.0.0.1:8660/")).output;
    await machine.installGrate(CONFIG);
    await machine.run(
      "systemctl enable --now grate-collector; grate status --wait --timeout 4m; systemctl enable grate-viewer",
    );

    await machine.reboot();
    await expect.poll(fetchPage).toContain("<html");

    await machine.cutPower();
    await machine.powerOn();
    await expect.poll(fetchPage).toContain("<html");
    await machine.run("grate status --wait --timeout 4m; grate notify-test ops");
    await expect.poll(() => sink.mails().map(({ to }) => to)).toContainEqual(["root@example.org"]);
  });
});
