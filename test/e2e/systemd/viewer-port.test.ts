/** Tests that another user can never take the viewer's port, and never gets a sign-in link. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { readBlocks } from "../../support/manual.js";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

const CONFIG = "sources: [{ type: sensor, name: self, cluster: local }]\n";
const FILE = "/etc/grate/grate.yaml";
const LOOPBACK = ["127.0.0.1", "::1", "127.0.1.1"];
const REMOTE = "10.0.0.7";
const AS_STUDENT = "setpriv --reuid=65534 --regid=65534 --clear-groups";
/** Listens on the host and the port in its arguments, and exits with 0 if that has worked. */
const TRY_PORT = `python3 -c 'import socket, sys
socket.create_server((sys.argv[1], int(sys.argv[2])), family=socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET)'`;

describeWithSystemd("the viewer's port", () => {
  let machine: SystemdMachine;
  beforeAll(async () => {
    machine = new SystemdMachine();
    await machine.powerOn();
    await machine.installGrate(CONFIG);
    await machine.run(`ip address add ${REMOTE} dev lo; echo 127.0.1.1 head >> /etc/hosts
      systemctl enable --now grate-collector grate-viewer`);
  });
  afterAll(() => machine.remove());

  /** Lists the addresses on which a student can listen. */
  const listTakeable = (port = 8660, hosts = LOOPBACK) =>
    machine.run(`for host in ${hosts.join(" ")}; do
      if ${AS_STUDENT} ${TRY_PORT} $host ${port} 2> /dev/null; then echo $host; fi; done`);
  const isServed = async (address: string) => (await machine.try(`curl -sf http://${address}/`)).code === 0;
  const setListen = (address: string) => machine.writeFile(FILE, `${CONFIG}viewer: { listen: "${address}" }\n`);

  it("is held while the viewer is stopped, which the check does not report, and a request starts it", async () => {
    await machine.run("systemctl stop grate-viewer; systemctl start grate-check; systemctl start grate-check");
    expect(await machine.run("cat /run/grate-check/history.json")).not.toContain("sinceMs");
    expect(await listTakeable()).toBe("");
    expect(await listTakeable(8659)).toBe(LOOPBACK.join("\n"));
    expect(await machine.run("grate sign-in")).toContain("http://127.0.0.1:8660/sign-in#");
    for (const host of ["[::1]", "127.0.0.1", "head"]) expect(await isServed(`${host}:8660`), host).toBe(true);
  });

  it("is held while a failing viewer gets requests, and the check reports the failure", async () => {
    await machine.writeFile(FILE, `${CONFIG}typo: 1\n`);
    await machine.try("systemctl restart grate-viewer");
    await machine.run("for i in $(seq 50); do : < /dev/tcp/127.0.0.1/8660; done");
    await expect
      .poll(
        async () => (await machine.try("systemctl start grate-check || :; cat /run/grate-check/history.json")).output,
      )
      .toContain('"service":"viewer"');
    expect(await listTakeable()).toBe("");
  });

  it("follows viewer.listen even if the socket does not, and the recipe makes the socket follow", async () => {
    await setListen("0.0.0.0:8660");
    await machine.run("systemctl restart grate-viewer");
    expect([await isServed(`${REMOTE}:8660`), await isServed("[::1]:8660")]).toEqual([true, true]);
    await expect.poll(() => machine.run("journalctl -u grate-viewer -p warning -o cat")).toContain("does not match");

    await machine.run(readBlocks("docs/admin/install.md#changing-the-address", "sh").join("\n"));
    await machine.run("systemctl stop grate-viewer");
    expect(await listTakeable(8660, [...LOOPBACK, REMOTE])).toBe("");

    await setListen("127.0.0.1:8660");
    expect([await isServed("127.0.0.1:8660"), await isServed(`${REMOTE}:8660`)]).toEqual([true, false]);

    await setListen("127.0.0.1:8760");
    await machine.run("systemctl restart grate-viewer");
    expect([await isServed("[::1]:8760"), await isServed("127.0.0.1:8660")]).toEqual([true, false]);
  });

  it("is trusted if the viewer holds it without the socket, but not if it is free or a student holds it", async () => {
    await setListen("127.0.0.1:8760");
    await machine.run("systemctl restart grate-collector grate-viewer");
    expect(await machine.run("grate sign-in")).toContain("http://127.0.0.1:8760/sign-in#");

    await machine.run("systemctl stop grate-viewer");
    expect(await machine.try("grate sign-in")).toEqual({ code: 1, output: expect.stringContaining("not listening") });

    await machine.run(`systemd-run --unit=student --uid=nobody python3 -m http.server --bind ::1 8760`);
    await expect.poll(() => isServed("[::1]:8760")).toBe(true);
    expect(await machine.try("grate sign-in")).toEqual({
      code: 1,
      output: expect.stringMatching(/^grate: sign-in: localhost:8760 [^#]* belongs to the user nobody [^#]*$/),
    });
    expect(await machine.try(`grate viewer -c ${FILE}`)).toEqual({
      code: 1,
      output: expect.stringMatching(/cannot listen on \[::1\]:8760 .* by the user nobody/),
    });
  });

  it("is held by grate start while its viewer restarts", async () => {
    await setListen("127.0.0.1:8860");
    await machine.run(`systemctl stop grate-viewer.socket grate-viewer grate-collector
      systemd-run --unit=both --property=StandardOutput=file:/root/url grate start -c ${FILE} --state /root/state`);
    await expect.poll(() => machine.run("cat /root/url")).toContain("http://");
    const parent = await machine.readProperty("both", "MainPID");
    // The parent is stopped, so that it cannot restart the viewer yet.
    const viewer = await machine.run(`kill -STOP ${parent}; pgrep -P ${parent} -f ' viewer '`);
    await machine.run(`kill -KILL ${viewer}`);
    await expect.poll(() => machine.run(`ps -o stat= -p ${viewer}`)).toBe("Z");
    expect(await listTakeable(8860)).toBe("");
    await machine.run(`kill -CONT ${parent}`);
    expect([await isServed("127.0.0.1:8860"), await isServed("[::1]:8860")]).toEqual([true, true]);
  });
});
