import type { Clock } from "../core/base/clock.js";
import { GrateError } from "../core/base/errors.js";
import type { ClusterIndex } from "../core/model/hosts/cluster-index.js";
import type { Frame, FrameSink } from "../core/model/hosts/frame.js";
import type { SourceHealth, SourceState } from "../core/model/hosts/source.js";
import type { ReportedSummary } from "../core/model/hosts/summary.js";
import type { SourceDeps } from "./source.js";

/**
 * Tracks the health of a source and counts the frames that it forwards. Sources only report events; this class alone
 * decides how they affect health.
 */
export class HealthRecord implements FrameSink {
  address = "";
  skewMs = 0;
  /** Number of hosts, metrics or datagrams skipped since startup, including repeats. */
  malformed = 0;
  /** Bytes received since startup; undefined if the source does not count them. */
  receivedBytes: number | undefined;

  readonly #name: string;
  readonly #type: string;
  readonly #sink: FrameSink;
  readonly #clock: Clock;
  readonly #onStateChange: (() => void) | undefined;
  #state: SourceState = "starting";
  #message = "";
  #rejection = "";
  #lastFrameMs = 0;
  #frames = 0;
  #failures = 0;

  constructor(name: string, type: string, { sink, clock, onStateChange }: Omit<SourceDeps, "logger">) {
    this.#name = name;
    this.#type = type;
    this.#sink = sink;
    this.#clock = clock;
    this.#onStateChange = onStateChange;
  }

  get state(): SourceState {
    return this.#state;
  }

  index(clusterName: string, source?: string): ClusterIndex | undefined {
    return this.#sink.index(clusterName, source);
  }

  /**
   * Returns the cluster's index.
   * @throws GrateError if there is no room for the cluster
   */
  requireIndex(clusterName: string): ClusterIndex {
    const index = this.index(clusterName);
    if (index === undefined)
      throw new GrateError(`Cannot add cluster ${clusterName}: the cluster limit has been reached`);
    return index;
  }

  /** Forwards the frame, unless the source has been stopped. */
  accept(frame: Frame): void {
    if (this.#state === "stopped") return;
    this.#sink.accept(frame);
    this.#frames++;
    this.#lastFrameMs = this.#clock.nowMs();
  }

  /** Forwards the summary, unless the source has been stopped. */
  acceptSummary(summaries: ReportedSummary): void {
    if (this.#state === "stopped") return;
    this.#sink.acceptSummary(summaries);
    this.#lastFrameMs = this.#clock.nowMs();
  }

  /** Records the arrival of data that is not a frame. */
  markReported(): void {
    this.#lastFrameMs = this.#clock.nowMs();
  }

  /**
   * Marks the end of a document. If the sink rejected any part of it, the health message shows the rejection until a
   * later document is fully accepted.
   */
  endDocument(source: string): undefined {
    if (this.#state !== "stopped") this.#rejection = this.#sink.endDocument?.(source) ?? "";
  }

  markOk(): void {
    this.#setState("ok", "");
  }

  /** Records that data is arriving, but some of it is missing. */
  markPartial(message: string, failures: number): void {
    this.#failures += failures;
    this.#setState("ok", message);
  }

  /**
   * Records a failure.
   * @param message shown to users
   */
  markFailed(message: string): void {
    this.#failures++;
    this.#setState("failing", message);
  }

  /**
   * Marks the source as permanently stopped: frames are no longer forwarded, and later reports do not change the state.
   */
  markStopped(): void {
    this.#state = "stopped";
  }

  snapshot(): SourceHealth {
    return {
      name: this.#name,
      type: this.#type,
      state: this.#state,
      // A sink rejection takes precedence over other messages, because it explains why hosts are missing.
      message: this.#state === "ok" && this.#rejection !== "" ? this.#rejection : this.#message,
      lastFrameMs: this.#lastFrameMs,
      frames: this.#frames,
      failures: this.#failures,
      malformed: this.malformed,
      skewMs: this.skewMs,
      address: this.address,
      ...(this.receivedBytes === undefined ? {} : { receivedBytes: this.receivedBytes }),
    };
  }

  #setState(state: SourceState, message: string): void {
    if (this.#state === "stopped") return;
    const hasChanged = this.#state !== state;
    this.#state = state;
    this.#message = message;
    if (hasChanged) this.#onStateChange?.();
  }
}
