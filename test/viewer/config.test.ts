import { describe, expect, test } from "vitest";
import { viewerSchema } from "../../viewer/config.js";

describe("viewer configuration", () => {
  test("defaults to the standard ports on loopback", () => {
    expect(viewerSchema.parse(undefined)).toEqual({
      listen: { host: "127.0.0.1", port: 8660 },
      collector: { host: "127.0.0.1", port: 8662 },
      control: { host: "127.0.0.1", port: 8663 },
      processes: true,
      names: [],
    });
  });

  test("explicit settings override the defaults", () => {
    const config = viewerSchema.parse({ listen: "[::]:80", collector: "col:8662", names: ["mon.example.org"] });
    expect(config.listen).toEqual({ host: "::", port: 80 });
    expect(config.collector).toEqual({ host: "col", port: 8662 });
    expect(config.names).toEqual(["mon.example.org"]);
  });

  test.each([
    ["an unknown key", { port: 80 }, /port/],
    ["an address without a port", { listen: "127.0.0.1" }, /not an address/],
    ["an invalid name", { names: ["http://mon/"] }, /expected a host name/],
    ["a token in plain text", { control: "col:8663" }, /requires viewer\.tls/],
    ["a number as the address", { collector: 8662 }, /expected an address/],
  ])("rejects %s", (_label, input, message) => {
    const result = viewerSchema.safeParse(input);
    expect(result.success).toBe(false);
    expect(JSON.stringify(result.error?.issues)).toMatch(message);
  });
});
