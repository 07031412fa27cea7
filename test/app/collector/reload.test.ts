/** How a reload replaces running sources and triggers. */
import { describe, expect, test } from "vitest";
import { SourceSet } from "../../../app/collector/sources/source-set.js";
import { TriggerHost } from "../../../app/collector/trigger-host.js";
import { silentLogger } from "../../../core/base/log.js";
import { type SourceConfig, sourcesSchema } from "../../../sensors/config.js";
import type { Source } from "../../../sensors/source.js";
import type { Alerting } from "../../../triggers/alerting.js";
import type { TriggersConfig } from "../../../triggers/config.js";
import type { TriggerEngine } from "../../../triggers/engine/engine.js";
import { VirtualClock } from "../../support/virtual-clock.js";

describe("sources", () => {
  function configs(...texts: readonly string[]): SourceConfig[] {
    return sourcesSchema.parse(
      texts.map((text) => {
        const [name, port] = text.split(":");
        return { name, type: "ganglia-xml", address: `127.0.0.1:${port}` };
      }),
    );
  }

  /** @param taken ports on which no source can start */
  function setUp(taken: readonly number[], ...texts: readonly string[]) {
    const log: string[] = [];
    const create = (config: SourceConfig): Source => {
      const port = config.type === "ganglia-xml" ? (config.address[0]?.port ?? 0) : 0;
      const id = `${config.name}:${port}`;
      return {
        async start() {
          if (taken.includes(port)) throw new Error(`port ${port} is taken`);
          log.push(`+${id}`);
        },
        async stop() {
          log.push(`-${id}`);
        },
        health: () => ({
          name: config.name,
          type: config.type,
          state: "ok",
          message: "",
          lastFrameMs: 0,
          frames: 0,
          failures: 0,
          malformed: 0,
          skewMs: 0,
          address: "",
        }),
      };
    };
    const clock = new VirtualClock();
    return { set: new SourceSet({ configs: configs(...texts), create, clock, logger: silentLogger }), log, clock };
  }

  const shown = (set: SourceSet) =>
    set.health().map(({ name, state, message }) => `${name} ${state} ${message}`.trim());

  test("start and stop together", async () => {
    const { set, log } = setUp([], "a:1", "b:2");
    await set.start();
    await set.stop();
    expect(log).toEqual(["+a:1", "+b:2", "-a:1", "-b:2"]);
  });

  test("if one cannot start, all are stopped, and the error is passed on", async () => {
    const { set, log } = setUp([2], "a:1", "b:2", "c:3");
    await expect(set.start()).rejects.toThrow("port 2 is taken");
    expect(log).toEqual(["+a:1", "-a:1", "-b:2"]);
  });

  test("only changed sources are replaced", async () => {
    const { set, log } = setUp([], "a:1", "b:2", "c:3");
    await set.start();
    log.length = 0;
    expect(await set.replace(configs("d:4", "c:3", "b:5"))).toEqual([
      "source a removed",
      "source d added",
      "source b started again",
    ]);
    expect(log).toEqual(["-a:1", "-b:2", "+d:4", "+b:5"]);
    expect(shown(set)).toEqual(["d ok", "c ok", "b ok"]);
  });

  test("the same configuration changes nothing", async () => {
    const { set, log } = setUp([], "a:1");
    await set.start();
    log.length = 0;
    expect([await set.replace(configs("a:1")), log]).toEqual([[], []]);
  });

  test("a new source that cannot start is reported, and tried again at the next reload", async () => {
    const taken = [9];
    const { set } = setUp(taken, "a:1");
    await set.start();
    await set.replace(configs("a:1", "b:9"));
    expect(shown(set)).toEqual(["a ok", "b failing port 9 is taken"]);
    taken.length = 0;
    expect(await set.replace(configs("a:1", "b:9"))).toEqual(["source b started again"]);
    expect(shown(set)).toEqual(["a ok", "b ok"]);
  });

  test("a new source that cannot start is tried again every minute until it works", async () => {
    const taken = [9];
    const { set, log, clock } = setUp(taken, "a:1");
    await set.start();
    await set.replace(configs("a:1", "b:9"));
    log.length = 0;
    await clock.advance(180_000);
    expect([shown(set), log]).toEqual([
      ["a ok", "b failing port 9 is taken"],
      ["-b:9", "-b:9", "-b:9"],
    ]);
    taken.length = 0;
    await clock.advance(60_000);
    expect([shown(set), log.at(-1)]).toEqual([["a ok", "b ok"], "+b:9"]);
    expect(clock.pendingTimers).toBe(0);
    await set.stop();
    expect(log.slice(-2)).toEqual(["-a:1", "-b:9"]);
  });

  test("a source is not tried again after a stop or after its removal", async () => {
    const { set, log, clock } = setUp([9], "a:1");
    await set.start();
    await set.replace(configs("a:1", "b:9"));
    await set.replace(configs("a:1"));
    expect(clock.pendingTimers).toBe(0);
    await set.replace(configs("a:1", "b:9"));
    await set.stop();
    log.length = 0;
    await clock.advance(600_000);
    expect([log, clock.pendingTimers]).toEqual([[], 0]);
  });

  test("a stop during a reload leaves nothing running", async () => {
    const { set, log } = setUp([], "a:1");
    await set.start();
    const replaced = set.replace(configs("b:2", "c:3"));
    const stopped = set.stop();
    await Promise.all([replaced, stopped]);
    const running = log.reduce((names, line) => {
      if (line.startsWith("+")) names.add(line.slice(1));
      else names.delete(line.slice(1));
      return names;
    }, new Set<string>());
    expect([...running]).toEqual([]);
  });
});

