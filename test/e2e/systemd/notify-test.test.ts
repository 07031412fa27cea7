import { expect, it } from "vitest";
import { describeWithSystemd, SystemdMachine } from "../../support/rig/systemd.js";

const createConfig = (script: string, url: string) => `
sources: [{ type: sensor, name: self, cluster: local }]
receivers:
  script: { type: program, run: [${script}] }
  hook: { type: webhook, url: ${url} }
`;

const HOOK_URL = "http://127.0.0.1:9099/";
const HOOK_SERVER = `require("http").createServer((request, response) => response.end()).listen(9099, "127.0.0.1")`;

describeWithSystemd("grate notify-test", () => {
  it("fails for a script and a webhook that work only from root's shell, until they are fixed and reloaded", async () => {
    const machine = await SystemdMachine.start();
    await machine.writeFile("/usr/local/bin/page", "#!/bin/sh\ncat >> /var/log/pages\n", "755");
    await machine.writeFile("/etc/grate/hook.url", HOOK_URL, "600");
    await machine.installGrate(createConfig("/usr/local/bin/page", "{ file: /etc/grate/hook.url }"));
    await machine.run(`systemd-run --unit=hook /usr/local/bin/node -e '${HOOK_SERVER}'`);
    await expect
      .poll(() => machine.try('page < /dev/null; curl -sSf "$(cat /etc/grate/hook.url)"'))
      .toEqual({ code: 0, output: "" });
    const test = async (receiver: string) => {
      const { code, output } = await machine.try(`grate notify-test ${receiver}`);
      return `${output.replaceAll(/\s+/g, " ")} => ${code}`;
    };
    expect(await test("script")).toMatch(/no control token.* => 1$/);

    await machine.run("systemctl start grate-collector; grate status --wait --timeout 4m");
    expect(await test("script")).toMatch(/(Read-only file system|Permission denied).*page: failed.* => 1$/);
    expect(await test("hook")).toMatch(/failed.*hook\.url.* => 1$/);

    await machine.writeFile("/etc/grate/grate.yaml", createConfig("/bin/cat", HOOK_URL));
    expect(await test("script")).toMatch(/page: failed.*has changed but has not been reloaded.* => 1$/);
    await machine.run("systemctl reload grate-collector");
    await expect.poll(() => test("script")).toMatch(/\/bin\/cat: accepted => 0$/);
    expect(await test("hook")).toMatch(/127\.0\.0\.1:9099: accepted => 0$/);
    expect(await machine.run("grate audit")).toContain("notify-test");

    await machine.run("systemctl stop grate-collector");
    expect(await test("hook")).toMatch(/nothing was tested.* => 1$/);
  });
});
