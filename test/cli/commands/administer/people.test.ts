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
  /** A process of the same user holds the control port, so that can stand in for the viewer's. */
  const getViewerUrl = () => `http://127.0.0.1:${servers.ports.control}/`;
  const UNUSED_URL = "http://127.0.0.1:1/";
  const withoutCode = (text: string) => text.replace(/#[\w-]{43}\n/, "#CODE\n");

  test.each<[args: string[], query: string, who: string]>([
    [[], "", "eva as admin"],
    [["--as", "max"], "", "max as user"],
    [["--as", "max", "--role", "operator", "--keep"], "?keep=1", "max as operator"],
  ])("%j prints only a link to stdout and an explanation to stderr", async (args, query, who) => {
    pages = [getViewerUrl()];
    const { code, stdout, stderr } = await run("sign-in", ...args);
    expect([code, withoutCode(stdout)]).toEqual([0, `${pages[0]}sign-in${query}#CODE\n`]);
    expect(stderr).toMatch(new RegExp(`^this link signs in ${who}; single use, expires in (5m|[1-4]m.*)\\n$`));
  });

  test("offers the viewer's own address as an alternative to HTTPS only while the viewer holds it", async () => {
    pages = ["https://grate.example.org/", getViewerUrl()];
    expect((await run("sign-in")).stderr).toContain(`cannot reach that address, use: ${pages[1]}sign-in#`);
    pages = ["https://grate.example.org/", UNUSED_URL];
    expect(await run("sign-in")).toMatchObject({ code: 0, stderr: expect.not.stringContaining("#") });
  });

  test.each([
    ["http://127.0.0.1:2/", "-L 127.0.0.1:2:VIEWER"],
    ["http://localhost:2/", "-L 127.0.0.1:2:VIEWER -L '[::1]:2:VIEWER'"],
  ])("over ssh, advises a tunnel for every address of %s", async (link, forwards) => {
    pages = [link, getViewerUrl()];
    connection = "10.1.2.3 50000 10.0.0.1 22";
    const { stderr } = await run("sign-in");
    connection = "";
    const options = forwards.replaceAll("VIEWER", new URL(getViewerUrl()).host);
    expect(stderr).toContain(`there: ssh -o ExitOnForwardFailure=yes ${options} ${hostname()}\n`);
  });

  test.each([
    [[], "the viewer is not listening on 127.0.0.1:1"],
    [["--as", "max", "--keep", "--force"], "only operators and admins can keep a device signed in"],
  ])("%j prints no link, because %s", async (args, message) => {
    pages = [UNUSED_URL];
    expect(await run("sign-in", ...args)).toEqual({ code: 1, stdout: "", stderr: expect.stringContaining(message) });
  });

  test("--force prints a link for a viewer on another machine", async () => {
    pages = [UNUSED_URL];
    expect(withoutCode((await run("sign-in", "--force")).stdout)).toBe(`${UNUSED_URL}sign-in#CODE\n`);
  });
});

test("grate token creates, lists and revokes tokens", async () => {
  expect((await run("token")).stdout).toBe("no tokens\n");
  const created = await run("token", "create", "chat bot", "--role", "operator", "--for", "30d");
  expect(created.stdout).toMatch(/^grate_[\w-]{43}\n$/);
  expect(created.stderr).toMatch(/^valid until 2\S+Z with the role operator; it will not be shown again\n$/);
  const [, id = ""] =
    /^(\w+) +chat bot +eva +operator +never +in (?:30d|29d.*)$/m.exec((await run("token", "list")).stdout) ?? [];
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

test("grate revoke revokes a user's credentials or everybody's, and is audited", async () => {
  await run("revoke", "--all");
  await run("token", "create", "bot");
  await run("sign-in", "--as", "max");
  expect((await run("revoke", "bob")).stdout).toBe("nothing to revoke for bob\n");
  expect((await run("revoke", "eva")).stdout).toBe("revoked 0 sessions, 1 token and 0 links of eva\n");
  expect((await run("revoke", "--all")).stdout).toBe("revoked 0 sessions, 0 tokens and 1 link of max\n");
  expect((await run("audit", "--last", "2")).stdout).toMatch(/people\/revoke +\{"name":"eva"\}/);
  for (const args of [[], ["eva", "--all"]]) expect((await run("revoke", ...args)).code).toBe(2);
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
