import { expect, it } from "vitest";
import { PacketDecoder } from "../../../../../core/wire/ganglia/packets/packet-decoder.js";
import { encodeMetadataRequest } from "../../../../../core/wire/ganglia/packets/request.js";
import { CURRENT_EXAMPLES } from "../../../../support/packet-examples.js";

it("a request for metadata is identical to the documented example", () => {
  expect(Buffer.from(encodeMetadataRequest("node7", "load_one", false))).toEqual(CURRENT_EXAMPLES.request);
});

it("a request for a spoofed host contains the same name as its packets", () => {
  const packet = new PacketDecoder().decode(encodeMetadataRequest("10.0.0.9:pdu9", "temp", true));
  expect(packet).toMatchObject({
    kind: "request",
    spoof: true,
    spoofIp: "10.0.0.9",
    spoofName: "pdu9",
    metric: "temp",
  });
});