describe("triggers", () => {
  const config = (name: string) => ({ receivers: {}, commands: {}, triggers: [{ name }] }) as unknown as TriggersConfig;

  function setUp(bad: readonly string[] = []) {
    const log: string[] = [];
    const made: Alerting[] = [];
    const create = ({ triggers }: TriggersConfig) => {
      const name = triggers[0]?.name ?? "";
      const alerting: Pick<Alerting, "start" | "stop"> & { readonly engine: Pick<TriggerEngine, "evaluate"> } = {
        async start() {
          if (bad.includes(name)) throw new Error("the journal cannot be read");
          log.push(`+${name}`);
        },
        async stop() {
          log.push(`-${name}`);
        },
        engine: { evaluate: () => void log.push(`${name} evaluates`) },
      };
      made.push(alerting as Alerting);
      return alerting as Alerting;
    };
    return { host: new TriggerHost({ config: config("old"), create, logger: silentLogger }), log, made };
  }

  test("the new engine starts after the old one has stopped, and evaluates the current data", async () => {
    const { host, log, made } = setUp();
    await host.start();
    expect(host.current).toBe(made[0]);
    await host.replace(config("new"));
    expect(host.current).toBe(made[1]);
    expect(log).toEqual(["+old", "-old", "+new", "new evaluates"]);
    expect(host.fault).toBe("");
  });

  test("an engine that cannot start is reported until the next one works", async () => {
    const { host } = setUp(["new"]);
    await host.start();
    await host.replace(config("new"));
    expect(host.fault).toBe("triggers are not evaluated: the journal cannot be read");
    await host.replace(config("newer"));
    expect(host.fault).toBe("");
  });

  test("each start after a stop creates a new engine, and repeated calls change nothing", async () => {
    const { host, log, made } = setUp();
    await host.start();
    await host.start();
    await host.stop();
    expect(host.fault).toBe("triggers are not evaluated: alerting is stopped");
    await host.start();
    expect([log, made.length, host.fault]).toEqual([["+old", "-old", "+old", "old evaluates"], 2, ""]);
  });

  test("a reload while stopped starts nothing, and the next start uses its configuration", async () => {
    const { host, log } = setUp();
    await host.start();
    await host.stop();
    await host.replace(config("new"));
    expect(log).not.toContain("+new");
    await host.start();
    expect(log.slice(-2)).toEqual(["+new", "new evaluates"]);
  });

  test("a start that fails rejects, is reported, and can be repeated", async () => {
    const bad: string[] = [];
    const { host } = setUp(bad);
    await host.start();
    await host.stop();
    bad.push("old");
    await expect(host.start()).rejects.toThrow("the journal cannot be read");
    expect(host.fault).toBe("triggers are not evaluated: the journal cannot be read");
    bad.length = 0;
    await host.start();
    expect(host.fault).toBe("");
  });

  test("a start during a stop waits for the old engine", async () => {
    const { host, log } = setUp();
    await host.start();
    await Promise.all([host.stop(), host.start()]);
    expect([log, host.isStopped]).toEqual([["+old", "-old", "+old", "old evaluates"], false]);
  });

  test("after a stop during a reload, no new engine starts", async () => {
    const { host, log } = setUp();
    await host.start();
    const replaced = host.replace(config("new"));
    await host.stop();
    await replaced;
    expect(log).not.toContain("+new");
  });
});
