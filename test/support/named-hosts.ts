import { NamedHosts } from "../../core/config/named-hosts.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";

/**
 * Returns the named hosts of a site that lists its hosts.
 * @param expected the `expected` list of every cluster; by default, all hosts that have been reported are named
 */
export function nameHosts(views: () => readonly ClusterView[], expected?: readonly string[]): () => NamedHosts {
  let [key, current] = ["", new NamedHosts([], new Map())];
  return () => {
    const indexes = views().flatMap(({ index }) => (index.name === SELF_CLUSTER ? [] : [index]));
    const newKey = indexes.map(({ name, version }) => `${name} ${version}`).join();
    if (newKey === key) return current;
    const reported = new Map(indexes.map((index) => [index.name, index.listHostNames()]));
    const lists = [...reported].map(([cluster, names]) => ({
      names: expected ?? names,
      clusters: [cluster],
      isExpected: true,
    }));
    [key, current] = [newKey, new NamedHosts(lists, reported)];
    return current;
  };
}
