/**
 * Tests grate-sensor's `hear`, `nodes`, `pick` and `page`. Hostile input is covered by
 * test/sensors/node/mutated-files.slow.test.ts.
 */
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
import { createHearingNode, sendDatagrams } from "../support/rig/hearing.js";
import { BRIDGE_ADDRESS, makeEmptyNamespace, makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess } from "../support/rig/process.js";
import { ensureSensorBinary } from "../support/rig/sensor.js";

type Node = ReturnType<typeof createHearingNode>;

const splitLines = (text: string) => text.split("\n").filter(Boolean);
const listNodeNames = async (node: Node) =>
  splitLines((await node.sensor("nodes")).stdout)
    .slice(1)
    .map((line) => line.split(" ")[0]);
/** Extracts the data embedded in the page: the host name, followed by one line per node. */
const extractPageData = (page: string) => splitLines(/<pre id="data">([^<]*)</.exec(page)?.[1] ?? "");

describeWithPeers("five nodes that listen to each other", ["ip", "unshare"], () => {
  const NODE_NAMES = ["lab1", "lab2", "lab3", "lab4", "lab5"];
  const folder = mkdtempSync(join(tmpdir(), "grate-hear-"));
  let rig: Rig;
  let nodes: Node[];
  let last: Node;
  let sensors: RunningProcess[];
  const fromRoot = (texts: string[]) => ({ address: BRIDGE_ADDRESS, port: 1023, texts });

  beforeAll(() => {
    rig = makeRig(5);
    nodes = rig.hosts.map(({ namespace }, i) => createHearingNode(namespace, folder, `lab${i + 1}`));
    last = nodes[4] as Node;
    writeFileSync(join(nodes[1]?.files ?? "", "metrics/gpu"), "max-age 1h\ngpu_free 3 GPUs\n");
    sensors = nodes.map((node) => node.start());
  });
  afterAll(async () => {
    await Promise.all(sensors.map((sensor) => sensor.stop()));
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("each node discovers all the others from inside its sandbox", async () => {
    for (const node of nodes)
      await eventually("five nodes", async () => expect(await listNodeNames(node)).toEqual(NODE_NAMES));
    const status = readFileSync(`/proc/${sensors[4]?.child.pid}/status`, "utf8");
    expect(status).toMatch(/^Uid:(\t65534){4}$.*^Seccomp:\t2$/ms);
    expect(statSync(join(last.files, "nodes")).mode & 0o777).toBe(0o644);
  });

  test("the last surviving node serves the last known state of four killed nodes, even after a restart", async () => {
    await Promise.all(sensors.map((sensor) => sensor.stop("SIGKILL")));
    // The restarted sensor reports this value, which distinguishes its datagrams from earlier ones.
    writeFileSync(join(last.files, "metrics/gpu"), "gpu_free 7 GPUs\n");
    sensors = [last.start()];
    const matchRow = (name: string, gpus: number) =>
      expect.stringMatching(`^${name}\t[\\d.]+\t\\d+\t\\d+\t${gpus}(\t|$)`);
    await eventually("the page", async () =>
      expect(extractPageData(await last.page())).toEqual([
        "lab5",
        ...[-1, 3, -1, -1, 7].map((n, i) => matchRow(`lab${i + 1}`, n)),
      ]),
    );
  });

  test("stops offering GPUs that are no longer being measured", async () => {
    rmSync(join(last.files, "metrics/gpu"));
    await eventually("unknown GPUs", async () =>
      expect(extractPageData(await last.page())[5]).toMatch(/^lab5\t.*\t-1$/),
    );
  });

  test("ignores datagrams that are malformed or come from an unprivileged port or another subnet", async () => {
    execFileSync("ip", ["-n", rig.bridge, "addr", "add", "10.77.1.1/24", "dev", "br0"]);
    // Without a return route, the kernel might drop the datagrams before the sensor's filter sees them.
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
        expect(await listNodeNames(last)).toContain("valid");
      },
      1000,
    );
    expect(await listNodeNames(last)).toEqual([...NODE_NAMES, "valid"]);
  });

  test("tracks at most 4,096 of 5,000 neighbours and logs one recommendation to use collectors", async () => {
    const all = Array.from({ length: 5000 }, (_, i) => `n${i}`);
    await eventually(
      "a full list",
      async () => {
        // The socket buffer is small, so only some of the datagrams get through in each round.
        const known = new Set(await listNodeNames(last));
        const texts = all.filter((name) => !known.has(name)).map((name) => `grate1 ${name} 1 8 1 1`);
        await sendDatagrams(rig.bridge, folder, [fromRoot(texts)]);
        expect(known.size).toBe(4096);
        expect(sensors[0]?.stderr().match(/use collectors/g)).toHaveLength(1);
      },
      1000,
    );
    expect(await listNodeNames(last)).toEqual(expect.arrayContaining(NODE_NAMES));
    expect((await last.sensor("nodes")).stderr).toContain("the list is full");
  });
});

