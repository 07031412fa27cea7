/**
 * Clients of gmetad can read Grate: gstat, another gmetad, the queries of ganglia-web, and a peer on another machine over TLS.
 * All answers are compared with those of a real gmetad that polls the same gmonds at the same time.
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
import { comparable, type Element, elements, tree } from "../support/ganglia-tree.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { gmetric, gmondConfig, startGmondGroup } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig, type Rig } from "../support/rig/namespaces.js";
import { type Running, runProcess } from "../support/rig/process.js";
import { ask } from "../support/rig/request.js";

const HOSTS = ["10.77.0.11", "10.77.0.12", "10.77.0.13"];
const CLUSTER = "the rig";
/** gmond sends 39 metrics of each host, and we add one with gmetric. */
const METRICS = 40;

describeWithPeers("Ganglia's own clients", ["gmond", "gmetric", "gmetad", "gstat", "openssl", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-clients-"));
  const running: Running[] = [];
  let rig: Rig;
  let client: CertificateFiles;
  let stranger: CertificateFiles;
  let ca: string;

  const place = (number: number) => rig.hosts[number] as Rig["hosts"][number];
  const start = (process: Running) => {
    running.push(process);
    return process;
  };
  const askGmetadG = async (line: string) => tree(await ask(rig.bridge, place(3).address, 8652, line));
  const askGmetadU = async (line: string) => tree(await ask(rig.bridge, "127.0.0.1", 8652, line));
  const askUs = async (line: string, port = 8662) => tree(await ask(rig.bridge, "127.0.0.1", port, line));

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
    stranger = makeAuthority(folder, "theirs").sign("client");

    const gmondFile = gmondConfig(folder, CLUSTER);
    running.push(...(await startGmondGroup(rig, rig.hosts.slice(0, 3), gmondFile)));
    start(startGmetad(place(3).namespace, folder, { grid: "G", sources: { rig: `${place(0).address}:8649` } }));
    startCollector(
      "X",
      rig.bridge,
      `
sources:
  - { name: rig, type: ganglia-xml, every: 1s, address: "${place(0).address}:8649" }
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
  - { name: gmetad, type: ganglia-xml, every: 1s, address: "${place(3).address}:8651" }
serve: { dump: "127.0.0.1:8671", query: "127.0.0.1:8672", control: "127.0.0.1:8673", grid: G, authority: "http://G.example.org/ganglia/" }
`,
    );
    startCollector(
      "Z",
      place(4).namespace,
      `
sources:
  - { name: above, type: ganglia-xml, every: 1s, address: "${BRIDGE_ADDRESS}:8661", tls: { cert: ${client.cert}, key: ${client.key}, ca: ${ca}, server-name: server } }
serve: { dump: "0.0.0.0:8661", query: "0.0.0.0:8662", allow: [10.77.0.0/24] }
`,
    );
    startCollector(
      "N",
      place(5).namespace,
      `
sources:
  - { name: rig, type: ganglia-xml, every: 1s, address: "${place(3).address}:8651" }
serve: { dump: "0.0.0.0:8661", query: "0.0.0.0:8662", allow: ["${place(0).address}/32"] }
`,
    );
    start(startGmetad(place(4).namespace, folder, { grid: "S", sources: { z: "127.0.0.1:8661" }, scalable: "off" }));
    start(startGmetad(rig.bridge, folder, { grid: "U", sources: { x: "127.0.0.1:8661" } }));
    await eventually("three hosts with all their metrics everywhere", async () => {
      // Repeated, because a gmond that has not joined the group yet misses what gmetric sends only once.
      for (let i = 0; i < 3; i++) {
        const words = { name: "room temp", value: `2${i}.5`, type: "float", units: "Celsius" };
        await gmetric(place(i).namespace, gmondFile, words);
      }
      for (const document of [await askGmetadG("/"), await askUs("/"), await askUs("/", 8672)]) {
        const names = [...elements(document, "HOST")].map(({ attributes }) => attributes.NAME);
        expect(names.sort()).toEqual(HOSTS);
        expect([...elements(document, "METRIC")].length).toBe(3 * METRICS);
      }
    });
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.end();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  describe("gstat", () => {
    const gstat = (namespace: string, port: number, ...flags: string[]) =>
      runProcess(findProgram("gstat") ?? "gstat", ["-i", "127.0.0.1", "-p", String(port), ...flags], { namespace });
    const listed = (text: string) => HOSTS.map((host) => text.split("\n").filter((line) => line.includes(host)).length);

    test("finds no host up at a real gmetad, whose attributes have a different order", async () => {
      const run = await gstat(place(3).namespace, 8651, "-a");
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
      expect(listed(run.stdout)).toEqual([1, 1, 1]);
      if (!flags.includes("-l") && !flags.includes("-m")) {
        expect(run.stdout).toMatch(/Name: the rig\n *Hosts: 3\nGexec Hosts: 0\n *Dead Hosts: 0\n/);
      }
    });

    test("lists our hosts exactly like those of gmond", async () => {
      await eventually("the same list", async () => {
        const ours = (await gstat(rig.bridge, 8661, "-a", "-l", "-1")).stdout;
        const theirs = (await gstat(place(0).namespace, 8649, "-a", "-l", "-1")).stdout;
        expect(ours.trim().split("\n").sort()).toEqual(theirs.trim().split("\n").sort());
      });
    });

    test("counts CPUs of each host for MPI", async () => {
      const cpus = (await runProcess("nproc", ["--all"])).stdout.trim();
      const run = await gstat(rig.bridge, 8661, "-a", "-m");
      expect(run.stdout.trim().split("\n").sort()).toEqual(HOSTS.map((host) => `${host}:${cpus}`));
    });

    test("lists no host as dead", async () => {
      expect(listed((await gstat(rig.bridge, 8661, "-d")).stdout)).toEqual([0, 0, 0]);
    });
  });

  describe("queries of ganglia-web are answered as by gmetad, element by element", () => {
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
      await sameAs(askGmetadG, askUs, line);
    });

    test.each(["/*/*/room temp", `/${CLUSTER}/nosuch`, "/nosuch", `/${CLUSTER}?filter=summary`, "//"])(
      "also over HTTP: %s",
      async (target) => {
        const [headers, bodies] = [new Set<string>(), [] as Element[]];
        await eventually("the same bodies", async () => {
          bodies.length = 0;
          for (const [host, port] of [[place(3).address, 8652] as const, ["127.0.0.1", 8662] as const]) {
            const text = await ask(rig.bridge, host, port, `GET ${target} HTTP/1.0\r\n\r`);
            const end = text.indexOf("\r\n\r\n");
            for (const line of text.slice(0, end).split(/\r?\n/)) if (!line.startsWith("Server:")) headers.add(line);
            bodies.push(tree(text.slice(end + 4)));
          }
          const [theirs, ours] = bodies as [Element, Element];
          expect(compared(ours)).toEqual(compared(theirs));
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

    test("ages differ from gmetad's by a few seconds at most", async () => {
      await eventually("the same ages", async () => {
        const ages = async (askIt: typeof askUs) => {
          const metrics = [...elements(await askIt(`/${CLUSTER}/${HOSTS[0]}`), "METRIC")];
          return new Map(metrics.map(({ attributes }) => [attributes.NAME, Number(attributes.TN)]));
        };
        const [theirs, ours] = [await ages(askGmetadG), await ages(askUs)];
        for (const [name, age] of ours) {
          // Its step is 2 s, ours 1 s, and each rounds twice.
          expect(Math.abs(age - (theirs.get(name) ?? Number.NaN)), name).toBeLessThanOrEqual(5);
        }
      });
    });
  });

  describe("hosts, values and summaries are passed on unchanged", () => {
    test("from our dump port to a gmetad, which keeps the number of hosts and the sums of a child grid", async () => {
      const summariesOf = (grid: Element | undefined) =>
        (compared(grid as Element) as Element).children
          .filter(({ name }) => name === "HOSTS" || name === "METRICS")
          .map(({ attributes }) => attributes);
      await eventually("the same summaries", async () => {
        const ours = async () => summariesOf([...elements(await askUs("/?filter=summary"), "GRID")][0]);
        const before = await ours();
        const theirs = summariesOf([...elements(await askGmetadU("/G"), "GRID")][1]);
        expect(theirs.length).toBeGreaterThan(25);
        expect(theirs).toContainEqual({ UP: "3", DOWN: "0", SOURCE: "gmetad" });
        if (!isDeepStrictEqual(theirs, before)) expect(theirs).toEqual(await ours());
      });
    });

    test.each([`/${CLUSTER}`, `/${CLUSTER}?filter=summary`, `/${CLUSTER}/${HOSTS[0]}`])(
      "from our dump port to a gmetad with scalable off, which keeps every host and value: %s",
      async (line) => {
        const askFrom = (port: number) => async (asked: string) =>
          tree(await ask(rig.bridge, place(4).address, port, asked));
        await sameAs(askFrom(8662), askFrom(8652), line, "clusters");
      },
    );

    test.each([`/${CLUSTER}`, `/${CLUSTER}?filter=summary`, `/${CLUSTER}/${HOSTS[0]}`])(
      "from a gmetad to us: %s",
      async (line) => {
        await sameAs(askGmetadG, (asked) => askUs(asked, 8672), line);
      },
    );

    test("from us to us on another machine, over TLS", async () => {
      const askZ = async (line: string) => tree(await ask(rig.bridge, place(4).address, 8662, line));
      await sameAs(askUs, askZ, `/${CLUSTER}`, "clusters");
    });
  });

  describe("a peer that is not on the list of allowed ones", () => {
    test.each([
      ["the dump port", 8661, undefined],
      ["the query port", 8662, "/"],
    ])("gets not one byte from %s, one that is on it gets the document", async (_name, port, line) => {
      const answered = (from: number) =>
        ask(place(from).namespace, place(5).address, port, line).catch((error: Error) => error.message);
      await eventually("an answer", async () => expect(await answered(0)).toContain(`<HOST NAME="${HOSTS[0]}"`));
      for (const from of [1, 3]) expect(await answered(from)).not.toContain("<");
    });
  });

  describe("a peer on another machine", () => {
    /** openssl's own client reads the dump. */
    const dumpBy = async (identity: CertificateFiles | undefined) => {
      const own = identity === undefined ? [] : ["-cert", identity.cert, "-key", identity.key];
      const args = ["s_client", "-quiet", "-connect", `${BRIDGE_ADDRESS}:8661`, "-servername", "server", "-CAfile", ca];
      return runProcess(findProgram("openssl") ?? "openssl", [...args, "-verify_return_error", ...own], {
        namespace: place(4).namespace,
      });
    };

    test("with a certificate of our authority gets the document over TLS", async () => {
      const run = await dumpBy(client);
      expect([...elements(tree(run.stdout), "HOST")].map(({ attributes }) => attributes.NAME).sort()).toEqual(HOSTS);
    });

    test.each<[string, () => CertificateFiles | undefined]>([
      ["without a certificate", () => undefined],
      ["with a certificate of another authority", () => stranger],
    ])("%s gets nothing", async (_what, identity) => {
      expect((await dumpBy(identity())).stdout).toBe("");
    });

    test("that uses plain TCP gets nothing, unlike this machine", async () => {
      const request = "GET / HTTP/1.0\r\n\r";
      const plain = ask(place(4).namespace, BRIDGE_ADDRESS, 8662, request).catch(() => "");
      expect(await plain).not.toContain("GANGLIA");
      expect(await ask(rig.bridge, "127.0.0.1", 8662, "/")).toContain("</GANGLIA_XML>");
    });
  });
});

/**
 * Values change while we ask, so the second answer must equal the first server's answer either just before or just after it.
 * @param scope "clusters" omits the surrounding GRID, which is different for each server
 */
async function sameAs(
  first: (line: string) => Promise<Element>,
  second: (line: string) => Promise<Element>,
  line: string,
  scope: "whole" | "clusters" = "whole",
): Promise<void> {
  const look = (document: Element) =>
    scope === "whole" ? compared(document) : [...elements(document, "CLUSTER")].map(compared);
  await eventually(`the same answer to ${line}`, async () => {
    // All at once, because values change between two requests on a busy machine.
    const [before, answer, after] = await Promise.all([first(line), second(line), first(line)]);
    if (!isDeepStrictEqual(look(answer), look(before))) expect(look(answer)).toEqual(look(after));
  });
}

/**
 * gmond's module for disk traffic initially reports "nan". gmetad's sum of all hosts then is "nan", whereas ours omits the
 * value; and gmetad writes later sums with as many decimals as that word has.
 */
function compared(element: Element): unknown {
  const plain = ({ name, attributes, children }: Element): Element => ({
    name,
    attributes: attributes.SUM === undefined ? attributes : { ...attributes, SUM: String(Number(attributes.SUM)) },
    children: children.filter((child) => child.attributes.SUM !== "nan").map(plain),
  });
  return comparable(plain(element), ["TN"]);
}
