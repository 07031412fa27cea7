import type { Server } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";
import { z } from "zod";
import type { Clock } from "../../core/base/clock.js";
import { type Component, startAll, stopAll } from "../../core/base/component.js";
import { GrateError } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { OptionalParts } from "../../core/base/optional-parts.js";
import type { Reads } from "../../core/control-port/handlers.js";
import { parseBody } from "../../core/control-port/parse-body.js";
import { canSeePrivateData } from "../../core/model/people/people.js";
import { isLoopback, LOOPBACK, NetworkList } from "../../core/net/access-list.js";
import type { PortCounters } from "../../core/net/counters.js";
import { listenOnPrivateSockets, removeStaleSockets } from "../../core/net/private-socket.js";
import type { TcpServer } from "../../core/net/tcp-server.js";
import { TlsAcceptor } from "../../core/net/tls-acceptor.js";
import { readTlsFiles } from "../../core/net/tls-files.js";
import { toPublicStatus } from "../../core/public/status.js";
import { EVENTS_MAX } from "../../core/wire/query-port/request.js";
import type { ServeConfig } from "../config.js";
import { AuditLog } from "../people/audit-log.js";
import { People, type PeoplePorts } from "../people/people.js";
import { readOrCreateToken, VIEWER_TOKEN_FILE } from "../people/token.js";
import type { PickSite } from "../pick/survey.js";
import { type ActionParts, createActions } from "./control-port/actions.js";
import { ControlServer } from "./control-port/control-server.js";
import { writeMetrics } from "./control-port/prometheus.js";
import { checkReadiness } from "./control-port/readiness.js";
import { collectSelfMetrics, type Usage } from "./control-port/self-metrics.js";
import { StatusReporter } from "./control-port/status-reporter.js";
import { Documents } from "./ganglia/documents.js";
import { createDumpServer } from "./ganglia/dump-server.js";
import { GangliaHandler, type Grid } from "./ganglia/ganglia-handler.js";
import type { AlertsPort, SelfPort, StatePort } from "./ports.js";
import { createQueryServer } from "./query-port/query-server.js";
import { RequestRouter } from "./query-port/request-router.js";
import type { DataRequestPort } from "./query-port/series-handlers.js";
import { readAlerts } from "./read-alerts.js";

export interface ServersOptions extends ActionParts {
  readonly config: ServeConfig;
  /** The state directory, which contains the control token. Relative paths in `serve.tls` are resolved against it. */
  readonly stateDir: string;
  /**
   * Returns whether a client may use plain TCP even if `serve.tls` is set. By default, only local clients may. Only
   * tests override this.
   */
  readonly isPlain?: (remoteAddress: string | undefined) => boolean;
  /** The collector's current state. */
  readonly current: StatePort;
  /** Handles time series requests. */
  readonly dataRequests: DataRequestPort;
  readonly pickSite: PickSite;
  readonly alerts: AlertsPort;
  readonly self: SelfPort;
  readonly people: PeoplePorts;
  /** Endpoints that only the control port serves, such as jobs and their users. */
  readonly reads?: Reads;
  /** Reports and retries the ports and files that are unavailable. */
  readonly optional: OptionalParts;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The actual port numbers, which the operating system assigns if the configured port is 0. */
export interface ServedPorts {
  readonly dump: number;
  readonly query: number;
  readonly control: number;
}

const alertsParameters = z.strictObject({
  events: z.coerce.number().int().min(0).max(EVENTS_MAX).default(0),
  before: z.coerce.number().int().positive().optional(),
});

/** The ports that also have a private socket. */
type PrivatePort = "query" | "control";

/** Runs the collector's dump, query and control ports. A port that is unavailable does not affect the others. */
export class CollectorServers implements Component {
  readonly #options: ServersOptions;
  readonly #documents: Documents;
  readonly #reporter: StatusReporter;
  readonly #router: RequestRouter;
  readonly #dump: TcpServer;
  readonly #query: TcpServer;
  #control: ControlServer | undefined;
  #people: People | undefined;
  readonly #privateSockets = new Map<PrivatePort, readonly Server[]>();
  readonly #parts: readonly Component[];
  /** One acceptor per port, because a peer may connect to several ports from the same source port. */
  readonly #tlsAcceptors: Readonly<Record<"dump" | "query" | "control", TlsAcceptor>> | undefined;