describeWithPeers("a node's list of neighbours", ["ip", "unshare"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-heard-"));
  let machine: ReturnType<typeof makeEmptyNamespace>;
  let node: Node;
  /**
   * Writes the sensor's list of known nodes.
   * @param lines each in the form "name load cores MB GPUs ageS"
   */
  const writeNodeList = (lines: readonly string[]) => {
    const formatSender = (_: string, ageS: string) =>
      `10.0.0.7 ${Math.floor(systemClock.nowMs() / 1000) - Number(ageS)}`;
    const text = ["name", ...lines.map((line) => line.replace(/(-?\d+)$/, formatSender))].map((line) =>
      line.padEnd(95),
    );
    writeFileSync(join(node.files, "nodes"), `${text.join("\n")}\n`);
  };
  const LAB_NODES = [
    "lab10 0.00 8 900 - 0",
    "lab9.example.org 2.00 16 65536 0 0",
    "gpu01 4.00 8 8192 2 0",
    "gpu02 7.60 8 - 4 0",
    "dead 0.00 64 262144 8 10800",
  ];
  beforeAll(() => {
    machine = makeEmptyNamespace();
    node = createHearingNode(machine.namespace, folder, "lab10");
  });
  afterAll(() => {
    machine.remove();
    rmSync(folder, { recursive: true });
  });

  test("each command reports what is missing when `hear` is disabled", async () => {
    expect(await node.sensor("nodes")).toMatchObject({ code: 1, stderr: expect.stringContaining('"hear" is not set') });
    expect(await node.page()).toMatch(/^HTTP\/1.1 503 .*"hear" is not set/s);
    expect(await node.sensor("pick")).toMatchObject({ code: 3, stdout: "" });
  });

  test("`nodes` lists the nodes in natural order", async () => {
    writeNodeList(LAB_NODES);
    expect(splitLines((await node.sensor("nodes")).stdout)).toEqual([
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
    ["gpu[1-3]", 1, "", "no suitable host\n0 known\n"],
    [
      "-n 1000 --cores 9",
      1,
      "lab9.example.org\n",
      "only 1 suitable host, 1000 requested\n5 known, 1 silent, 3 with too",
    ],
    ["--gpus 5", 1, "", "5 known, 1 silent, 1 without GPU data, 3 with too few free GPUs\n"],
    ["--memory 1T", 1, "", "5 known, 1 silent, 1 without memory data, 3 with too little free memory\n"],
    ["--gpus 1 --collector 127.0.0.1", 0, "gpu01\n", "no collector responded; choosing by load alone"],
    ["--where up", 3, "", "--where requires a collector"],
    ["-n 0", 2, "", "-n must be 1 to 1000"],
    ["--memory 64", 2, "", "--memory must be a size"],
    ["--by core", 2, "", "--by must be cores|memory|random"],
    ["--cores", 2, "", "--cores requires a value"],
  ])("`pick %s` produces the expected output and exit code", async (args, code, stdout, stderr) => {
    writeNodeList(LAB_NODES);
    expect(await node.sensor("pick", ...args.split(" "))).toEqual({
      code,
      stdout,
      stderr: stderr === undefined ? "" : expect.stringContaining(stderr),
    });
  });

  test("consecutive picks vary the order so that users do not all get the least loaded host", async () => {
    writeNodeList(Array.from({ length: 100 }, (_, i) => `n${i} ${i / 10} 64 1 - 0`));
    expect(await node.sensor("pick", "-n", "100")).not.toEqual(await node.sensor("pick", "-n", "100"));
  });

  test.each([81, -3600])(
    "treats a node last seen %i s ago as silent and asks whether the sensor is running",
    async (ageS) => {
      writeNodeList([`lab10 0.00 8 900 - ${ageS}`]);
      expect(await node.sensor("nodes")).toMatchObject({ stderr: expect.stringContaining("is grate-sensor running?") });
      expect(extractPageData(await node.page())[1]).toMatch(/^lab10\t0.0\t8\t900\t-1\tsilent\t\d+$/);
      expect(await node.sensor("pick")).toMatchObject({ code: 3, stdout: "" });
    },
  );

  test("forgets a node after 10 days", async () => {
    writeNodeList([`kept 0.00 8 900 - ${9 * 86_400}`, `old 0.00 8 900 - ${10 * 86_400 + 1}`]);
    execFileSync("ip", ["-n", machine.namespace, "route", "add", "224.0.0.0/4", "dev", "lo", "src", "127.0.0.1"]);
    const sensor = node.start();
    onTestFinished(async () => void (await sensor.stop()));
    await eventually("a round", async () => expect(await listNodeNames(node)).toEqual(["kept", "lab10"]));
  });

  test("the page for 1,000 nodes with long names is under 60 kB", async () => {
    writeNodeList(
      Array.from({ length: 1000 }, (_, i) => `node${i}.cluster.example 100.25 128 515000 4 ${i % 2 ? 0 : 3600}`),
    );
    const page = await node.page();
    expect(extractPageData(page)).toHaveLength(1001);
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
  ])("the status page returns the expected response to request %#", async (request, response) => {
    writeNodeList(LAB_NODES);
    expect(await node.page(request)).toMatch(response);
  });

  describe("pick with a collector", () => {
    const HOST = '{"name":"gpu23","address":"fd00::23","slots":8,"cluster":"lab","load":0.1,"cores":32}';
    const createResponse = (hosts: string) =>
      `{"grate":2,\n"hosts":[${hosts}],\n"summary":"2 hosts",\n"excluded":{}}\n`;
    async function pick(response: string, ...args: string[]) {
      let request = "";
      const server = createServer((socket) =>
        socket.once("data", (data) => {
          request = String(data);
          socket.end(response);
        }),
      );
      await once(server.listen(0, "127.0.0.1"), "listening");
      onTestFinished(() => void server.close());
      const collector = `127.0.0.1:${(server.address() as AddressInfo).port}`;
      // With --where, pick does not fall back to data that this machine has received.
      const result = await runProcess(ensureSensorBinary(), [
        "pick",
        "--collector",
        collector,
        "--where",
        "a<1",
        ...args,
      ]);
      return { ...result, request };
    }

    test("sends all options and prints the response", async () => {
      expect(await pick(createResponse(HOST), "a*", "b", "-n", "2", "--memory", "1g", "--format", "mpi")).toEqual({
        request: "grate:2/pick?count=2&memory=1024&where=a%3C1&hosts=a%2A%2Cb&whole=yes\n",
        code: 1,
        stdout: "gpu23:8\n",
        stderr: "grate-sensor: only 1 suitable host, 2 requested\n2 hosts\n",
      });
    });

    test.each<[what: string, response: string, code: number]>([
      ["a host name that looks like an ssh option", createResponse(HOST.replace("gpu23", "-oProxyCommand")), 3],
      ["a truncated response", createResponse(HOST).slice(0, -3), 3],
      ["a busy collector", '{"grate":2,"error":{"code":"busy","message":"later"}}\n', 3],
      ["a rejected request", '{"grate":2,"error":{"code":"bad-request","message":"no \\"a\\""}}\n', 2],
    ])("does not print a host after %s", async (_, response, code) => {
      expect(await pick(response)).toMatchObject({ code, stdout: "" });
    });
  });
});
