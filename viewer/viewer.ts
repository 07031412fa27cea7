import { access } from "node:fs/promises";
import type { Server } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";
import type { FastifyInstance } from "fastify";
import type { Clock } from "../core/base/clock.js";
import { type Component, startAll, stopAll } from "../core/base/component.js";
import { GrateError } from "../core/base/errors.js";
import type { Logger } from "../core/base/log.js";
import { toTlsPeer } from "../core/config/tls.js";
import type { LinkTemplates } from "../core/model/alerts/links.js";
import { type Address, formatAddress } from "../core/net/address.js";
import type { CollectorClient } from "./client/client.js";
import { ControlClient, type ControlPort } from "./client/control-client.js";
import { CurrentState } from "./client/current-state.js";
import { Puller } from "./client/puller.js";
import { QueryClient } from "./client/query-client.js";
import type { ViewerConfig } from "./config.js";
import { buildApp } from "./http/app.js";
import { Hub } from "./http/hub.js";
import type { AuthSettings } from "./http/visitors.js";
import { Listeners } from "./listeners.js";

export interface ViewerParts {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The output of `vite build`: index.html and assets/. */
  readonly publicDir: string;
  /** The Grate version shown on the status page. */
  readonly version?: string;
  /** Links to other systems. */
  readonly links?: LinkTemplates;
  /** Name patterns for head, login and file servers. */
  readonly infra?: readonly string[] | undefined;
  readonly people?: AuthSettings;
  /** File descriptors of listening sockets that the parent process holds. */
  readonly inheritedFds?: readonly number[];
  /** Overrides the client for the query port at `config.collector`. */
  readonly client?: CollectorClient;
  /**
   * Returns the current control port token. If the viewer has no token, the function is omitted or returns undefined.
   */
  readonly token?: () => Promise<string | undefined>;
  /** The path of the token in the state directory, next to which the collector has its sockets. */
  readonly tokenFile?: string;
  /** Overrides the client for the control port at `config.control`. */
  readonly control?: ControlPort;
}

/** The viewer, which polls one collector and serves its data to browsers. */
export class Viewer implements Component {
  readonly current: CurrentState;
  readonly #config: ViewerConfig;
  readonly #parts: ViewerParts;
  readonly #client: CollectorClient;
  readonly #hub: Hub;
  readonly #puller: Puller;
  readonly #stopping = new AbortController();
  readonly #listeners: Listeners;
  #app: FastifyInstance | undefined;
  #address: Address;

  constructor(config: ViewerConfig, parts: ViewerParts) {
    const { clock, logger, tokenFile } = parts;
    this.#config = config;
    this.#parts = parts;
    this.#client = parts.client ?? new QueryClient({ ...config.collector, tokenFile }, clock, toTlsPeer(config.tls));
    this.current = new CurrentState(clock, formatAddress(config.collector));
    this.#hub = new Hub(this.current, clock);
    this.#puller = new Puller({ client: this.#client, current: this.current, clock, logger });
    this.#address = config.listen;
    this.#listeners = new Listeners({
      listen: config.listen,
      inheritedFds: parts.inheritedFds ?? [],
      logger,
      onConnection: (socket) => this.#app?.server.emit("connection", socket),
    });
  }

  /** The listening address. It differs from the configured address only if the configured port is 0. */
  get address(): Address {
    return this.#address;
  }

  /** The listening sockets that the viewer has opened itself. */
  get ownSockets(): readonly Server[] {
    return this.#listeners.own;
  }

  async start(): Promise<void> {
    const { clock, logger, publicDir, tokenFile, token = noToken } = this.#parts;
    const { listen, names, control, tls, processes } = this.#config;
    await access(join(publicDir, "index.html")).catch(() => {
      throw new GrateError(`index.html was not found in ${publicDir}: run "npm run build"`);
    });
    const app = await buildApp({
      context: {
        current: this.current,
        client: this.#client,
        hub: this.#hub,
        clock,
        logger,
        version: this.#parts.version,
        links: this.#parts.links,
        infra: this.#parts.infra,
        hidesProcesses: !processes,
        onChange: () => this.#puller.readAlerts(),
        startedAtMs: clock.monotonicMs(),
        stopping: this.#stopping.signal,
      },
      control: this.#parts.control ?? new ControlClient({ ...control, tokenFile }, token, clock, toTlsPeer(tls)),
      publicDir,
      people: this.#parts.people,
      names: new Set([listen.host, hostname(), ...names].map((name) => name.toLowerCase())),
    });
    this.#app = app;
    await startAll([this.#hub, this.#puller]);
    try {
      await app.ready();
      // One HTTP server handles the connections of all sockets. It enforces its timeouts only after this event.
      app.server.emit("listening");
      this.#address = { host: listen.host, port: await this.#listeners.open() };
    } catch (error) {
      await this.stop();
      throw error;
    }
    logger.info({ address: formatAddress(this.#address) }, "viewer listening");
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#listeners.close();
    await stopAll([this.#puller, this.#hub]);
    // Fastify closes its server only if it has called listen itself.
    this.#app?.server.close().closeAllConnections();
    await this.#app?.close();
    this.#app = undefined;
  }
}

const noToken = async () => undefined;