  /**
   * Creates the dump and query servers without starting them.
   * @throws GrateError if `serve.allow` is invalid
   */
  constructor(options: ServersOptions) {
    this.#options = options;
    const { config, current, alerts, self, optional, clock, logger } = options;
    this.#tlsAcceptors = this.#createTlsAcceptors();
    const grid = getGrid(config);
    this.#documents = new Documents(clock);
    this.#reporter = new StatusReporter(current, self, clock);
    const ganglia = new GangliaHandler(current, grid, clock);
    this.#router = new RequestRouter({
      current,
      dataRequests: options.dataRequests,
      pickSite: options.pickSite,
      ganglia,
      alerts,
      reporter: this.#reporter,
      clock,
      logger,
    });
    const common = {
      access: new NetworkList([...LOOPBACK, ...config.allow], "serve.allow"),
      isOpenToAnonymous: () => options.people.config().access.anonymous === "read",
      ganglia,
      documents: this.#documents,
      clock,
      logger,
    };
    this.#dump = createDumpServer({ ...common, address: config.dump, tls: () => this.#tlsAcceptors?.dump });
    this.#query = createQueryServer({
      ...common,
      address: config.query,
      tls: () => this.#tlsAcceptors?.query,
      names: new Set([config.query.host, hostname(), ...config.names].map((name) => name.toLowerCase())),
      router: this.#router,
    });
    this.#parts = [
      ...(config.tls === undefined ? [] : [optional.add("serve.tls", { start: async () => this.#loadTlsFiles() })]),
      // The control port opens first, so that users can sign in as soon as the query port responds.
      optional.add("serve.control", {
        start: async () => {
          this.#control ??= await this.#createControlServer();
          await this.#open("control", this.#control);
        },
        stop: () => this.#close("control", this.#control),
      }),
      optional.add("people.sqlite", {
        start: async () => this.#people?.credentials.start(),
        stop: async () => this.#people?.credentials.stop(),
      }),
      optional.add("serve.dump", this.#dump),
      optional.add("serve.query", {
        start: () => this.#open("query", this.#query),
        stop: () => this.#close("query", this.#query),
      }),
    ];
  }

  get ports(): ServedPorts {
    return { dump: this.#dump.port, query: this.#query.port, control: this.#control?.port ?? 0 };
  }

  get counters(): Readonly<Record<"dump" | "query", PortCounters>> {
    return { dump: this.#dump.counters, query: this.#query.counters };
  }

  /** Opens the ports. Those that are unavailable are retried in the background. */
  async start(): Promise<void> {
    removeStaleSockets(this.#options.stateDir);
    await startAll(this.#parts);
    this.#options.logger.info(this.ports, "serving");
  }

  /**
   * Creates the control server without starting it.
   * @throws GrateError if a token is unusable
   */
  async #createControlServer(): Promise<ControlServer> {
    const { config, stateDir, current, self, manualRuns, clock, logger } = this.#options;
    const audit = new AuditLog(join(stateDir, "audit.log"), clock);
    const people = new People({
      ...this.#options.people,
      controlToken: await readOrCreateToken(stateDir),
      viewerToken: await readOrCreateToken(stateDir, VIEWER_TOKEN_FILE),
      audit,
      clock,
      logger,
    });
    this.#people = people;
    return new ControlServer({
      address: config.control,
      tls: this.#tlsAcceptors?.control,
      callers: people.callers,
      readiness: () => checkReadiness(self, clock.nowMs()),
      metrics: () => this.#formatMetrics(),
      reads: {
        ...this.#options.reads,
        ...people.reads,
        ...(manualRuns !== undefined && {
          "/commands": { permission: "run", read: (_, caller) => manualRuns().list(caller) },
          "/runs": { permission: "run", read: () => manualRuns().runs() },
        }),
        "/alerts": {
          permission: "output",
          read: (parameters) =>
            readAlerts(this.#options.alerts, parseBody(alertsParameters, Object.fromEntries(parameters))),
        },
      },
      actions: { ...createActions(this.#options), ...people.actions },
      audit,
      status: (caller) => {
        const status = this.#reporter.status();
        const visible = canSeePrivateData(caller) ? status : toPublicStatus(status);
        return { instance: current.instance, nowMs: clock.nowMs(), ...visible };
      },
      clock,
      logger,
    });
  }

  /**
   * Opens a port and its private sockets. The sockets are opened even if the port fails, so that the viewer and the
   * commands keep working and can show why.
   * @throws GrateError if the port is unavailable, or if the control port has no socket
   */
  async #open(name: PrivatePort, server: TcpServer | ControlServer): Promise<void> {
    const { config, stateDir } = this.#options;
    try {
      if (server.port === 0) await server.start();
    } finally {
      const address = { ...config[name], port: server.port || config[name].port };
      if (address.port !== 0 && !this.#privateSockets.has(name)) {
        const sockets = await listenOnPrivateSockets(address, stateDir, (socket) => server.serve(socket));
        if (sockets.length > 0) this.#privateSockets.set(name, sockets);
      }
    }
    if (name === "control" && !this.#privateSockets.has(name))
      throw new GrateError(`cannot create a Unix socket in ${stateDir}, so commands and sign-in are unavailable`);
  }

  async #close(name: PrivatePort, server: Component | undefined): Promise<void> {
    for (const socket of this.#privateSockets.get(name) ?? []) socket.close();
    this.#privateSockets.delete(name);
    await server?.stop();
  }

  async stop(): Promise<void> {
    await stopAll(this.#parts);
    this.#options.people.store.close();
    this.#documents.close();
  }

  #createTlsAcceptors() {
    const { config, clock, isPlain = (address) => address !== undefined && isLoopback(address) } = this.#options;
    if (config.tls === undefined) return undefined;
    const createAcceptor = () => new TlsAcceptor({ isPlain, clock });
    return { dump: createAcceptor(), query: createAcceptor(), control: createAcceptor() };
  }

  /** Loads the TLS files. They are loaded only once, so new certificates need a restart. */
  #loadTlsFiles(): void {
    const { config, logger } = this.#options;
    if (config.tls === undefined) return;
    const files = readTlsFiles(config.tls, "serve.tls");
    for (const warning of files.warnings) logger.warn(warning);
    for (const acceptor of Object.values(this.#tlsAcceptors ?? {})) acceptor.setFiles(files);
  }

  #formatMetrics(): string {
    const { alerts, self } = this.#options;
    const families = collectSelfMetrics({
      status: this.#reporter.status(),
      counters: self.health().counters,
      alerts,
      ports: this.counters,
      waiting: this.#router.waiting,
      documentBytes: this.#documents.liveBytes,
      usage: getProcessUsage(),
    });
    return writeMetrics("grate_", families) + writeMetrics("grate_", self.families());
  }
}

/**
 * Returns the grid's name and authority, with gmetad's defaults. ganglia-web and upstream gmetads use the authority to
 * build links to ganglia-web, so it does not default to our own viewer's address.
 */
function getGrid(config: ServeConfig): Grid {
  return { name: config.grid, authority: config.authority ?? `http://${hostname()}/ganglia/` };
}

function getProcessUsage(): Usage {
  const { user, system } = process.cpuUsage();
  return { residentBytes: process.memoryUsage.rss(), cpuS: (user + system) / 1_000_000 };
}
