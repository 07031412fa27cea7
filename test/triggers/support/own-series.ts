import { type OwnSample, OwnSeries } from "../../../collector/ingest/own-series.js";
import { ClusterTable } from "../../../collector/state/cluster-table.js";
import type { Clock } from "../../../core/base/clock.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import type { Frame } from "../../../core/model/hosts/frame.js";

const EXPIRE_EVERY_MS = 5 * 60_000;

/** The collector's own series for a test's tables. They indicate whether each host is up. */
export class TestOwnSeries {
  /** Rows of hosts that are running, even if they are silent. */
  runningRows: ReadonlySet<number> = new Set();
  others: () => Iterable<OwnSample<string>> = () => [];
  readonly table = new ClusterTable(new ClusterIndex(SELF_CLUSTER));
  #views: readonly ClusterView[] = [];
  #nowMs = 0;
  #frames = 0;
  #expiredMs = 0;
  readonly #series: OwnSeries;

  constructor() {
    const clock: Clock = {
      nowMs: () => this.#nowMs,
      monotonicMs: () => this.#nowMs,
      setTimer: () => ({ cancel() {} }),
    };
    this.#series = new OwnSeries({
      sink: {
        index: () => this.table.index,
        accept: (frame: Frame) => void this.table.apply(frame, ++this.#frames, this.#nowMs),
      },
      views: () => [...this.#views, this.table],
      getReachability: () => ({ runningRows: this.runningRows }),
      others: () => this.others(),
      end: (names) => {
        const rows = names.map((name) => this.table.index.findRow(name));
        this.table.forget(rows, ++this.#frames);
      },
      clock,
    });
    void this.#series.start();
  }

  update(views: readonly ClusterView[], nowMs: number): void {
    this.#views = views;
    this.#nowMs = nowMs;
    this.#series.update();
    if (nowMs - this.#expiredMs < EXPIRE_EVERY_MS) return;
    this.#expiredMs = nowMs;
    this.table.expire(nowMs, ++this.#frames);
  }
}
