import { expect, test } from "vitest";
import { formatEvent } from "../../../../viewer/http/hub.js";
import { readEvents, type StreamEvent } from "../../../../viewer/web/data/event-stream.js";

test("reads the same events wherever the stream is split, and skips comments and an unfinished event", async () => {
  const bytes = Buffer.from(`${formatEvent("tick", "ü\u2028: x", "v1")}: alive\n\n${formatEvent("link", 1)}data: 2\n`);
  for (let offset = 0; offset <= bytes.length; offset++) {
    const events: StreamEvent[] = [];
    const body = new ReadableStream<BufferSource>({
      start(output) {
        output.enqueue(bytes.subarray(0, offset));
        output.enqueue(bytes.subarray(offset));
        output.close();
      },
    });
    await readEvents(body, (event) => events.push(event));
    expect(events).toEqual([
      { id: "v1", event: "tick", data: '"ü\u2028: x"' },
      { event: "link", data: "1" },
    ]);
  }
});
