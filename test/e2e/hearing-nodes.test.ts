/** grate-sensor's `hear`, `nodes`, `pick` and `page`. test/sensors/node/mutated-files.slow.test.ts has their hostile input. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { hearingNode, sendDatagrams } from "../support/rig/hearing.js";
import { BRIDGE_ADDRESS, makeEmptyNamespace, makeRig, type Rig } from "../support/rig/namespaces.js";
import { type Running, runProcess } from "../support/rig/process.js";
import { sensorProgram } from "../support/rig/sensor.js";

type Node = ReturnType<typeof hearingNode>;

const linesOf = (text: string) => text.split("\n").filter(Boolean);
const namesAt = async (node: Node) =>
  linesOf((await node.sensor("nodes")).stdout)
    .slice(1)
    .map((line) => line.split(" ")[0]);
/** The page's data: the name of its host, then a line for each node. */
const dataOf = (page: string) => linesOf(/<pre id="data">([^<]*)</.exec(page)?.[1] ?? "");

describeWithPeers("five nodes that hear each other", ["ip", "unshare"], () => {
  const FIVE = ["lab1", "lab2", "lab3", "lab4", "lab5"];
  const folder = mkdtempSync(join(tmpdir(), "grate-hear-"));
  let rig: Rig;
  let nodes: Node[];
  let last: Node;
  let sensors: Running[];
  const fromRoot = (texts: string[]) => ({ address: BRIDGE_ADDRESS, port: 1023, texts });

  beforeAll(() => {
    rig = makeRig(5);
    nodes = rig.hosts.map(({ namespace }, i) => hearingNode(namespace, folder, `lab${i + 1}`));
    last = nodes[4] as Node;
    writeFileSync(join(nodes[1]?.files ?? "", "metrics/gpu"), "max-age 1h\ngpu_free 3 GPUs\n");
    sensors = nodes.map((node) => node.start());
  });
  afterAll(async () => {
    await Promise.all(sensors.map((sensor) => sensor.end()));
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("each knows them all, from inside the sandbox", async () => {
    for (const node of nodes) await eventually("five nodes", async () => expect(await namesAt(node)).toEqual(FIVE));
    const status = readFileSync(`/proc/${sensors[4]?.child.pid}/status`, "utf8");
    expect(status).toMatch(/^Uid:(\t65534){4}$.*^Seccomp:\t2$/ms);
    expect(statSync(join(last.files, "nodes")).mode & 0o777).toBe(0o644);
  });

  test("after four are killed, the last one serves the page with the last state of all, also after its restart", async () => {
    await Promise.all(sensors.map((sensor) => sensor.end("SIGKILL")));
    // The restarted sensor reports this, which tells its datagrams from earlier ones.
    writeFileSync(join(last.files, "metrics/gpu"), "gpu_free 7 GPUs\n");
    sensors = [last.start()];
    const row = (name: string, gpus: number) => expect.stringMatching(`^${name}\t[\\d.]+\t\\d+\t\\d+\t${gpus}(\t|$)`);
    await eventually("the page", async () =>
      expect(dataOf(await last.page())).toEqual(["lab5", ...[-1, 3, -1, -1, 7].map((n, i) => row(`lab${i + 1}`, n))]),
    );
  });

  test("GPUs that are no longer measured are no longer offered", async () => {
    rmSync(join(last.files, "metrics/gpu"));
    await eventually("unknown GPUs", async () => expect(dataOf(await last.page())[5]).toMatch(/^lab5\t.*\t-1$/));
  });

  test("datagrams from a user's port or another subnet, and malformed ones, change nothing", async () => {
    execFileSync("ip", ["-n", rig.bridge, "addr", "add", "10.77.1.1/24", "dev", "br0"]);
    // Without a route back, the kernel might drop them before the sensor's filter does.
    execFileSync("ip", ["-n", rig.hosts[4]?.namespace ?? "", "route", "add", "10.77.1.0/24", "dev", "eth0"]);
    const names = ["\u001b[2J", "<b>", "-oProxyCommand=x", "a:b", "é", "a\0b", "x".repeat(42)];
    const numbers = ["1 8 1", "1 8 1 1 1", "-1 8 1 1", "nan 8 1 1", "1 0 1 1", "1 - 1 1", "1 8 123456789 1"];
    const malformed = [
      "",
      "grate1",
      "grate2 other 1 8 1 1",
      `grate1 long 1 8 1 1${" ".repeat(100)}x`,
      ...names.map((name) => `grate1 ${name} 1 8 1 1`),
      ...numbers.map((text) => `grate1 numbers ${text}`),
    ];
    await eventually(
      "the valid datagram that follows them",
      async () => {
        await sendDatagrams(rig.bridge, folder, [
          { address: BRIDGE_ADDRESS, port: 1024, texts: ["grate1 user 1 8 1 1"] },
          { address: "10.77.1.1", port: 864, texts: ["grate1 far 1 8 1 1"] },
          fromRoot([...malformed, "grate1 valid 1.5 8 2048 -\n"]),
        ]);
        expect(await namesAt(last)).toContain("valid");
      },
      1000,
    );
    expect(await namesAt(last)).toEqual([...FIVE, "valid"]);
  });

  test("of 5,000 neighbours it keeps 4,096, and recommends collectors once", async () => {
    const all = Array.from({ length: 5000 }, (_, i) => `n${i}`);
    await eventually(
      "a full list",
      async () => {
        // A small socket buffer takes only some of them in each round.
        const known = new Set(await namesAt(last));
        const texts = all.filter((name) => !known.has(name)).map((name) => `grate1 ${name} 1 8 1 1`);
        await sendDatagrams(rig.bridge, folder, [fromRoot(texts)]);
        expect(known.size).toBe(4096);
        expect(sensors[0]?.stderr().match(/use collectors/g)).toHaveLength(1);
      },
      1000,
    );
    expect(await namesAt(last)).toEqual(expect.arrayContaining(FIVE));
    expect((await last.sensor("nodes")).stderr).toContain("the list is full");
  });
});

describeWithPeers("what a node has heard", ["ip", "unshare"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-heard-"));
  let place: ReturnType<typeof makeEmptyNamespace>;
  let node: Node;
  /** @param lines "name load cores MB GPUs ageS" */
  const write = (lines: readonly string[]) => {
    const heard = (_: string, ageS: string) => `10.0.0.7 ${Math.floor(systemClock.nowMs() / 1000) - Number(ageS)}`;
    const text = ["name", ...lines.map((line) => line.replace(/(-?\d+)$/, heard))].map((line) => line.padEnd(95));
    writeFileSync(join(node.files, "nodes"), `${text.join("\n")}\n`);
  };
  const LAB = [
    "lab10 0.00 8 900 - 0",
    "lab9.example.org 2.00 16 65536 0 0",
    "gpu01 4.00 8 8192 2 0",
    "gpu02 7.60 8 - 4 0",
    "dead 0.00 64 262144 8 10800",
  ];
  beforeAll(() => {
    place = makeEmptyNamespace();
    node = hearingNode(place.namespace, folder, "lab10");
  });
  afterAll(() => {
    place.remove();
    rmSync(folder, { recursive: true });
  });

  test("without `hear`, each command says what is missing", async () => {
    expect(await node.sensor("nodes")).toMatchObject({ code: 1, stderr: expect.stringContaining('"hear" is not set') });
    expect(await node.page()).toMatch(/^HTTP\/1.1 503 .*"hear" is not set/s);
    expect(await node.sensor("pick")).toMatchObject({ code: 3, stdout: "" });
  });

  test("`nodes` lists them in natural order", async () => {
    write(LAB);
    expect(linesOf((await node.sensor("nodes")).stdout)).toEqual([
      "HOST                LOAD  CORES   FREE MEM  FREE GPUS  STATE",
      "dead                 0.0     64      256 G          8  silent for 3 h",
      "gpu01                4.0      8        8 G          2  up",
      "gpu02                7.6      8          -          4  up",
      "lab9.example.org     2.0     16       64 G          0  up",
      "lab10                0.0      8      900 M          -  up",
    ]);
  });

  test.each<[args: string, code: number, stdout: string, stderr?: string]>([
    ["--gpus 1", 0, "gpu01\n"],
    ["--gpus 1 --format addresses", 0, "10.0.0.7\n"],
    ["--memory 8.5G", 0, "lab9.example.org\n"],
    ["-n 2 --by memory --format hostfile", 0, "lab9.example.org slots=14\ngpu01 slots=4\n"],
    ["-n 2 --by cores --cores 4 --format mpi", 0, "lab9.example.org:4,lab10:4\n"],
    ["lab9", 0, "lab9.example.org\n"],
    ["d* l?b1*", 0, "lab10\n"],
    ["x,gpu[00,01-03]", 0, "gpu01\n"],
    ["gpu[1-3]", 1, "", "no suitable host\n0 heard\n"],
    [
      "-n 1000 --cores 9",
      1,
      "lab9.example.org\n",
      "only 1 suitable host, 1000 requested\n5 heard, 1 silent, 3 with too",
    ],
    ["--gpus 5", 1, "", "5 heard, 1 silent, 1 without GPU data, 3 with too few free GPUs\n"],
    ["--memory 1T", 1, "", "5 heard, 1 silent, 1 without memory data, 3 with too little free memory\n"],
    ["--gpus 1 --collector 127.0.0.1", 0, "gpu01\n", "no collector responds; choosing by load alone"],
    ["--where up", 3, "", "--where needs one"],
    ["-n 0", 2, "", "-n must be 1 to 1000"],
    ["--memory 64", 2, "", "--memory must be a size"],
    ["--by core", 2, "", "--by must be cores|memory|random"],
    ["--cores", 2, "", "--cores needs a value"],
  ])("pick %s", async (args, code, stdout, stderr) => {
    write(LAB);
    expect(await node.sensor("pick", ...args.split(" "))).toEqual({
      code,
      stdout,
      stderr: stderr === undefined ? "" : expect.stringContaining(stderr),
    });
  });

  test("people who ask one after the other get different orders, not all the least loaded host", async () => {
    write(Array.from({ length: 100 }, (_, i) => `n${i} ${i / 10} 64 1 - 0`));
    expect(await node.sensor("pick", "-n", "100")).not.toEqual(await node.sensor("pick", "-n", "100"));
  });

  test.each([81, -3600])("a node heard %i s ago is silent; if all are, the sensor is not running", async (ageS) => {
    write([`lab10 0.00 8 900 - ${ageS}`]);
    expect(await node.sensor("nodes")).toMatchObject({ stderr: expect.stringContaining("is grate-sensor running?") });
    expect(dataOf(await node.page())[1]).toMatch(/^lab10\t0.0\t8\t900\t-1\tsilent\t\d+$/);
    expect(await node.sensor("pick")).toMatchObject({ code: 3, stdout: "" });
  });

  test("a node is forgotten after 10 days", async () => {
    write([`kept 0.00 8 900 - ${9 * 86_400}`, `old 0.00 8 900 - ${10 * 86_400 + 1}`]);
    execFileSync("ip", ["-n", place.namespace, "route", "add", "224.0.0.0/4", "dev", "lo", "src", "127.0.0.1"]);
    const sensor = node.start();
    onTestFinished(async () => void (await sensor.end()));
    await eventually("a round", async () => expect(await namesAt(node)).toEqual(["kept", "lab10"]));
  });

  test("the page of 1,000 nodes with long names is below 60 kB", async () => {
    write(Array.from({ length: 1000 }, (_, i) => `node${i}.cluster.example 100.25 128 515000 4 ${i % 2 ? 0 : 3600}`));
    const page = await node.page();
    expect(dataOf(page)).toHaveLength(1001);
    expect(page.length).toBeLessThan(60_000);
  });

  test.each<[request: string, response: RegExp]>([
    ["GET /?x HTTP/1.0\n\n", /^HTTP\/1.1 200 .*<\/html>\n$/s],
    ["HEAD / HTTP/1.1\r\nHost: lab10:8664\r\n\r\n", /^HTTP\/1.1 200 .*\r\n\r\n$/s],
    ["GET / HTTP/1.1\r\nHost: [::1]:8664\r\n\r\n", /^HTTP\/1.1 200 /],
    ["GET / HTTP/1.1\r\nhost: lab10.evil.example\r\n\r\n", /^HTTP\/1.1 403 /],
    ["GET /../etc/passwd HTTP/1.1\r\n\r\n", /^HTTP\/1.1 404 /],
    ["POST / HTTP/1.1\r\n\r\n", /^HTTP\/1.1 405 /],
    ["GET / HTTP/1.1\r\n", /^HTTP\/1.1 400 /],
    ["\n\n", /^HTTP\/1.1 400 /],
    ["x".repeat(20_000), /^HTTP\/1.1 431 /],
  ])("page, request %#", async (request, response) => {
    write(LAB);
    expect(await node.page(request)).toMatch(response);
  });

  describe("pick with a collector", () => {
    const HOST = '{"name":"gpu23","address":"fd00::23","slots":8,"cluster":"lab","load":0.1,"cores":32}';
    const answerWith = (hosts: string) => `{"grate":2,\n"hosts":[${hosts}],\n"summary":"2 hosts",\n"excluded":{}}\n`;
    async function pick(answer: string, ...args: string[]) {
      let request = "";
      const server = createServer((socket) =>
        socket.once("data", (data) => {
          request = String(data);
          socket.end(answer);
        }),
      );
      await once(server.listen(0, "127.0.0.1"), "listening");
      onTestFinished(() => void server.close());
      const collector = `127.0.0.1:${(server.address() as AddressInfo).port}`;
      // With --where, there is no fallback on what this machine may have heard.
      const result = await runProcess(sensorProgram(), ["pick", "--collector", collector, "--where", "a<1", ...args]);
      return { ...result, request };
    }

    test("sends all options, and prints the answer", async () => {
      expect(await pick(answerWith(HOST), "a*", "b", "-n", "2", "--memory", "1g", "--format", "mpi")).toEqual({
        request: "grate:2/pick?count=2&memory=1024&where=a%3C1&hosts=a%2A%2Cb&whole=yes\n",
        code: 1,
        stdout: "gpu23:8\n",
        stderr: "grate-sensor: only 1 suitable host, 2 requested\n2 hosts\n",
      });
    });

    test.each<[what: string, answer: string, code: number]>([
      ["an option of ssh as a name", answerWith(HOST.replace("gpu23", "-oProxyCommand")), 3],
      ["half an answer", answerWith(HOST).slice(0, -3), 3],
      ["a busy collector", '{"grate":2,"error":{"code":"busy","message":"later"}}\n', 3],
      ["a rejected request", '{"grate":2,"error":{"code":"bad-request","message":"no \\"a\\""}}\n', 2],
    ])("prints no host after %s", async (_, answer, code) => {
      expect(await pick(answer)).toMatchObject({ code, stdout: "" });
    });
  });
});
