import { expect, it } from "vitest";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

const CONFIG = "sources: [{ type: sensor, name: self, cluster: local, every: 1s }]\n";

/** Listens on the query and control ports, and logs the first line of each request. */
const IMPOSTOR = `systemd-run --unit=impostor --uid=nobody node -e \\
  'for (const port of [8662, 8663]) net.createServer((s) => s.on("error", () => {}).once("data", (d) => {
    console.log("received", String(d).split("\\n")[0]); s.destroy();
  })).listen(port, "127.0.0.1", () => console.log("listening", port))'`;
const AS_USER = "setpriv --reuid=4711 --regid=4711 --clear-groups";
const FETCH_ME = `node -e 'fetch("http://127.0.0.1:8660/api/v1/me").then((r) => r.text()).then(console.log)'`;

describeWithSystemd("a user who takes the collector's ports during a restart", () => {
  it("receives no requests, is named, and does not keep the viewer or root from the collector", async () => {
    const machine = await SystemdMachine.start();
    const run = async (script: string) => (await machine.try(script)).output;
    const poll = (script: string) => expect.poll(() => run(script), { interval: 1_000 });
    const readImpostorLog = "journalctl -u impostor -o cat";
    await machine.installGrate(CONFIG);
    await machine.run("systemctl start grate-collector grate-viewer");
    await poll(FETCH_ME).toContain('"link"');
    await poll(`${AS_USER} grate status`).toContain("self");

    await machine.run(`systemctl stop grate-collector; ${IMPOSTOR}`);
    await poll(readImpostorLog).toContain("listening 8663");
    for (const command of ["grate status", `${AS_USER} grate pick`])
      expect(await run(command)).toContain("belongs to the user nobody");
    expect(await run("grate sign-in")).toContain("is the collector running?");
    await machine.run("systemctl restart grate-viewer");
    await run(FETCH_ME);

    await machine.run("systemctl start grate-collector");
    await poll("grate status").toContain("(serve.control): the port is in use by the user nobody");
    await poll(FETCH_ME).toContain('"link"');
    expect(await run("grate sign-in")).toContain("sign-in#");
    expect(await run(readImpostorLog)).not.toMatch(/^received/m);
  });
});
