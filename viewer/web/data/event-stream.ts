/** Reads the viewer's server-sent events. EventSource is not used, because it cannot send the session's key. */

/** The fields of one event. */
export interface StreamEvent {
  readonly event?: string;
  readonly id?: string;
  readonly data?: string;
}

/** Calls `onEvent` for each event, and resolves when the stream ends. Comments are skipped. */
export async function readEvents(body: ReadableStream<BufferSource>, onEvent: (event: StreamEvent) => void) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const blocks = (rest + chunk.value).split("\n\n");
    rest = blocks.pop() ?? "";
    for (const block of blocks) {
      const fields = block.split("\n").map((line) => /^(\w+): (.*)/s.exec(line)?.slice(1) ?? []);
      const event: StreamEvent = Object.fromEntries(fields);
      if (event.data !== undefined) onEvent(event);
    }
  }
}
