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
  sender: EventSink["sender"] = { role: "anonymous", key: "loopback" };
  pendingBytes = 0;
  dropped = false;
  readonly texts: string[] = [];

  write(text: string): void {
    this.texts.push(text);
  }

  drop(): void {
    this.dropped = true;
  }

  /** Returns the name and data of every event so far, omitting comments. */
  events(): { event: string; data: unknown }[] {
    return parseEvents(this.texts.join(""));
  }

  last<T>(event: string): T | undefined {
    return this.events().findLast((entry) => entry.event === event)?.data as T | undefined;
  }
}

function parseEvents(text: string): { event: string; data: unknown }[] {
  return text
    .split("\n\n")
    .map((block) => ({ event: /^event: (.*)$/m.exec(block)?.[1], data: /^data: (.*)$/m.exec(block)?.[1] }))
    .filter((block): block is { event: string; data: string } => block.event !== undefined && block.data !== undefined)
    .map(({ event, data }) => ({ event, data: JSON.parse(data) }));
}

function listen(subscription: { metric?: string | null; version?: string } = {}): FakeSink {
  const sink = new FakeSink();
  const { metric = "load_one", version = viewer.current.store.version } = subscription;
  viewer.hub.add(sink, { metric, version });
  return sink;
}

async function advanceFrame(): Promise<void> {
  await viewer.clock.advance(15_000);
  viewer.collector.frame();
  await viewer.pull();
}

describe("ticks", () => {
  test("an up-to-date page receives only the collector's connection status", () => {
    expect(listen().events()).toEqual([{ event: "link", data: expect.objectContaining({ connected: true }) }]);
  });

  test("a page that missed an update must reload everything", () => {
    const sink = listen({ version: "emul1-0" });
    expect(sink.last("resync")).toEqual({ version: "emul1-1" });
  });

  test("a frame sends the changed values of the selected metric and the states of all hosts", async () => {
    const sink = listen();
    viewer.collector.silence("node002");
    await advanceFrame();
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

  test("each page receives values only for its selected metric, if any", async () => {
    const idle = listen({ metric: "cpu_idle" });
    const constant = listen({ metric: "cpu_num" });
    const none = listen({ metric: null });
    await advanceFrame();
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

  test("pages are notified when the collector disappears and returns", async () => {
    const sink = listen();
    viewer.current.markDisconnected("connect ECONNREFUSED");
    viewer.current.markDisconnected("connect ECONNREFUSED");
    expect(sink.events().filter((entry) => entry.event === "link").length).toBe(2);
    expect(sink.last("link")).toMatchObject({ connected: false, error: "connect ECONNREFUSED" });
    await viewer.pull();
    expect(sink.last("link")).toMatchObject({ connected: true });
  });
});

describe("limits", () => {
  test("disconnects a page that reads too slowly, without affecting other pages", async () => {
    const slow = listen();
    const quick = listen();
    slow.pendingBytes = PENDING_BYTES_MAX + 1;
    await advanceFrame();
    expect(slow.dropped).toBe(true);
    expect(viewer.hub.size).toBe(1);
    expect(quick.last("tick")).toBeDefined();
    expect(viewer.hub.dropped).toBe(1);
  });

  test("when the connection limit is exceeded, disconnects the oldest page of the client that has the most pages open", () => {
    const sinks = Array.from({ length: LISTENERS_MAX + 1 }, () => listen());
    expect(sinks.filter(({ dropped }) => dropped)).toEqual([sinks[0]]);
    expect(viewer.hub.size).toBe(LISTENERS_MAX);
  });

  test("sends heartbeats while idle, until the hub stops", async () => {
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
  test("a stream resumes after the browser's last event", async () => {
    const base = await viewer.app.listen({ host: "127.0.0.1", port: 0 });
    const controller = new AbortController();
    const response = await fetch(`${base}/api/v1/events?since=old&metric=load_one`, {
      headers: { accept: "text/event-stream", "last-event-id": "emul1-1" },
      signal: controller.signal,
    });
    expect(response.status).toBe(200);
    expect(response.headers.get("content-type")).toBe("text/event-stream");
    expect(response.headers.get("content-security-policy")).toContain("default-src 'self'");
    const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    let text = (await reader?.read())?.value ?? "";
    // The page is up to date, so there is no resync.
    expect(parseEvents(text).map((entry) => entry.event)).toEqual(["link"]);
    await advanceFrame();
    while (!text.includes("event: tick")) text += (await reader?.read())?.value ?? "";
    expect(viewer.hub.size).toBe(1);
    controller.abort();
    while (viewer.hub.size > 0) await new Promise((resolve) => setImmediate(resolve));
    expect(viewer.hub.size).toBe(0);
  });

  test.each(["?host=a", "?metric=", "?nonsense=1"])("rejects %s", async (query) => {
    const response = await viewer.app.inject({ url: `/api/v1/events${query}`, headers: { host: "localhost" } });
    expect(response.statusCode).toBe(400);
  });
});
