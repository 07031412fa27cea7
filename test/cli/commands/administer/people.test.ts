/** Commands about people, against the control port of a collector. */
import { mkdtempSync, rmSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { CollectorServers } from "../../../../collector/serve/servers.js";
import { systemClock } from "../../../../core/base/clock.js";
import { MadeCurrentState } from "../../../support/fake-current-state.js";
import { madePeople } from "../../../support/fake-people.js";
import { makeServers } from "../../../support/fake-servers.js";
import { grate } from "../../in-process.js";

let stateDir: string;
let servers: CollectorServers;
/** Addresses of the pages. */
let pages: string[];
beforeAll(async () => {
  stateDir = mkdtempSync(join(tmpdir(), "grate-people-"));
  servers = makeServers({
    stateDir,
    clock: systemClock,
    current: new MadeCurrentState(),
    people: madePeople({ pages: () => pages }),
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
    [[], "signs in eva as admin, once within 5m"],
    [["--as", "max"], "signs in max as user, once within 5m"],
    [["--as", "max", "--role", "operator"], "signs in max as operator, once within 5m"],
  ])("%j prints only a link, and explains it on stderr", async (args, said) => {
    pages = ["http://grate.localhost:8660/", "http://127.0.0.1:8660/"];
    const { code, stdout, stderr } = await run("sign-in", ...args);
    const [, secret] = /^http:\/\/grate\.localhost:8660\/sign-in#([\w-]{43})\n$/.exec(stdout) ?? [];
    expect([code, secret]).toEqual([0, expect.anything()]);
    expect(stderr).toBe(
      `${said}\nif the browser does not find that address: http://127.0.0.1:8660/sign-in#${secret}\n`,
    );
  });

  test("over ssh, also prints how to reach the pages", async () => {
    pages = ["http://grate.localhost:8660/"];
    connection = "10.1.2.3 50000 10.0.0.1 22";
    const { stderr } = await run("sign-in");
    connection = "";
    expect(stderr).toContain(`first run there: ssh -L 8660:localhost:8660 ${hostname()}\n`);
  });

  test("does not print a link that cannot work", async () => {
    pages = [];
    const { code, stdout, stderr } = await run("sign-in");
    expect([code, stdout]).toEqual([1, ""]);
    expect(stderr).toContain('write their https address to "notifications.link"');
  });
});

test("grate token creates, lists and ends", async () => {
  expect((await run("token")).stdout).toBe("no tokens\n");
  const created = await run("token", "create", "chat bot", "--role", "operator", "--for", "30d");
  expect(created.stdout).toMatch(/^grate_[\w-]{43}\n$/);
  expect(created.stderr).toMatch(/^valid until 2\S+Z with the role operator; it is not shown again\n$/);
  const [, id = ""] =
    /^(\w+) +chat bot +eva +operator +never +in 30d$/m.exec((await run("token", "list")).stdout) ?? [];
  expect(await run("token", "end", id)).toMatchObject({ code: 0, stdout: `ended: ${id}\n` });
  expect((await run("token")).stdout).toBe("no tokens\n");
  expect(await run("token", "end", "nosuch")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("no token nosuch"),
  });
  expect(await run("token", "create")).toMatchObject({ code: 2, stderr: expect.stringContaining("what it is for") });
});

test("grate audit shows what people did, and no secrets", async () => {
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
  expect((await run("audit", "--by", "nobody")).stdout).toBe("nobody has changed anything\n");
});
