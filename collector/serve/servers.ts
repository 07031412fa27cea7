/** Creates the collector's three ports from the configuration. */

import type { Server } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";
import type { Clock } from "../../core/base/clock.js";
import { type Component, startAll, stopAll } from "../../core/base/component.js";
import type { Logger } from "../../core/base/log.js";
import { Rejection } from "../../core/base/rejection.js";
import type { Reads } from "../../core/control-port/handlers.js";
import { isLoopback, LOOPBACK, NetworkList } from "../../core/net/access-list.js";
import type { PortCounters } from "../../core/net/counters.js";
import { listenOnPrivateSocket } from "../../core/net/private-socket.js";
import type { TcpServer } from "../../core/net/tcp-server.js";
import { TlsAcceptor } from "../../core/net/tls-acceptor.js";
import { readTlsFiles } from "../../core/net/tls-files.js";
import { EVENTS_MAX } from "../../core/wire/query-port/request.js";
import type { ServeConfig } from "../config.js";
import { AuditLog } from "../people/audit-log.js";
import { People, type PeoplePorts } from "../people/people.js";
import { readOrCreateToken, VIEWER_TOKEN_FILE } from "../people/token.js";
import type { PickSite } from "../pick/survey.js";
import { type ActionParts, actionsOf } from "./control-port/actions.js";
import { ControlServer } from "./control-port/control-server.js";
import { writeMetrics } from "./control-port/prometheus.js";
import { readiness } from "./control-port/readiness.js";
import { selfMetrics, type Usage } from "./control-port/self-metrics.js";
import { StatusReporter } from "./control-port/status-reporter.js";
import { Documents } from "./ganglia/documents.js";
import { createDumpServer } from "./ganglia/dump-server.js";
import { GangliaAnswers, type Grid } from "./ganglia/responses.js";
import type { AlertsPort, SelfPort, StatePort } from "./ports.js";
import { createQueryServer } from "./query-port/query-server.js";
import { ExtensionAnswers } from "./query-port/request-router.js";
import type { QuestionPort } from "./query-port/series-handlers.js";

export interface ServersOptions extends ActionParts {
  readonly config: ServeConfig;
  /** Contains the control token; relative paths in `serve.tls` start here. */
  readonly stateDir: string;
  /** Who may use plain TCP even if `serve.tls` is set; by default, this machine. Only tests change it. */
  readonly isPlain?: (remoteAddress: string | undefined) => boolean;
  /** Directories for private sockets of the query and control ports; if absent, there are none. */
  readonly privateSocketDirectories?: readonly string[];
  /** The collector. */
  readonly current: StatePort;
  /** Answers questions about values over time. */
  readonly questions: QuestionPort;
  readonly pickSite: PickSite;
  readonly alerts: AlertsPort;
  readonly self: SelfPort;
  readonly people: PeoplePorts;
  /** What only the control port answers, such as jobs and their users. */
  readonly reads?: Reads;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Ports in use, for a configuration that leaves the choice to the system. */
export interface ServedPorts {
  readonly dump: number;
  readonly query: number;
  readonly control: number;
}

export class CollectorServers implements Component {
  readonly #options: ServersOptions;
  readonly #documents: Documents;
  readonly #reporter: StatusReporter;
  readonly #extension: ExtensionAnswers;
  readonly #dump: TcpServer;
  readonly #query: TcpServer;
  #control: ControlServer | undefined;
  readonly #privateSockets: Server[] = [];
  /** One for each port, because a peer may connect to several of them from the same port of its own. */
  #tlsAcceptors: Readonly<Record<"dump" | "query" | "control", TlsAcceptor>> | undefined;

