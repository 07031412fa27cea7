import { type ClusterView, isServed } from "../../../core/model/hosts/columns.js";
import type { HostFacts } from "../../../core/model/hosts/host.js";
import type { ClusterReachability } from "../../../core/model/hosts/liveness.js";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import type { Changes, ClusterChanges, SummariesChanges } from "../../../core/wire/query-port/index.js";
import type { StatePort } from "../ports.js";

/**
 * Tracks the frame in which a cluster's hosts or metric metadata last changed. Readers that are behind that frame
 * receive the whole cluster. If only a few hosts have the changed metric, they receive just that metric, because
 * containers start and stop frequently. Up-to-date readers receive only the changed cells and last-seen times. This
 * matters when values arrive individually and each frame has few cells: sending all cells every second took twenty
 * times as much CPU time, both here and in the viewer.
 *
 * Changes are detected by checking the rows after each frame. This costs one comparison per host, and other code does
 * not need to report changes.
 */
export class ChangeTracker {
  readonly #current: StatePort;
  readonly #clusters = new Map<string, ClusterTracker>();
  /** The frame in which each summary first appeared. Summaries are replaced, never modified. */
  #summaryFrames: ReadonlyMap<ReportedSummary, number> = new Map();

  constructor(current: StatePort) {
    this.#current = current;
    current.onFrame((view) => this.#getTracker(view).update(view.frameNumber));
  }

  /**
   * Collects the changes that a reader has not yet received.
   * @param sinceFrame the newest frame that the reader has; undefined if it has none
   * @param cluster restricts the result to this cluster; undefined for all clusters
   * @param firing returns the number of firing alerts in a cluster
   * @param summaries all served summaries; they are not sent to a reader of a single cluster
   */
  collectChanges(
    sinceFrame: number | undefined,
    cluster: string | undefined,
    firing: (clusterName: string) => number,
    summaries: readonly ReportedSummary[] = [],
  ): Changes {
    const all = this.#current.views();
    this.#dropAbsent(all);
    const views = all.filter((view) => cluster === undefined || view.index.name === cluster);
    const frame = this.#current.frameNumber;
    return {
      full: sinceFrame === undefined,
      frame,
      clusters: views.map((view) => {
        // State also changes between frames: hosts expire, and sources learn names. As in the table, such changes are
        // attributed to the next frame.
        const tracker = this.#getTracker(view);
        tracker.update(frame + 1);
        return tracker.collectChanges(sinceFrame, firing(view.index.name), this.#current.getReachability(view));
      }),
      summaries: cluster === undefined ? this.#getSummaryChanges(summaries, frame + 1, sinceFrame) : [],
    };
  }

  /**
   * Determines which summaries are new to the reader. Summaries have no frame numbers, so new ones are attributed to
   * the next frame and are resent until that frame arrives.
   */
  #getSummaryChanges(all: readonly ReportedSummary[], nextFrame: number, sinceFrame = -1): SummariesChanges[] {
    const frames = new Map(all.map((summary) => [summary, this.#summaryFrames.get(summary) ?? nextFrame]));
    this.#summaryFrames = frames;
    return Array.from(frames, ([summaries, frame]) => ({ summaries, full: frame > sinceFrame }));
  }

  /** Drops the tracking state of absent clusters, so that readers receive a full copy if a cluster returns. */
  #dropAbsent(views: readonly ClusterView[]): void {
    const listed = new Set(views.map((view) => view.index.name));
    for (const name of this.#clusters.keys()) if (!listed.has(name)) this.#clusters.delete(name);
  }

  #getTracker(view: ClusterView): ClusterTracker {
    const { name } = view.index;
    const existing = this.#clusters.get(name);
    if (existing?.view === view) return existing;
    // Start tracking at the cluster's last frame if it was restored from the log, or at the next frame if it has no
    // frames yet.
    const firstFrame = view.frameNumber > 0 ? view.frameNumber : this.#current.frameNumber + 1;
    const tracker = new ClusterTracker(view, firstFrame);
    tracker.update(firstFrame);
    this.#clusters.set(name, tracker);
    return tracker;
  }
}

class ClusterTracker {
  readonly view: ClusterView;
  /** The frame in which hosts or metadata last changed. */
  #layoutFrame: number;
  /**
   * The last seen version of each column. For narrow columns, `#columnFrames` holds the frame in which that version
   * appeared.
   */
  readonly #columnVersions: number[] = [];
  readonly #columnFrames = new Map<number, number>();
  /** The host in each row as of the last check; undefined if the row is not served. */
  readonly #hosts: (HostFacts | undefined)[] = [];
  readonly #reportedMs: number[] = [];
  readonly #seenFrames: number[] = [];

  constructor(view: ClusterView, firstFrame: number) {
    this.view = view;
    this.#layoutFrame = firstFrame;
  }

  /**
   * Records all changes since the last check under the given frame number.
   * @param frame must be greater than the last frame received by any reader that has not seen these changes
   */
  update(frame: number): void {
    const { view } = this;
    const { index } = view;
    for (let column = 0; column < index.columnCount; column++) {
      const version = index.getColumnVersion(column);
      if (version === this.#columnVersions[column]) continue;
      this.#columnVersions[column] = version;
      if (index.isNarrow(column)) this.#columnFrames.set(column, frame);
      else this.#layoutFrame = frame;
    }
    for (let row = 0; row < view.rowCount; row++) {
      const host = isServed(view, row) ? index.host(row) : undefined;
      if (host !== this.#hosts[row]) this.#layoutFrame = frame;
      this.#hosts[row] = host;
      const reportedMs = view.reportedMs[row] as number;
      if (reportedMs !== this.#reportedMs[row]) this.#seenFrames[row] = frame;
      this.#reportedMs[row] = reportedMs;
    }
  }

  collectChanges(sinceFrame = -1, firing: number, reachability: ClusterReachability): ClusterChanges {
    const { view } = this;
    const full = sinceFrame < this.#layoutFrame;
    const seenRows: number[] = [];
    for (let row = 0; row < view.rowCount; row++) {
      if (isServed(view, row) && (full || (this.#seenFrames[row] as number) > sinceFrame)) seenRows.push(row);
    }
    const newColumns = new Set<number>();
    for (const [column, frame] of this.#columnFrames) if (!full && frame > sinceFrame) newColumns.add(column);
    return { view, full, newColumns, sinceFrame, seenRows, firing, ...reachability };
  }
}
