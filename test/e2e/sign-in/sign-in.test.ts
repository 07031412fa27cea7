/**
 * Tests signing in with a cluster's existing mechanisms: passwords, munge, and a web server that requires client
 * certificates.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildMungeCommand } from "../../../viewer/web/text/commands.js";
import { describeWithPeers } from "../../support/peer-test.js";
import { launchBrowserVia } from "../../support/rig/browser.js";
import { eventually } from "../../support/rig/eventually.js";
import { ADDRESS, COLLECTOR, EVA, type HeadNode, PEERS, startHeadNode, VIEWER } from "./head-node.js";

const VIEWER_URL = "http://127.0.0.1:8660";

describeWithPeers("on a head node", PEERS, () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-sign-in-"));
  let node: HeadNode;
  let browser: Browser | undefined;
  let requests = 0;

  beforeAll(async () => {
    node = await startHeadNode();
  });
  afterAll(async () => {
    await browser?.close();
    await node?.stop();
    rmSync(folder, { recursive: true });
  });

  async function open(url: string, options: BrowserContextOptions = {}): Promise<Page> {
    browser ??= await launchBrowserVia(node.enter, folder);
    const page = await (await browser.newContext(options)).newPage();
    await page.goto(url);
    return page;
  }
  const expectSignedIn = (page: Page) => page.getByTestId("user").getByText("eva").waitFor();

  const fetchCurrentUser = async (options: string, url = VIEWER_URL) =>
    JSON.parse((await node.curl(`${options} ${url}/api/v1/me`)).body);

  /** Posts to the viewer's API, and returns the status and the parsed JSON. */
  async function post(path: string, body: object, options = "") {
    const headers = `-H 'content-type: application/json' -H 'x-grate-request: request-${requests++}'`;
    const data = `--data-binary '${JSON.stringify(body)}'`;
    const response = await node.curl(`${headers} ${options} ${data} ${VIEWER_URL}/api/v1/${path}`);
    return { status: response.status, ...JSON.parse(response.body) };
  }

  describe("with a cluster password", () => {
    const signIn = (name: string, password: string) => post("sign-in/password", { name, password });

    test("assigns users the role of their group", async () => {
      expect(await signIn("eva", "secret")).toMatchObject({
        status: 200,
        name: "eva",
        role: "operator",
        via: "session",
      });
    });

    test.each([
      ["eva", "wrong", 401],
      ["nobody-here", "secret", 401],
      ["root", "", 400],
    ])("rejects %s with the password %j", async (name, password, status) => {
      expect(await signIn(name, password)).toMatchObject({ status, detail: "incorrect user name or password" });
    });

    test("signs in from a browser", async () => {
      const page = await open(`${VIEWER_URL}/sign-in`);
      await page.getByLabel("Name").fill("eva");
      await page.getByLabel("Password").fill("secret");
      await page.getByRole("button", { name: "Sign in", exact: true }).click();
      await expectSignedIn(page);
    });

    test("returns an error when PAM hangs, without blocking other users from signing in", async () => {
      const hanging = signIn("slow", "secret");
      expect(await signIn("eva", "secret")).toMatchObject({ status: 200 });
      expect(await hanging).toMatchObject({
        status: 503,
        detail: "signing in with a password is currently unavailable; try another method",
      });
    });
  });

  describe("with munge", () => {
    const asEva = (command: string) => node.run(`setpriv --reuid=${EVA} --regid=${EVA} --clear-groups ${command}`);
    const munge = (options = "") => asEva(`munge --restrict-uid=${COLLECTOR} --string=${VIEWER_URL} ${options}`);
    const send = (credential: string) =>
      node.curl(`--data-binary '${credential.trim()}' ${VIEWER_URL}/api/v1/sign-in/munge`);

    test.each([
      ["grate sign-in", `/opt/node /opt/grate/dist/cli/grate.js sign-in ${VIEWER_URL}`],
      ["the command that the page shows", ""],
    ])("%s prints a link that signs in the invoking account with the user role", async (_what, command) => {
      const shown = buildMungeCommand((await fetchCurrentUser("")).mungeUid, VIEWER_URL, `${VIEWER_URL}/api/v1`);
      const printed = await asEva(command || `sh -c '${shown}'`);
      const code = /\/sign-in#(\S+)/.exec(printed)?.[1];
      expect(printed).toContain("sign in as eva");
      expect(await post("sign-in/link", { code })).toMatchObject({ status: 200, name: "eva", role: "user" });
      expect(await post("sign-in/link", { code })).toMatchObject({ status: 401 });
    });

    test("signs in from a browser using the copied command and link", async () => {
      const page = await open(`${VIEWER_URL}/sign-in`);
      const command = await page.getByTestId("copyable").first().textContent();
      const [link = ""] = /http\S+sign-in#\S+/.exec(await asEva(`sh -c '${command}'`)) ?? [];
      await page.goto(link);
      await expectSignedIn(page);
    });

    test("grate sign-in prints a helpful error when no address is configured", async () => {
      const printed = await asEva("/opt/node /opt/grate/dist/cli/grate.js sign-in");
      expect(printed).toMatch(/^grate: sign-in: no control token; .* grate sign-in https:\S+\n$/);
    });

    test("grate sign-in does not send a credential to another user's port, or over the network without TLS", async () => {
      const listen = 'net.createServer((socket) => socket.destroy()).listen(8690, "127.0.0.1")';
      node.start("setpriv", ["--reuid=4713", "/opt/node", "-e", listen]);
      const signIn = (url: string) => asEva(`/opt/node /opt/grate/dist/cli/grate.js sign-in ${url}`);
      await expect.poll(() => signIn("http://localhost:8690")).toContain("belongs to the user slow");
      expect(await signIn(`http://${ADDRESS}:8690`)).toContain("requires HTTPS");
    });

    test("a credential works only once", async () => {
      const credential = await munge();
      expect((await send(credential)).status).toBe(200);
      expect(await send(credential)).toMatchObject({
        status: 401,
        body: expect.stringContaining("has already been used"),
      });
    });

    test.each<[what: string, credential: () => Promise<string>, message: string]>([
      [
        "modified",
        async () => (await munge()).replace(/.{9}:\s*$/, "AAAAAAAA=:"),
        "was modified or comes from another",
      ],
      ["ten minutes old", () => munge("--ttl=3600 --socket=/run/munge/late"), "has expired"],
      ["for everybody", () => asEva(`munge --string=${VIEWER_URL}`), `--restrict-uid=${COLLECTOR}`],
      ["for Slurm", () => asEva(`munge --no-input --restrict-uid=${COLLECTOR}`), "is for no address"],
      ["from root", () => node.run(`munge --restrict-uid=${COLLECTOR} --string=${VIEWER_URL}`), "root cannot sign in"],
    ])("rejects a credential that is %s", async (_what, credential, message) => {
      expect(await send(await credential())).toMatchObject({ status: 401, body: expect.stringContaining(message) });
    });
  });

  describe("with a certificate verified by nginx", () => {
    const url = "https://grate.example.org";
    const eva = "--cacert /etc/grate/machines.pem --cert /etc/grate/eva.pem --key /etc/grate/eva.key";

    test("takes the user name from the certificate and the groups from the account", async () => {
      expect(await fetchCurrentUser(eva, url)).toMatchObject({ name: "eva", role: "operator", via: "proxy" });
    });

    test("a browser cannot impersonate another user", async () => {
      expect(await fetchCurrentUser(`${eva} -H 'X-Remote-User: root' -H 'X-Remote-Groups: root'`, url)).toMatchObject({
        name: "eva",
      });
    });

    test.each(["", "-H 'X-Grate-Proxy: guessed'"])(
      "a local process cannot impersonate another user: %s",
      async (secret) => {
        const forged = await fetchCurrentUser(`${secret} -H 'X-Remote-User: root'`);
        expect(forged).toMatchObject({ name: "", role: "anonymous" });
      },
    );
  });

  test("a remote viewer can reach the collector only with a client certificate", async () => {
    const { signInMethods } = await fetchCurrentUser("", "http://127.0.0.1:8670");
    expect(signInMethods).toContain("password");
    expect((await node.curl(`http://${ADDRESS}:8663/livez`)).status).toBe(0);
  });

  test("signs in with a password verified by nginx", async () => {
    await node.run(`install -g www-data -m 640 /dev/null /etc/nginx/passwords
      echo "eva:$(openssl passwd -6 other)" >> /etc/nginx/passwords
      rm /etc/nginx/sites-enabled/*
      cp /opt/grate/deploy/proxy/nginx-passwords.conf /etc/nginx/sites-enabled/
      nginx -s reload`);
    const url = "--cacert /etc/grate/machines.pem https://grate.example.org/api/v1/me";
    await eventually("nginx asks for a password", async () => expect((await node.curl(url)).status).toBe(401));
    expect((await node.curl(`--user eva:secret ${url}`)).status).toBe(401);
    const { body } = await node.curl(`--user eva:other ${url}`);
    expect(JSON.parse(body)).toMatchObject({ name: "eva", role: "operator", via: "proxy" });
    const httpCredentials = { username: "eva", password: "other" };
    await expectSignedIn(await open("https://grate.example.org/", { httpCredentials, ignoreHTTPSErrors: true }));
  });

  test.each<[who: string, user: number, group: number, expected: [socket: RegExp, token: RegExp]]>([
    ["the viewer", VIEWER, COLLECTOR, [/^ok$/, /Permission denied/]],
    ["another user", EVA, EVA, [/Couldn't connect|Permission denied|No such file/, /Permission denied/]],
  ])("%s has only the intended access to the collector's sockets and files", async (_who, user, group, expected) => {
    const runAsUser = (command: string) =>
      node.run(`setpriv --reuid=${user} --regid=${group} --clear-groups ${command}`);
    const [socket] = (await node.run("ls /run/grate-collector/127.0.0.1:8663-*.sock")).split("\n");
    expect((await runAsUser(`curl -sS --unix-socket ${socket} http://localhost/livez`)).trim()).toMatch(expected[0]);
    expect(await runAsUser("cat /run/state/control.token")).toMatch(expected[1]);
  });
});
