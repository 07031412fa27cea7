/** Tests the user management commands against the control port of a collector. */
import { mkdtempSync, rmSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { CollectorServers } from "../../../../collector/serve/servers.js";
import { systemClock } from "../../../../core/base/clock.js";
import { FakeCurrentState } from "../../../support/fake-current-state.js";
import { createFakePeople } from "../../../support/fake-people.js";
import { makeServers } from "../../../support/fake-servers.js";
import { grate } from "../../in-process.js";

let stateDir: string;
let servers: CollectorServers;
/** URLs of the web interface. */
let pages: string[];
beforeAll(async () => {
  stateDir = mkdtempSync(join(tmpdir(), "grate-people-"));
  servers = makeServers({
    stateDir,
    clock: systemClock,
    current: new FakeCurrentState(),
    people: createFakePeople({ pages: () => pages }),
  });
  await servers.start();
});
afterAll(async () => {
  await servers.stop();
  rmSync(stateDir, { recursive: true });
});

/** SSH_CONNECTION, as set by sshd. */
let connection = "";

async function run(...args: readonly string[]) {
  const peer = ["--control", `127.0.0.1:${servers.ports.control}`, "--state", stateDir];
  return await grate([...args, ...peer], { SUDO_USER: "eva", SSH_CONNECTION: connection });
}

describe("grate sign-in", () => {
  test.each<[args: string[], note: string]>([
    [[], "this link signs in eva as admin; single use, expires in 5m"],
    [["--as", "max"], "this link signs in max as user; single use, expires in 5m"],
    [["--as", "max", "--role", "operator"], "this link signs in max as operator; single use, expires in 5m"],
  ])("%j prints only a link to stdout and an explanation to stderr", async (args, explanation) => {
    pages = ["http://grate.localhost:8660/", "http://127.0.0.1:8660/"];
    const { code, stdout, stderr } = await run("sign-in", ...args);
    const [, secret] = /^http:\/\/grate\.localhost:8660\/sign-in#([\w-]{43})\n$/.exec(stdout) ?? [];
    expect([code, secret]).toEqual([0, expect.anything()]);
    expect(stderr).toBe(
      `${explanation}\nif the browser cannot reach that address, use: http://127.0.0.1:8660/sign-in#${secret}\n`,
    );
  });

  test("also prints how to reach the web interface when run over ssh", async () => {
    pages = ["http://grate.localhost:8660/"];
    connection = "10.1.2.3 50000 10.0.0.1 22";
    const { stderr } = await run("sign-in");
    connection = "";
    expect(stderr).toContain(`first run this command there: ssh -L 8660:localhost:8660 ${hostname()}\n`);
  });

  test("fails with a hint when no usable sign-in URL exists", async () => {
    pages = [];
    const { code, stdout, stderr } = await run("sign-in");
    expect([code, stdout]).toEqual([1, ""]);
    expect(stderr).toContain('set "notifications.link" to their https address');
  });
});

test("grate token creates, lists and revokes tokens", async () => {
  expect((await run("token")).stdout).toBe("no tokens\n");
  const created = await run("token", "create", "chat bot", "--role", "operator", "--for", "30d");
  expect(created.stdout).toMatch(/^grate_[\w-]{43}\n$/);
  expect(created.stderr).toMatch(/^valid until 2\S+Z with the role operator; it will not be shown again\n$/);
  const [, id = ""] =
    /^(\w+) +chat bot +eva +operator +never +in 30d$/m.exec((await run("token", "list")).stdout) ?? [];
  expect(await run("token", "end", id)).toMatchObject({ code: 0, stdout: `revoked: ${id}\n` });
  expect((await run("token")).stdout).toBe("no tokens\n");
  expect(await run("token", "end", "nosuch")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("no token nosuch"),
  });
  expect(await run("token", "create")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("the token's purpose"),
  });
});

test("grate audit shows user actions without revealing secrets", async () => {
  const { secret } = JSON.parse((await run("token", "create", "logged", "--json")).stdout);
  await run("token", "end", "nosuch");
  const { code, stdout } = await run("audit", "--by", "eva", "--last", "3");
  expect(code).toBe(0);
  const lines = [
    'token +\\{"title":"logged"\\}',
    'token/end +\\{"id":"nosuch"\\}',
    "token/end +rejected: there is no token nosuch",
  ];
  expect(stdout).toMatch(
    new RegExp(`^TIME +BY +ACTION +WHAT\n${lines.map((line) => `\\S+Z +eva \\(shell\\) +${line}`).join("\n")}`),
  );
  expect(stdout).not.toContain(secret);
  expect((await run("audit", "--by", "nobody")).stdout).toBe("no changes recorded\n");
});
