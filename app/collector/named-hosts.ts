/** Keeps track of the hosts that the site has named, as the configuration, the schedulers and the clusters change. */
import type { Collector } from "../../collector/collector.js";
import type { SchedulerState } from "../../collector/jobs/scheduler-state.js";
import { type HostList, NamedHosts } from "../../core/config/named-hosts.js";
import { getClusters, listConfiguredHosts } from "../config/host-lists.js";
import type { CollectorContext } from "./context.js";

type Schedulers = Pick<SchedulerState, "listNodeNames">;

/** Provides the named hosts to all parts of the collector. */
export class HostRegistry {
  readonly #context: CollectorContext;
  readonly #collector: Collector;
  #schedulers: Schedulers | undefined;
  /** Everything that #current was computed from. */
  #inputs: readonly unknown[] = [];
  #current = new NamedHosts([], new Map());

  constructor(context: CollectorContext, collector: Collector) {
    this.#context = context;
    this.#collector = collector;
  }

  /** Adds the schedulers, which are created later. */
  setSchedulers(schedulers: Schedulers): void {
    this.#schedulers = schedulers;
  }

  /** Returns the named hosts. They are matched again only if something has changed. */
  readonly get = (): NamedHosts => {
    const { config } = this.#context.live;
    const listClusters = (source: string) => this.#collector.listSourceClusters(source);
    const nodeLists = config.sources.flatMap((source): HostList[] => {
      const names = source.type === "scheduler" ? this.#schedulers?.listNodeNames(source.name) : undefined;
      return names ? [{ names, clusters: getClusters(source, listClusters), scheduler: source.name }] : [];
    });
    const indexes = this.#collector.views().map(({ index }) => index);
    const inputs = [
      config,
      ...nodeLists.map(({ names }) => names),
      ...config.sources.map(({ name }) => listClusters(name).join("\0")),
      ...indexes.flatMap((index) => [index, index.version]),
    ];
    if (inputs.length !== this.#inputs.length || inputs.some((input, i) => input !== this.#inputs[i])) {
      this.#inputs = inputs;
      const lists = [...nodeLists, ...listConfiguredHosts(config, listClusters)];
      const reported = new Map(indexes.map((index) => [index.name, index.listHostNames()]));
      this.#current = new NamedHosts(lists, reported, this.#context.config["host-names"]);
    }
    return this.#current;
  };
}