  /** @throws GrateError if `serve.allow` is wrong */
  constructor(options: ServersOptions) {
    this.#options = options;
    const { config, current, alerts, self, clock, logger } = options;
    const grid = gridOf(config);
    this.#documents = new Documents(clock);
    this.#reporter = new StatusReporter(current, self, clock);
    const ganglia = new GangliaAnswers(current, grid, clock);
    this.#extension = new ExtensionAnswers({
      current,
      questions: options.questions,
      pickSite: options.pickSite,
      ganglia,
      alerts,
      reporter: this.#reporter,
      clock,
      logger,
    });
    const common = {
      access: new NetworkList([...LOOPBACK, ...config.allow], "serve.allow"),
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
      extension: this.#extension,
    });
  }

  get ports(): ServedPorts {
    return { dump: this.#dump.port, query: this.#query.port, control: this.#control?.port ?? 0 };
  }

  get counters(): Readonly<Record<"dump" | "query", PortCounters>> {
    return { dump: this.#dump.counters, query: this.#query.counters };
  }

  /** @throws GrateError naming the port that is not available, or the token or file that is unusable */
  async start(): Promise<void> {
    const { config, stateDir, current, self, byHand, clock, logger } = this.#options;
    this.#tlsAcceptors = this.#makeTlsAcceptors();
    const audit = new AuditLog(join(stateDir, "audit.log"), clock);
    const people = new People({
      ...this.#options.people,
      controlToken: await readOrCreateToken(stateDir),
      viewerToken: await readOrCreateToken(stateDir, VIEWER_TOKEN_FILE),
      audit,
      clock,
      logger,
    });
    this.#control = new ControlServer({
      address: config.control,
      tls: this.#tlsAcceptors?.control,
      callers: people.callers,
      readiness: () => readiness(self, clock.nowMs()),
      metrics: () => this.#metrics(),
      reads: {
        ...this.#options.reads,
        ...people.reads,
        ...(byHand !== undefined && {
          "/commands": { permission: "run", read: (_, caller) => byHand().list(caller) },
          "/runs": { permission: "run", read: () => byHand().runs() },
        }),
        "/events": { permission: "output", read: (parameters) => this.#events(parameters) },
      },
      actions: { ...actionsOf(this.#options), ...people.actions },
      audit,
      status: () => ({ instance: current.instance, nowMs: clock.nowMs(), ...this.#reporter.status() }),
      clock,
      logger,
    });
    // The control port opens first, so that people can sign in as soon as the query port answers.
    await startAll([this.#control, this.#dump, this.#query]);
    await this.#openPrivateSockets(this.#control);
    logger.info(this.ports, "serving");
  }

  async #openPrivateSockets(control: ControlServer): Promise<void> {
    const { config, privateSocketDirectories = [] } = this.#options;
    for (const [address, server] of [
      [config.query, this.#query],
      [config.control, control],
    ] as const) {
      const own = { ...address, port: server.port };
      const listening = await listenOnPrivateSocket(own, privateSocketDirectories, (socket) => server.serve(socket));
      if (listening !== undefined) this.#privateSockets.push(listening);
    }
  }

  async stop(): Promise<void> {
    for (const server of this.#privateSockets.splice(0)) server.close();
    await stopAll([this.#dump, this.#query, ...(this.#control === undefined ? [] : [this.#control])]);
    this.#options.people.store.close();
    this.#documents.close();
  }

  /** Includes confidential details, which the query port omits. */
  async #events(parameters: URLSearchParams) {
    const limit = Number(parameters.get("limit") ?? 50);
    if (!(limit >= 1 && limit <= EVENTS_MAX)) throw new Rejection("invalid", `expected a limit of 1 to ${EVENTS_MAX}`);
    return { events: await this.#options.alerts.events(limit) };
  }

  /** Files are read only once: new certificates need a restart. */
  #makeTlsAcceptors() {
    const { config, clock, logger, isPlain } = this.#options;
    if (config.tls === undefined) return undefined;
    const files = readTlsFiles(config.tls, "serve.tls");
    for (const warning of files.warnings) logger.warn(warning);
    const acceptor = () =>
      new TlsAcceptor({
        files,
        isPlain: isPlain ?? ((address) => address !== undefined && isLoopback(address)),
        clock,
      });
    return { dump: acceptor(), query: acceptor(), control: acceptor() };
  }

  #metrics(): string {
    const { alerts, self } = this.#options;
    const families = selfMetrics({
      status: this.#reporter.status(),
      counters: self.health().counters,
      alerts,
      ports: this.counters,
      waiting: this.#extension.waiting,
      documentBytes: this.#documents.liveBytes,
      usage: processUsage(),
    });
    return writeMetrics("grate_", families) + writeMetrics("grate_", self.families());
  }
}

/**
 * Uses gmetad's defaults. ganglia-web and gmetads above use the authority to build links to ganglia-web, so by default it is
 * not the address of our own viewer.
 */
function gridOf(config: ServeConfig): Grid {
  return { name: config.grid, authority: config.authority ?? `http://${hostname()}/ganglia/` };
}

function processUsage(): Usage {
  const { user, system } = process.cpuUsage();
  return { residentBytes: process.memoryUsage.rss(), cpuS: (user + system) / 1_000_000 };
}
