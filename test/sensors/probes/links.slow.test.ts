import { expect, it } from "vitest";
import { describeNodeProbe } from "./support.js";

const PORTS = "eno1 eno2 ens2np0 mlx5_0/1 mlx5_1/1";

describeNodeProbe("links", (read) => {
  it.each([
    ["first", { net_ports: PORTS, net_speed: 25 + 100 + 200, net_lost: 3 }],
    ["no-subnet-manager", { net_ports: PORTS, net_speed: 25 + 100, net_lost: 0 }],
    ["omni-path", { net_ports: "eth0 hfi1_0/1", net_speed: 10 + 100, net_lost: 0 }],
    ["garbled", { net_ports: "eth0 eth1 eth2 mlx4_0/1 mlx4_1/1 mlx4_2/1 mlx4_3/1", net_speed: 0.1, net_lost: 3 }],
    ["virtual-machine", {}],
  ])("reads the %s fixture", async (tree, expected) => {
    expect(await read([`links/${tree}`])).toEqual([expected]);
  });

  it("reads at most 32 ports", async () => {
    const ports = Array.from({ length: 32 }, (_, i) => `p${String(i).padStart(2, "0")}`);
    expect(await read(["links/many-ports"])).toEqual([{ net_ports: ports.join(" "), net_speed: 32, net_lost: 0 }]);
  });

  it("excludes ports whose counters were reset from the error count", async () => {
    const [, ...values] = await read(["links/first", ["links/second", 20_000], ["links/reset", 40_000]]);
    expect(values).toEqual([
      { net_ports: PORTS, net_speed: 25 + 100 + 200, net_lost: 7, net_errors: (60 + 30 + 30) / 20 },
      { net_ports: PORTS, net_speed: 25 + 100 + 50, net_lost: 0, net_errors: 30 / 20 },
    ]);
  });

  it("checks for new network interfaces every five minutes", async () => {
    const values = await read(["links/first", ["links/omni-path", 299_999], ["links/omni-path", 300_000]]);
    expect(values.map((reading) => reading?.["net_ports"])).toEqual([PORTS, undefined, "eth0 hfi1_0/1"]);
  });
});
