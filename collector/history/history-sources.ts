import type { Archive } from "../../core/model/history/archive.js";
import type { RecentWindow } from "../samples/window/recent-window.js";
import type { Clusters } from "../state/clusters.js";
import { History } from "./history.js";
import { SeriesSource, type SeriesSourceOptions } from "./series-source.js";

export interface HistoryParts extends Pick<SeriesSourceOptions, "labels" | "alerts"> {
  readonly clusters: Clusters;
  readonly window: RecentWindow;
  readonly archive: Archive | undefined;
}

/**
 * Combines the recent frames, the archive and the host labels into a single source for history requests and PromQL
 * queries.
 */
export function createSeriesSource({ clusters, window, archive, labels, alerts }: HistoryParts): SeriesSource {
  const lastReplayed = () => clusters.lastReplayed;
  const history = new History({ window, archive, lastReplayed, index: (name) => clusters.get(name)?.index });
  return new SeriesSource({ history, views: () => clusters.tables(), labels, archive, alerts });
}
