import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { FastifyInstance } from "fastify";
import { silentLogger } from "../../../core/base/log.js";
import type { CollectorClient } from "../../../viewer/client/client.js";
import { CurrentState } from "../../../viewer/client/current-state.js";
import { buildApp } from "../../../viewer/http/app.js";
import { Hub } from "../../../viewer/http/hub.js";
import type { AuthSettings } from "../../../viewer/http/visitors.js";
import { type EmulatedCluster, EmulatedCollector, generateHostNames } from "../../support/emulated-collector.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { FakeControl } from "./fake-control.js";
import { makeFakePublic } from "./fake-public.js";

export interface ViewerApp {
  readonly app: FastifyInstance;
  /** All routes, each with its methods, such as " GET HEAD". */
  readonly routes: ReadonlyMap<string, string>;
  readonly clock: VirtualClock;
  readonly collector: EmulatedCollector;
  readonly control: FakeControl;
  readonly current: CurrentState;
  readonly hub: Hub;
  /** Updates the current state, as the puller does. */
  pull(): Promise<void>;
  close(): Promise<void>;
}

/** Creates the viewer's HTTP server with an emulated collector and a clock that the test controls. */
export async function makeViewerApp(
  clusters: readonly EmulatedCluster[] = [{ name: "khab", hosts: generateHostNames(3) }],
  override: Partial<CollectorClient> = {},
  people?: AuthSettings,
): Promise<ViewerApp> {
  const clock = new VirtualClock();
  const collector = new EmulatedCollector(clock, clusters);
  const control = new FakeControl();
  const current = new CurrentState(clock, "127.0.0.1:8662");
  const hub = new Hub(current, clock);
  await hub.start();
  const pages = makeFakePublic();
  const stopping = new AbortController();
  const client: CollectorClient = {
    changes: (...args) => collector.changes(...args),
    history: (query) => collector.history(query),
    query: (query, signal) => collector.query(query, signal),
    series: (query, signal) => collector.series(query, signal),
    difference: (request) => collector.difference(request),
    alerts: (events, before) => collector.alerts(events, before),
    triggers: () => collector.triggers(),
    status: () => collector.status(),
    ...override,
  };
  const routes = new Map<string, string>();
  const watch = (message: unknown) => {
    const { fastify } = message as { fastify: FastifyInstance };
    fastify.addHook("onRoute", ({ url, method }) => void routes.set(url, `${routes.get(url) ?? ""} ${method}`));
  };
  subscribe("fastify.initialization", watch);
  const app = await buildApp({
    context: {
      current,
      client,
      hub,
      clock,
      logger: silentLogger,
      startedAtMs: 0,
      stopping: stopping.signal,
    },
    control,
    people,
    publicDir: pages.dir,
    names: new Set(["monitor.example.org"]),
  });
  unsubscribe("fastify.initialization", watch);
  return {
    app,
    routes,
    clock,
    collector,
    control,
    current,
    hub,
    async pull() {
      current.apply(await collector.changes(current.store.since, 0, stopping.signal));
      current.setAlerts(await collector.alerts(200, undefined));
      current.triggers = await collector.triggers();
      current.status = await collector.status();
    },
    async close() {
      stopping.abort();
      await hub.stop();
      await app.close();
      pages.remove();
    },
  };
}
