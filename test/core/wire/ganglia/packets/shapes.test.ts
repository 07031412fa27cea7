/** Tests that the fast path for known packet layouts (shapes) produces the same results as normal decoding. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { PacketDecoder } from "../../../../../core/wire/ganglia/packets/packet-decoder.js";
import { floatPacket, stringPacket, uIntPacket } from "../../../../support/ganglia-packets.js";
import { mutatePacket } from "../../../../support/mutations.js";
import { SeededRandom } from "../../../../support/seeded-random.js";

const NODE1 = { host: "node1", metric: "load_one" };

/** Decodes a datagram on the slow path and caches its shape. */
function learn(decoder: PacketDecoder, datagram: Buffer) {
  decoder.decode(datagram);
  return { shape: decoder.cacheShape(datagram), identity: decoder.getIdentity(datagram) };
}

describe("a known packet shape", () => {
  it("yields the number via the fast path", () => {
    const decoder = new PacketDecoder();
    const { shape, identity } = learn(decoder, floatPacket(NODE1, 1, "%.2f"));
    const found = decoder.shapes.find(floatPacket(NODE1, 0.89, "%.2f"), identity);
    expect(found).toBe(shape);
    expect(found).toMatchObject({ index: 0, isText: false, decimals: 2 });
    expect(found && decoder.shapes.readNumericValue(found)).toBe(0.89);
    expect(decoder.shapes.isTruncated).toBe(false);
  });

  it("yields the identical string object if the text is unchanged, and a new one otherwise", () => {
    const decoder = new PacketDecoder();
    const { identity } = learn(decoder, stringPacket(NODE1, "Linux"));
    decoder.shapes.find(stringPacket(NODE1, "Linux"), identity);
    expect(decoder.shapes.readTextValue("Linux")).toBe("Linux");
    decoder.shapes.find(stringPacket(NODE1, "Linus"), identity);
    expect(decoder.shapes.readTextValue("Linux")).toBe("Linus");
  });

  it("is shared by all hosts, although their names differ", () => {
    const decoder = new PacketDecoder();
    const first = learn(decoder, floatPacket(NODE1, 1));
    const second = learn(decoder, floatPacket({ host: "another-node", metric: "load_one" }, 1));
    expect(second.shape).toBe(first.shape);
    expect(decoder.shapes.find(floatPacket(NODE1, 1), second.identity)).toBeUndefined();
  });

  it.each([
    ["metric", floatPacket({ host: "node1", metric: "load_two" }, 1)],
    ["format", floatPacket(NODE1, 1, "%.3f")],
    ["type", uIntPacket(NODE1, 1, "%.2f")],
    ["spoof flag", floatPacket({ ...NODE1, spoof: true }, 1, "%.2f")],
    ["host", floatPacket({ host: "node2", metric: "load_one" }, 1, "%.2f")],
  ])("does not match a packet with a different %s", (_, datagram) => {
    const decoder = new PacketDecoder();
    const { identity } = learn(decoder, floatPacket(NODE1, 1, "%.2f"));
    expect(decoder.shapes.find(datagram, identity)).toBeUndefined();
  });

  it("is not learned from spoofed, malformed or version 3.0 packets", () => {
    const decoder = new PacketDecoder();
    const spoofed = floatPacket({ host: "10.0.0.9:pdu9", metric: "m", spoof: true }, 1);
    for (const datagram of [spoofed, Buffer.from("0000000a41480000", "hex"), floatPacket(NODE1, 1).subarray(0, -1)]) {
      expect(learn(decoder, datagram).shape).toBeUndefined();
    }
  });

  it("is not cached once the limit of 2,048 shapes is reached", () => {
    const decoder = new PacketDecoder();
    let learnedCount = 0;
    for (let i = 0; i < 10_000; i++) {
      if (learn(decoder, floatPacket({ host: "node1", metric: `metric${i}` }, 1)).shape !== undefined) learnedCount++;
    }
    expect(learnedCount).toBe(2_048);
    expect(decoder.decode(floatPacket({ host: "node1", metric: "metric9999" }, 1))).toMatchObject({ value: 1 });
  });

  it("produces the same results as normal decoding for 10,000 damaged packets from a real channel (seed 2)", () => {
    const lines = readFileSync("test/fixtures/ganglia-3.7.2/multicast-8649.jsonl", "utf8").trim().split("\n");
    const whole = lines.map((line) => Buffer.from((JSON.parse(line) as { hex: string }).hex, "hex"));
    const random = new SeededRandom(2);
    const decoder = new PacketDecoder();
    const reference = new PacketDecoder();
    let fastPathCount = 0;
    for (const datagram of whole) learn(decoder, datagram);
    for (let i = 0; i < 10_000; i++) {
      const base = random.pick(whole);
      const { identity } = learn(decoder, base);
      const datagram = random.chance(0.3) ? Uint8Array.from(base) : mutatePacket(random, base);
      const shape = decoder.shapes.find(datagram, identity);
      if (shape === undefined) continue;
      const text = shape.isText ? decoder.shapes.readTextValue("") : "";
      const value = shape.isText ? Number.NaN : decoder.shapes.readNumericValue(shape);
      const packet = reference.decode(datagram);
      expect(decoder.shapes.isTruncated).toBe(packet.kind === "malformed");
      if (packet.kind === "malformed") continue;
      expect({ text, value, id: shape.id }).toEqual({ text: packet.text, value: packet.value, id: packet.id });
      if (!shape.isText) expect(shape.decimals).toBe(packet.decimals);
      fastPathCount++;
    }
    // The test is only meaningful if many packets used the fast path.
    expect(fastPathCount).toBeGreaterThan(1_000);
  });
});
