import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { TickEvent } from "../../../viewer/api/responses.js";
import { type EventSink, HEARTBEAT_MS, LISTENERS_MAX, PENDING_BYTES_MAX } from "../../../viewer/http/hub.js";
import { makeAlert } from "../../support/alerts.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
beforeEach(async () => {
  viewer = await makeViewerApp();
  await viewer.pull();
});
afterEach(() => viewer.close());

class FakeSink implements EventSink {
  pendingBytes = 0;
  dropped = false;
  readonly texts: string[] = [];

  write(text: string): void {
    this.texts.push(text);
  }

  drop(): void {
    this.dropped = true;
  }

  /** Names and data of all events so far; comments are left out. */
  events(): { event: string; data: unknown }[] {
    return parseEvents(this.texts.join(""));
  }

  last<T>(event: string): T | undefined {
    return this.events().findLast((one) => one.event === event)?.data as T | undefined;
  }
}

function parseEvents(text: string): { event: string; data: unknown }[] {
  return text
    .split("\n\n")
    .map((block) => ({ event: /^event: (.*)$/m.exec(block)?.[1], data: /^data: (.*)$/m.exec(block)?.[1] }))
    .filter((block): block is { event: string; data: string } => block.event !== undefined && block.data !== undefined)
    .map(({ event, data }) => ({ event, data: JSON.parse(data) }));
}

function listen(interest: { metric?: string | null; version?: string } = {}): FakeSink {
  const sink = new FakeSink();
  const { metric = "load_one", version = viewer.current.store.version } = interest;
  viewer.hub.add(sink, { metric, version });
  return sink;
}

async function nextFrame(): Promise<void> {
  await viewer.clock.advance(15_000);
  viewer.collector.frame();
  await viewer.pull();
}

describe("ticks", () => {
  test("a page that is up to date only gets the state of the connection to the collector", () => {
    expect(listen().events()).toEqual([{ event: "link", data: expect.objectContaining({ connected: true }) }]);
  });

  test("one that missed something has to load everything again", () => {
    const sink = listen({ version: "emul1-0" });
    expect(sink.last("resync")).toEqual({ version: "emul1-1" });
  });

  test("a frame: changed values of the chosen metric, and the states of all hosts", async () => {
    const sink = listen();
    viewer.collector.silence("node002");
    await nextFrame();
    const tick = sink.last<TickEvent>("tick");
    expect(tick?.version).toBe("emul1-2");
    const [khab] = tick?.clusters ?? [];
    expect(khab?.at).toEqual([0, 2]);
    expect(khab?.values.length).toBe(2);
    expect(khab?.states).toBe("uuu");
    const column = viewer.current.store.clusters.get("khab")?.findColumn("load_one", "number");
    expect(khab?.values).toEqual([column?.values.get(0), column?.values.get(2)]);
    expect(sink.texts.at(-1)).toMatch(/^id: emul1-2\n/);
  });

  test("each page gets values of its own metric, and none if it has not chosen any", async () => {
    const idle = listen({ metric: "cpu_idle" });
    const constant = listen({ metric: "cpu_num" });
    const none = listen({ metric: null });
    await nextFrame();
    expect(idle.last<TickEvent>("tick")?.clusters[0]?.at).toEqual([0, 1, 2]);
    expect(constant.last<TickEvent>("tick")?.clusters[0]?.at).toEqual([]);
    expect(none.last<TickEvent>("tick")?.clusters[0]).toMatchObject({ at: [], states: "nnn" });
  });

  test("alerts are sent without waiting for a frame", async () => {
    const sink = listen();
    viewer.collector.alertList = [makeAlert()];
    viewer.current.setAlerts(await viewer.collector.alerts(200, undefined));
    expect(sink.last("alerts")).toMatchObject({ firing: [{ severity: "critical" }] });
    expect(sink.last<TickEvent>("tick")?.clusters[0]?.alerts).toBe("c--");
  });

  test("the collector disappears and returns", async () => {
    const sink = listen();
    viewer.current.disconnected("connect ECONNREFUSED");
    viewer.current.disconnected("connect ECONNREFUSED");
    expect(sink.events().filter((one) => one.event === "link").length).toBe(2);
    expect(sink.last("link")).toMatchObject({ connected: false, error: "connect ECONNREFUSED" });
    await viewer.pull();
    expect(sink.last("link")).toMatchObject({ connected: true });
  });
});

describe("limits", () => {
  test("a page that reads too slowly is dropped, others are not affected", async () => {
    const slow = listen();
    const quick = listen();
    slow.pendingBytes = PENDING_BYTES_MAX + 1;
    await nextFrame();
    expect(slow.dropped).toBe(true);
    expect(viewer.hub.size).toBe(1);
    expect(quick.last("tick")).toBeDefined();
    expect(viewer.hub.dropped).toBe(1);
  });

  test("beyond the limit, the oldest page of the client with the most pages is dropped", () => {
    const sinks = Array.from({ length: LISTENERS_MAX + 1 }, () => listen());
    expect(sinks.filter(({ dropped }) => dropped)).toEqual([sinks[0]]);
    expect(viewer.hub.size).toBe(LISTENERS_MAX);
  });

  test("heartbeats are sent while nothing happens, until the hub stops", async () => {
    const sink = listen();
    const before = sink.texts.length;
    await viewer.clock.advance(2 * HEARTBEAT_MS);
    expect(sink.texts.slice(before)).toEqual([": alive\n\n", ": alive\n\n"]);
    await viewer.hub.stop();
    expect(sink.dropped).toBe(true);
    expect(viewer.clock.pendingTimers).toBe(0);
  });
});

describe("over HTTP", () => {
  test("a stream continues after the browser's last event", async () => {
    const base = await viewer.app.listen({ host: "127.0.0.1", port: 0 });
    const stopping = new AbortController();
    const response = await fetch(`${base}/api/v1/events?since=old&metric=load_one`, {
      headers: { accept: "text/event-stream", "last-event-id": "emul1-1" },
      signal: stopping.signal,
    });
    expect(response.status).toBe(200);
    expect(response.headers.get("content-type")).toBe("text/event-stream");
    expect(response.headers.get("content-security-policy")).toContain("default-src 'self'");
    const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    let text = (await reader?.read())?.value ?? "";
    // Up to date: no resync.
    expect(parseEvents(text).map((one) => one.event)).toEqual(["link"]);
    await nextFrame();
    while (!text.includes("event: tick")) text += (await reader?.read())?.value ?? "";
    expect(viewer.hub.size).toBe(1);
    stopping.abort();
    while (viewer.hub.size > 0) await new Promise((resolve) => setImmediate(resolve));
    expect(viewer.hub.size).toBe(0);
  });

  test.each(["?host=a", "?metric=", "?nonsense=1"])("rejected: %s", async (query) => {
    const response = await viewer.app.inject({ url: `/api/v1/events${query}`, headers: { host: "localhost" } });
    expect(response.statusCode).toBe(400);
  });
});
