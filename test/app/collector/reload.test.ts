/** Tests how a reload replaces running sources and triggers. */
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
  function createConfigs(...texts: readonly string[]): SourceConfig[] {
    return sourcesSchema.parse(
      texts.map((text) => {
        const [name, port] = text.split(":");
        return { name, type: "ganglia-xml", address: `127.0.0.1:${port}` };
      }),
    );
  }

  /**
   * Creates a set of fake sources that log their starts and stops.
   * @param busyPorts ports on which no source can start
   */
  function setUp(busyPorts: readonly number[], ...texts: readonly string[]) {
    const log: string[] = [];
    const create = (config: SourceConfig): Source => {
      const port = config.type === "ganglia-xml" ? (config.address[0]?.port ?? 0) : 0;
      const id = `${config.name}:${port}`;
      return {
        async start() {
          if (busyPorts.includes(port)) throw new Error(`port ${port} is taken`);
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
    return {
      set: new SourceSet({ configs: createConfigs(...texts), create, clock, logger: silentLogger }),
      log,
      clock,
    };
  }

  const formatHealth = (set: SourceSet) =>
    set.health().map(({ name, state, message }) => `${name} ${state} ${message}`.trim());

  test("starts and stops all sources together", async () => {
    const { set, log } = setUp([], "a:1", "b:2");
    await set.start();
    await set.stop();
    expect(log).toEqual(["+a:1", "+b:2", "-a:1", "-b:2"]);
  });

  test("starts the other sources when one fails to start, and retries that one", async () => {
    const busyPorts = [2];
    const { set, clock } = setUp(busyPorts, "a:1", "b:2", "c:3");
    await set.start();
    expect(formatHealth(set)).toEqual(["a ok", "b failing port 2 is taken", "c ok"]);
    busyPorts.length = 0;
    await clock.advance(60_000);
    expect(formatHealth(set)).toEqual(["a ok", "b ok", "c ok"]);
  });

  test("replaces only the sources that changed", async () => {
    const { set, log } = setUp([], "a:1", "b:2", "c:3");
    await set.start();
    log.length = 0;
    expect(await set.replace(createConfigs("d:4", "c:3", "b:5"))).toEqual([
      "source a removed",
      "source d added",
      "source b restarted",
    ]);
    expect(log).toEqual(["-a:1", "-b:2", "+d:4", "+b:5"]);
    expect(formatHealth(set)).toEqual(["d ok", "c ok", "b ok"]);
  });

  test("keeps the sources running when the configuration is unchanged", async () => {
    const { set, log } = setUp([], "a:1");
    await set.start();
    log.length = 0;
    expect([await set.replace(createConfigs("a:1")), log]).toEqual([[], []]);
  });

  test("reports a new source that fails to start, and retries it on the next reload", async () => {
    const busyPorts = [9];
    const { set } = setUp(busyPorts, "a:1");
    await set.start();
    await set.replace(createConfigs("a:1", "b:9"));
    expect(formatHealth(set)).toEqual(["a ok", "b failing port 9 is taken"]);
    busyPorts.length = 0;
    expect(await set.replace(createConfigs("a:1", "b:9"))).toEqual(["source b restarted"]);
    expect(formatHealth(set)).toEqual(["a ok", "b ok"]);
  });

  test("retries a new source every minute until it starts", async () => {
    const busyPorts = [9];
    const { set, log, clock } = setUp(busyPorts, "a:1");
    await set.start();
    await set.replace(createConfigs("a:1", "b:9"));
    log.length = 0;
    await clock.advance(180_000);
    expect([formatHealth(set), log]).toEqual([
      ["a ok", "b failing port 9 is taken"],
      ["-b:9", "-b:9", "-b:9"],
    ]);
    busyPorts.length = 0;
    await clock.advance(60_000);
    expect([formatHealth(set), log.at(-1)]).toEqual([["a ok", "b ok"], "+b:9"]);
    expect(clock.pendingTimers).toBe(0);
    await set.stop();
    expect(log.slice(-2)).toEqual(["-a:1", "-b:9"]);
  });

  test("does not retry a source after shutdown or after the source is removed", async () => {
    const { set, log, clock } = setUp([9], "a:1");
    await set.start();
    await set.replace(createConfigs("a:1", "b:9"));
    await set.replace(createConfigs("a:1"));
    expect(clock.pendingTimers).toBe(0);
    await set.replace(createConfigs("a:1", "b:9"));
    await set.stop();
    log.length = 0;
    await clock.advance(600_000);
    expect([log, clock.pendingTimers]).toEqual([[], 0]);
  });

  test("shutdown during a reload leaves no source running", async () => {
    const { set, log } = setUp([], "a:1");
    await set.start();
    const replaced = set.replace(createConfigs("b:2", "c:3"));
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
  const createTriggersConfig = (name: string) =>
    ({ receivers: {}, commands: {}, triggers: [{ name }] }) as unknown as TriggersConfig;

  function setUp(bad: readonly string[] = []) {
    const log: string[] = [];
    const engines: Alerting[] = [];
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
      engines.push(alerting as Alerting);
      return alerting as Alerting;
    };
    return {
      host: new TriggerHost({ config: createTriggersConfig("old"), create, logger: silentLogger }),
      log,
      made: engines,
    };
  }

  test("the new engine starts after the old one has stopped, and evaluates the current data", async () => {
    const { host, log, made: engines } = setUp();
    await host.start();
    expect(host.current).toBe(engines[0]);
    await host.replace(createTriggersConfig("new"));
    expect(host.current).toBe(engines[1]);
    expect(log).toEqual(["+old", "-old", "+new", "new evaluates"]);
    expect(host.problem).toBe("");
  });

  test("keeps reporting an engine startup failure until the engine starts successfully", async () => {
    const { host } = setUp(["new"]);
    await host.start();
    await host.replace(createTriggersConfig("new"));
    expect(host.problem).toBe("triggers are not being evaluated: the journal cannot be read");
    await host.replace(createTriggersConfig("newer"));
    expect(host.problem).toBe("");
  });

  test("creates a new engine on each restart and ignores redundant calls", async () => {
    const { host, log, made: engines } = setUp();
    await host.start();
    await host.start();
    await host.stop();
    expect(host.problem).toBe("triggers are not being evaluated: alerting is stopped");
    await host.start();
    expect([log, engines.length, host.problem]).toEqual([["+old", "-old", "+old", "old evaluates"], 2, ""]);
  });

  test("a reload does not start a stopped engine, but the new configuration applies on the next start", async () => {
    const { host, log } = setUp();
    await host.start();
    await host.stop();
    await host.replace(createTriggersConfig("new"));
    expect(log).not.toContain("+new");
    await host.start();
    expect(log.slice(-2)).toEqual(["+new", "new evaluates"]);
  });

  test("rejects and reports the error when startup fails, and allows a retry", async () => {
    const bad: string[] = [];
    const { host } = setUp(bad);
    await host.start();
    await host.stop();
    bad.push("old");
    await expect(host.start()).rejects.toThrow("the journal cannot be read");
    expect(host.problem).toBe("triggers are not being evaluated: the journal cannot be read");
    bad.length = 0;
    await host.start();
    expect(host.problem).toBe("");
  });

  test("waits for the old engine to stop before starting a new one", async () => {
    const { host, log } = setUp();
    await host.start();
    await Promise.all([host.stop(), host.start()]);
    expect([log, host.isStopped]).toEqual([["+old", "-old", "+old", "old evaluates"], false]);
  });

  test("does not start a new engine when stopped during a reload", async () => {
    const { host, log } = setUp();
    await host.start();
    const replaced = host.replace(createTriggersConfig("new"));
    await host.stop();
    await replaced;
    expect(log).not.toContain("+new");
  });
});
