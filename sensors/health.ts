/**
 * Keeps the health of a source, and counts the frames that it hands on.
 * Sources report events; what they mean for the health is decided only here.
 */
import type { Clock } from "../core/base/clock.js";
import { GrateError } from "../core/base/errors.js";
import type { ClusterIndex } from "../core/model/hosts/cluster-index.js";
import type { Frame, FrameSink } from "../core/model/hosts/frame.js";
import type { SourceHealth, SourceState } from "../core/model/hosts/source.js";
import type { ReportedSummary } from "../core/model/hosts/summary.js";
import type { SourceDeps } from "./source.js";

export class HealthRecord implements FrameSink {
  address = "";
  skewMs = 0;
  /** Hosts, metrics or datagrams skipped since the start, including repetitions. */
  malformed = 0;
  /** Bytes received since the start; undefined if the source does not count them. */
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

  /** @throws GrateError if there is no room for the cluster */
  requiredIndex(clusterName: string): ClusterIndex {
    const index = this.index(clusterName);
    if (index === undefined) throw new GrateError(`There is no room for a cluster named ${clusterName}`);
    return index;
  }

  /** Hands the frame on, unless the source has been stopped. */
  accept(frame: Frame): void {
    if (this.#state === "stopped") return;
    this.#sink.accept(frame);
    this.#frames++;
    this.#lastFrameMs = this.#clock.nowMs();
  }

  /** Hands the summary on, unless the source has been stopped. */
  acceptSummary(summaries: ReportedSummary): void {
    if (this.#state === "stopped") return;
    this.#sink.acceptSummary(summaries);
    this.#lastFrameMs = this.#clock.nowMs();
  }

  /** An answer came that is not a frame. */
  reported(): void {
    this.#lastFrameMs = this.#clock.nowMs();
  }

  /** Parts of a document that the sink rejects are reported until a document is accepted whole. */
  endDocument(source: string): undefined {
    if (this.#state !== "stopped") this.#rejection = this.#sink.endDocument?.(source) ?? "";
  }

  ok(): void {
    this.#become("ok", "");
  }

  /** Data arrives, but some of it is missing. */
  partly(message: string, failures: number): void {
    this.#failures += failures;
    this.#become("ok", message);
  }

  /** Counts a failure. @param message shown to users */
  failed(message: string): void {
    this.#failures++;
    this.#become("failing", message);
  }

  /** Final: no frames are handed on from now on, and later reports do not change the state. */
  stopped(): void {
    this.#state = "stopped";
  }

  snapshot(): SourceHealth {
    return {
      name: this.#name,
      type: this.#type,
      state: this.#state,
      // A rejection by the sink explains why hosts are missing, so it takes precedence.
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

  #become(state: SourceState, message: string): void {
    if (this.#state === "stopped") return;
    const isNew = this.#state !== state;
    this.#state = state;
    this.#message = message;
    if (isNew) this.#onStateChange?.();
  }
}
