/**
 * Tests that gmetad clients can query Grate: gstat, another gmetad, a remote peer over TLS, and ganglia-web (by
 * replaying its requests).
 * All responses are compared with those of a real gmetad that polls the same gmonds at the same time.
 *
 *   gmond x 3 (cluster "the rig") ──► gmetad G ──► grate Y
 *        │
 *        └──► grate X (TLS for other machines) ──► gstat, gmetad U on the same machine; grate Z over TLS
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { type CertificateFiles, makeAuthority } from "../support/certificates.js";
import { type Element, findElements, parseTree, toComparable } from "../support/ganglia-tree.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { runGmetric, startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";

const HOSTS = ["10.77.0.11", "10.77.0.12", "10.77.0.13"];
const CLUSTER = "the rig";
/** Number of metrics per host: gmond sends 39, and the test adds one with gmetric. */
const METRICS = 40;

describeWithPeers("Ganglia's own clients", ["gmond", "gmetric", "gmetad", "gstat", "openssl", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-clients-"));
  const running: RunningProcess[] = [];
  let rig: Rig;
  let client: CertificateFiles;
  let untrustedClient: CertificateFiles;
  let ca: string;

  const getRigHost = (number: number) => rig.hosts[number] as Rig["hosts"][number];
  const start = (process: RunningProcess) => {
    running.push(process);
    return process;
  };
  const queryGmetadG = async (line: string) =>
    parseTree(await sendRequestIn(rig.bridge, getRigHost(3).address, 8652, line));
  const queryGmetadU = async (line: string) => parseTree(await sendRequestIn(rig.bridge, "127.0.0.1", 8652, line));
  const queryGrate = async (line: string, port = 8662) =>
    parseTree(await sendRequestIn(rig.bridge, "127.0.0.1", port, line));

  function startCollector(name: string, at: string, config: string): void {
    const file = writeConfig(folder, config, `${name}.yaml`);
    const args = ["collector", "-c", file, "--state", join(folder, `state-${name}`)];
    start(startGrate(args, { namespace: at }));
  }

  beforeAll(async () => {
    rig = makeRig(6);
    const authority = makeAuthority(folder, "ours");
    ca = authority.ca;
    const server = authority.sign("server");
    client = authority.sign("client");
    untrustedClient = makeAuthority(folder, "theirs").sign("client");

    const gmondFile = writeGmondConfig(folder, CLUSTER);
    running.push(...(await startGmondGroup(rig, rig.hosts.slice(0, 3), gmondFile)));
    start(
      startGmetad(getRigHost(3).namespace, folder, { grid: "G", sources: { rig: `${getRigHost(0).address}:8649` } }),
    );
    startCollector(
      "X",
      rig.bridge,
      `
sources:
  - { name: rig, type: ganglia-xml, every: 1s, address: "${getRigHost(0).address}:8649" }
serve:
  dump: 0.0.0.0:8661
  query: 0.0.0.0:8662
  allow: [10.77.0.0/24]
  grid: G
  authority: http://G.example.org/ganglia/
  tls: { cert: ${server.cert}, key: ${server.key}, ca: ${ca} }
`,
    );
    startCollector(
      "Y",
      rig.bridge,
      `
sources:
  - { name: gmetad, type: ganglia-xml, every: 1s, address: "${getRigHost(3).address}:8651" }
serve: { dump: "127.0.0.1:8671", query: "127.0.0.1:8672", control: "127.0.0.1:8673", grid: G, authority: "http://G.example.org/ganglia/" }
`,
    );
    startCollector(
      "Z",
      getRigHost(4).namespace,
      `
sources:
  - { name: above, type: ganglia-xml, every: 1s, address: "${BRIDGE_ADDRESS}:8661", tls: { cert: ${client.cert}, key: ${client.key}, ca: ${ca}, server-name: server } }
serve: { dump: "0.0.0.0:8661", query: "0.0.0.0:8662", allow: [10.77.0.0/24] }
`,
    );
    startCollector(
      "N",
      getRigHost(5).namespace,
      `
sources:
  - { name: rig, type: ganglia-xml, every: 1s, address: "${getRigHost(3).address}:8651" }
serve: { dump: "0.0.0.0:8661", query: "0.0.0.0:8662", allow: ["${getRigHost(0).address}/32"] }
`,
    );
    start(
      startGmetad(getRigHost(4).namespace, folder, { grid: "S", sources: { z: "127.0.0.1:8661" }, scalable: "off" }),
    );
    start(startGmetad(rig.bridge, folder, { grid: "U", sources: { x: "127.0.0.1:8661" } }));
    await eventually("three hosts with all their metrics everywhere", async () => {
      // Send repeatedly, because gmetric sends only once and a gmond that has not joined the group yet would miss the
      // packet.
      for (let i = 0; i < 3; i++) {
        const gmetricFields = { name: "room temp", value: `2${i}.5`, type: "float", units: "Celsius" };
        await runGmetric(getRigHost(i).namespace, gmondFile, gmetricFields);
      }
      for (const document of [await queryGmetadG("/"), await queryGrate("/"), await queryGrate("/", 8672)]) {
        const names = [...findElements(document, "HOST")].map(({ attributes }) => attributes.NAME);
        expect(names.sort()).toEqual(HOSTS);
        expect([...findElements(document, "METRIC")].length).toBe(3 * METRICS);
      }
    });
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  describe("gstat", () => {
    const gstat = (namespace: string, port: number, ...flags: string[]) =>
      runProcess(findProgram("gstat") ?? "gstat", ["-i", "127.0.0.1", "-p", String(port), ...flags], { namespace });
    const countLinesPerHost = (text: string) =>
      HOSTS.map((host) => text.split("\n").filter((line) => line.includes(host)).length);

    test("finds no live hosts in a real gmetad's output, whose attributes are in a different order", async () => {
      const run = await gstat(getRigHost(3).namespace, 8651, "-a");
      expect(run.stdout).toMatch(/Hosts: 0\n[\s\S]*Dead Hosts: 3\n/);
      expect(run.stdout).toContain("There are no hosts up at this time");
    });

    test.each<[string, string[]]>([
      ["with headings", ["-a"]],
      ["as a list", ["-a", "-l"]],
      ["on single lines", ["-a", "-1"]],
      ["as a list of single lines", ["-a", "-l", "-1"]],
      ["by address", ["-a", "-n"]],
      ["as a file for MPI", ["-a", "-m"]],
    ])("lists every live host %s", async (_name, flags) => {
      const run = await gstat(rig.bridge, 8661, ...flags);
      expect(run.code).toBe(0);
      expect(countLinesPerHost(run.stdout)).toEqual([1, 1, 1]);
      if (!flags.includes("-l") && !flags.includes("-m")) {
        expect(run.stdout).toMatch(/Name: the rig\n *Hosts: 3\nGexec Hosts: 0\n *Dead Hosts: 0\n/);
      }
    });

    test("lists Grate's hosts exactly as it lists gmond's", async () => {
      await eventually("the same list", async () => {
        const ours = (await gstat(rig.bridge, 8661, "-a", "-l", "-1")).stdout;
        const theirs = (await gstat(getRigHost(0).namespace, 8649, "-a", "-l", "-1")).stdout;
        expect(ours.trim().split("\n").sort()).toEqual(theirs.trim().split("\n").sort());
      });
    });

    test("counts each host's CPUs for MPI", async () => {
      const cpus = (await runProcess("nproc", ["--all"])).stdout.trim();
      const run = await gstat(rig.bridge, 8661, "-a", "-m");
      expect(run.stdout.trim().split("\n").sort()).toEqual(HOSTS.map((host) => `${host}:${cpus}`));
    });

    test("does not list any host as dead", async () => {
      expect(countLinesPerHost((await gstat(rig.bridge, 8661, "-d")).stdout)).toEqual([0, 0, 0]);
    });
  });

  describe("responses to ganglia-web's queries match gmetad's, element by element", () => {
    test.each([
      ["the front page", "/?filter=summary"],
      ["a cluster", `/${CLUSTER}`],
      ["a cluster's summary", `/${CLUSTER}?filter=summary`],
      ["a host", `/${CLUSTER}/${HOSTS[1]}`],
      ["search, views and checks", "/"],
      ["one metric", `/${CLUSTER}/${HOSTS[2]}/room temp`],
      ["an unknown host", `/${CLUSTER}/nosuch`],
      ["an unknown cluster", "/nosuch"],
    ])("%s: %s", async (_page, line) => {
      await expectSameResponse(queryGmetadG, queryGrate, line);
    });

    test.each(["/*/*/room temp", `/${CLUSTER}/nosuch`, "/nosuch", `/${CLUSTER}?filter=summary`, "//"])(
      "returns the same response over HTTP for %s",
      async (target) => {
        const [headers, bodies] = [new Set<string>(), [] as Element[]];
        await eventually("the same bodies", async () => {
          bodies.length = 0;
          for (const [host, port] of [[getRigHost(3).address, 8652] as const, ["127.0.0.1", 8662] as const]) {
            const text = await sendRequestIn(rig.bridge, host, port, `GET ${target} HTTP/1.0\r\n\r`);
            const end = text.indexOf("\r\n\r\n");
            for (const line of text.slice(0, end).split(/\r?\n/)) if (!line.startsWith("Server:")) headers.add(line);
            bodies.push(parseTree(text.slice(end + 4)));
          }
          const [theirs, ours] = bodies as [Element, Element];
          expect(normalizeElement(ours)).toEqual(normalizeElement(theirs));
        });
        expect([...headers].sort()).toEqual(
          [
            "HTTP/1.0 200 OK",
            "Access-Control-Allow-Origin: *",
            "Connection: close",
            "Content-Type: application/xml",
            "X-Content-Type-Options: nosniff",
          ].sort(),
        );
      },
    );

    test("reports ages within a few seconds of gmetad's", async () => {
      await eventually("the same ages", async () => {
        const fetchAges = async (sendQuery: typeof queryGrate) => {
          const metrics = [...findElements(await sendQuery(`/${CLUSTER}/${HOSTS[0]}`), "METRIC")];
          return new Map(metrics.map(({ attributes }) => [attributes.NAME, Number(attributes.TN)]));
        };
        const [theirs, ours] = [await fetchAges(queryGmetadG), await fetchAges(queryGrate)];
        for (const [name, age] of ours) {
          // The tolerance allows for gmetad's 2 s step, Grate's 1 s step, and two rounding errors in each.
          expect(Math.abs(age - (theirs.get(name) ?? Number.NaN)), name).toBeLessThanOrEqual(5);
        }
      });
    });
  });

  describe("hosts, values and summaries are passed on unchanged", () => {
    test("a gmetad polling the dump port gets the child grid's host count and sums", async () => {
      const getSummaries = (grid: Element | undefined) =>
        (normalizeElement(grid as Element) as Element).children
          .filter(({ name }) => name === "HOSTS" || name === "METRICS")
          .map(({ attributes }) => attributes);
      await eventually("the same summaries", async () => {
        const ours = async () => getSummaries([...findElements(await queryGrate("/?filter=summary"), "GRID")][0]);
        const before = await ours();
        const theirs = getSummaries([...findElements(await queryGmetadU("/G"), "GRID")][1]);
        expect(theirs.length).toBeGreaterThan(25);
        expect(theirs).toContainEqual({ UP: "3", DOWN: "0", SOURCE: "gmetad" });
        if (!isDeepStrictEqual(theirs, before)) expect(theirs).toEqual(await ours());
      });
    });

    test.each([`/${CLUSTER}`, `/${CLUSTER}?filter=summary`, `/${CLUSTER}/${HOSTS[0]}`])(
      "a gmetad with scalable off gets every host and value from the dump port: %s",
      async (line) => {
        const createQuerier = (port: number) => async (requestLine: string) =>
          parseTree(await sendRequestIn(rig.bridge, getRigHost(4).address, port, requestLine));
        await expectSameResponse(createQuerier(8662), createQuerier(8652), line, "clusters");
      },
    );

    test.each([`/${CLUSTER}`, `/${CLUSTER}?filter=summary`, `/${CLUSTER}/${HOSTS[0]}`])(
      "Grate gets every host and value from a gmetad: %s",
      async (line) => {
        await expectSameResponse(queryGmetadG, (requestLine) => queryGrate(requestLine, 8672), line);
      },
    );

    test("Grate gets every host and value from a remote Grate instance over TLS", async () => {
      const queryGrateZ = async (line: string) =>
        parseTree(await sendRequestIn(rig.bridge, getRigHost(4).address, 8662, line));
      await expectSameResponse(queryGrate, queryGrateZ, `/${CLUSTER}`, "clusters");
    });
  });

  describe("a peer that is not on the allow list", () => {
    test.each([
      ["the dump port", 8661, undefined],
      ["the query port", 8662, "/"],
    ])("receives no data from %s, while an allowed peer receives the document", async (_name, port, line) => {
      const queryFrom = (from: number) =>
        sendRequestIn(getRigHost(from).namespace, getRigHost(5).address, port, line).catch(
          (error: Error) => error.message,
        );
      await eventually("a response", async () => expect(await queryFrom(0)).toContain(`<HOST NAME="${HOSTS[0]}"`));
      for (const from of [1, 3]) expect(await queryFrom(from)).not.toContain("<");
    });
  });

  describe("a peer on another machine", () => {
    /** Reads the dump with openssl's own client. */
    const readDumpAs = async (identity: CertificateFiles | undefined) => {
      const own = identity === undefined ? [] : ["-cert", identity.cert, "-key", identity.key];
      const args = ["s_client", "-quiet", "-connect", `${BRIDGE_ADDRESS}:8661`, "-servername", "server", "-CAfile", ca];
      return runProcess(findProgram("openssl") ?? "openssl", [...args, "-verify_return_error", ...own], {
        namespace: getRigHost(4).namespace,
      });
    };

    test("receives the document over TLS with a certificate from the trusted CA", async () => {
      const run = await readDumpAs(client);
      expect([...findElements(parseTree(run.stdout), "HOST")].map(({ attributes }) => attributes.NAME).sort()).toEqual(
        HOSTS,
      );
    });

    test.each<[string, () => CertificateFiles | undefined]>([
      ["without a certificate", () => undefined],
      ["with a certificate from another CA", () => untrustedClient],
    ])("receives no data %s", async (_what, identity) => {
      expect((await readDumpAs(identity())).stdout).toBe("");
    });

    test("receives no data over plain TCP, unlike a local client", async () => {
      const request = "GET / HTTP/1.0\r\n\r";
      const plain = sendRequestIn(getRigHost(4).namespace, BRIDGE_ADDRESS, 8662, request).catch(() => "");
      expect(await plain).not.toContain("GANGLIA");
      expect(await sendRequestIn(rig.bridge, "127.0.0.1", 8662, "/")).toContain("</GANGLIA_XML>");
    });
  });
});

/**
 * Compares the responses of two servers. Values keep changing, so the first server is queried both before and after the
 * second, and either response may match.
 * @param scope "clusters" omits the surrounding GRID, which differs between servers
 */
async function expectSameResponse(
  first: (line: string) => Promise<Element>,
  second: (line: string) => Promise<Element>,
  line: string,
  scope: "whole" | "clusters" = "whole",
): Promise<void> {
  const selectScope = (document: Element) =>
    scope === "whole" ? normalizeElement(document) : [...findElements(document, "CLUSTER")].map(normalizeElement);
  await eventually(`the same response to ${line}`, async () => {
    // Send all requests at once, because values change between two requests on a busy machine.
    const [before, response, after] = await Promise.all([first(line), second(line), first(line)]);
    if (!isDeepStrictEqual(selectScope(response), selectScope(before)))
      expect(selectScope(response)).toEqual(selectScope(after));
  });
}

/**
 * Reduces an element to its comparable parts. gmond's disk I/O module initially reports "nan". gmetad's sum over all
 * hosts is then "nan", whereas Grate omits the value, and gmetad formats later sums with a number of decimals derived
 * from that string.
 */
function normalizeElement(element: Element): unknown {
  const plain = ({ name, attributes, children }: Element): Element => ({
    name,
    attributes: attributes.SUM === undefined ? attributes : { ...attributes, SUM: String(Number(attributes.SUM)) },
    children: children.filter((child) => child.attributes.SUM !== "nan").map(plain),
  });
  return toComparable(plain(element), ["TN"]);
}
