import { describe, expect, it } from "vitest";
import { collectorSchema } from "../../collector/config.js";

const QUERIES = { series: 50_000, samples: 7_000_000, steps: 11_000, time: 30_000 };

describe("defaults", () => {
  it("the defaults suit a 1,000-host cluster on one machine", () => {
    expect(collectorSchema.parse({})).toEqual({
      "window-memory": 256 * 2 ** 20,
      "spill-every": 600_000,
      "forget-after": 604_800_000,
      "ask-silent-hosts": true,
      sync: 1_000,
      labels: {},
      "host-names": { endings: [], domains: [], aliases: {} },
      pools: [],
      jobs: { keep: 90 * 86_400_000 },
      access: { admins: [], operators: [], users: ["*"], anonymous: "read" },
      limits: { clusters: 1_000, hosts: 65_536, metrics: 65_536, cells: 3_000_000, queries: QUERIES },
      serve: {
        dump: { host: "127.0.0.1", port: 8661 },
        query: { host: "127.0.0.1", port: 8662 },
        control: { host: "127.0.0.1", port: 8663 },
        allow: [],
        grid: "unspecified",
        names: [],
      },
      munge: { socket: "/run/munge/munge.socket.2", roles: false },
    });
  });
});

describe("valid input", () => {
  it.each<[name: string, input: object, expected: object]>([
    [
      "human-readable durations and sizes",
      { window: "2h30m", "window-memory": "1G" },
      { window: 9_000_000, "window-memory": 2 ** 30 },
    ],
    [
      "a single limit",
      { limits: { hosts: 10 } },
      { limits: { clusters: 1_000, hosts: 10, metrics: 65_536, cells: 3_000_000, queries: QUERIES } },
    ],
    ["a single address", { serve: { dump: "[::]:9000" } }, { serve: { dump: { host: "::", port: 9000 } } }],
    [
      "networks and addresses",
      { serve: { allow: ["10.0.0.0/16", "10.1.2.3", "fd00::/8", "::1"] } },
      { serve: { allow: ["10.0.0.0/16", "10.1.2.3", "fd00::/8", "::1"] } },
    ],
    [
      "the server's identity, like gmetad's gridname and authority",
      { serve: { grid: "Physics & co", authority: "https://monitor.example.org/ganglia/" } },
      { serve: { grid: "Physics & co", authority: "https://monitor.example.org/ganglia/" } },
    ],
    [
      "certificates for clients on other machines",
      { serve: { tls: { cert: "server.pem", key: "/etc/grate/server.key", ca: "/etc/grate/ca.pem" } } },
      { serve: { tls: { cert: "server.pem", key: "/etc/grate/server.key", ca: "/etc/grate/ca.pem" } } },
    ],
  ])("accepts %s", (_name, input, expected) => {
    expect(collectorSchema.parse(input)).toMatchObject(expected);
  });
});

describe("invalid input", () => {
  it.each<[input: object, message: string]>([
    [{ window: "10s" }, "10s is out of range"],
    [{ window: 3600 }, "expected a duration such as"],
    [{ "window-memory": "1M" }, "out of range, expected 16M to 1T"],
    [{ "window-memory": "much" }, '"much" is not a size'],
    [{ "spill-every": "1s" }, "1s is out of range"],
    [{ sync: "0s" }, "0s is out of range"],
    [{ limits: { clusters: 0 } }, "Too small"],
    [{ limits: { rows: 5 } }, "Unrecognized key"],
    [{ limits: { queries: { time: "1h" } } }, "out of range"],
    [
      { serve: { allow: ["example.org"] } },
      'expected an address or a network such as "10.0.0.7", "10.0.0.0/16" or "fd00::/8"',
    ],
    [{ serve: { allow: ["10.0.0.0/33"] } }, "expected an address or a network"],
    [{ serve: { dump: "8661" } }, '"8661" is not an address'],
    [{ serve: { control: "0.0.0.0:8663" } }, '"0.0.0.0:8663" is not a loopback address and requires serve.tls'],
    [{ serve: { control: "head:8663" } }, "tokens must not cross a network in plain text"],
    [{ serve: { grid: "" } }, 'it is empty, expected a name such as "Physics"'],
    [{ serve: { grid: "a\u0007b" } }, "it has a control character (code 7)"],
    [{ serve: { authority: "monitor.example.org" } }, "expected the URL of a web front-end such as"],
    [{ serve: { authority: "javascript:alert(1)" } }, "expected the URL of a web front-end such as"],
    [{ serve: { tls: { cert: "a.pem", key: "a.key" } } }, "expected the path of a PEM file"],
    [{ serve: { tls: { cert: "", key: "a.key", ca: "b" } } }, "expected the path of a PEM file"],
    [{ windows: "1h" }, "Unrecognized key"],
  ])("rejects %j and describes what was expected", (input, message) => {
    const result = collectorSchema.safeParse(input);
    expect(result.success).toBe(false);
    expect(result.error?.message).toContain(message.replaceAll('"', '\\"'));
  });
});
