/**
 * Remembers in which frame the hosts of a cluster, or the metadata of its metrics, last changed. Readers with an earlier frame
 * get the whole cluster, or only the metric if few hosts have it, because containers come and go all the time. Other readers
 * get the cells that changed, which have frame numbers of their own, and which hosts were seen. If values arrive one by one, a
 * frame has few cells: sending all cells every second took twenty times the CPU time, here and in the viewer.
 *
 * Changes are found by checking the rows after each frame: one comparison per host, and nobody has to report changes.
 */
import { type ClusterView, isServed } from "../../../core/model/hosts/columns.js";
import type { HostFacts } from "../../../core/model/hosts/host.js";
import type { ClusterAnswer } from "../../../core/model/hosts/liveness.js";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import type { Changes, ClusterChanges, SummariesChanges } from "../../../core/wire/query-port/index.js";
import type { StatePort } from "../ports.js";

export class ChangeTracker {
  readonly #current: StatePort;
  readonly #clusters = new Map<string, ClusterTrack>();
  /** The frame in which each was new. Summaries are replaced, never changed. */
  #summaryFrames: ReadonlyMap<ReportedSummary, number> = new Map();

  constructor(current: StatePort) {
    this.#current = current;
    current.onFrame((view) => this.#track(view).update(view.frameNumber));
  }

  /**
   * @param sinceFrame the newest frame that the reader has; undefined if it has none
   * @param cluster only this one; undefined for all
   * @param firing number of firing alerts, by cluster
   * @param summaries all that are served; a reader of one cluster gets none
   */
  changes(
    sinceFrame: number | undefined,
    cluster: string | undefined,
    firing: (clusterName: string) => number,
    summaries: readonly ReportedSummary[] = [],
  ): Changes {
    const all = this.#current.views();
    this.#forgetAbsent(all);
    const views = all.filter((view) => cluster === undefined || view.index.name === cluster);
    const frame = this.#current.frameNumber;
    return {
      full: sinceFrame === undefined,
      frame,
      clusters: views.map((view) => {
        // Things also change between two frames: hosts expire, sources learn names. As in the table, this counts towards the
        // next frame.
        const track = this.#track(view);
        track.update(frame + 1);
        return track.changes(sinceFrame, firing(view.index.name), this.#current.answerOf(view));
      }),
      summaries: cluster === undefined ? this.#summaries(summaries, frame + 1, sinceFrame) : [],
    };
  }

  /** Summaries have no frame numbers: new ones count towards the next frame, and are sent repeatedly until then. */
  #summaries(all: readonly ReportedSummary[], nextFrame: number, sinceFrame = -1): SummariesChanges[] {
    const frames = new Map(all.map((one) => [one, this.#summaryFrames.get(one) ?? nextFrame]));
    this.#summaryFrames = frames;
    return Array.from(frames, ([summaries, frame]) => ({ summaries, full: frame > sinceFrame }));
  }

  /** A reader that learns now that a cluster is gone must get all of it when it comes back. */
  #forgetAbsent(views: readonly ClusterView[]): void {
    const listed = new Set(views.map((view) => view.index.name));
    for (const name of this.#clusters.keys()) if (!listed.has(name)) this.#clusters.delete(name);
  }

  #track(view: ClusterView): ClusterTrack {
    const { name } = view.index;
    const known = this.#clusters.get(name);
    if (known?.view === view) return known;
    // A cluster restored from the log counts towards its own last frame; one without frames, towards the next.
    const firstFrame = view.frameNumber > 0 ? view.frameNumber : this.#current.frameNumber + 1;
    const track = new ClusterTrack(view, firstFrame);
    track.update(firstFrame);
    this.#clusters.set(name, track);
    return track;
  }
}

class ClusterTrack {
  readonly view: ClusterView;
  /** The frame in which hosts or metadata last changed. */
  #layoutFrame: number;
  /** By column: the version that we know, and for narrow columns the frame in which it was new. */
  readonly #columnVersions: number[] = [];
  readonly #columnFrames = new Map<number, number>();
  /** By row, as of the last check; undefined if no host is served. */
  readonly #hosts: (HostFacts | undefined)[] = [];
  readonly #reportedMs: number[] = [];
  readonly #seenFrames: number[] = [];

  constructor(view: ClusterView, firstFrame: number) {
    this.view = view;
    this.#layoutFrame = firstFrame;
  }

  /** @param frame greater than that of any reader who lacks the current changes */
  update(frame: number): void {
    const { view } = this;
    const { index } = view;
    for (let column = 0; column < index.columnCount; column++) {
      const version = index.columnVersion(column);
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

  changes(sinceFrame = -1, firing: number, answer: ClusterAnswer): ClusterChanges {
    const { view } = this;
    const full = sinceFrame < this.#layoutFrame;
    const seenRows: number[] = [];
    for (let row = 0; row < view.rowCount; row++) {
      if (isServed(view, row) && (full || (this.#seenFrames[row] as number) > sinceFrame)) seenRows.push(row);
    }
    const newColumns = new Set<number>();
    for (const [column, frame] of this.#columnFrames) if (!full && frame > sinceFrame) newColumns.add(column);
    return { view, full, newColumns, sinceFrame, seenRows, firing, ...answer };
  }
}
