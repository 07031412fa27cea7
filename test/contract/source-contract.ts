/**
 * The behavior required of every source, regardless of what it reads. Each source type runs this suite with its own
 * rig.
 */
import { describe, expect, it } from "vitest";
import { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import type { Frame, FrameSink } from "../../core/model/hosts/frame.js";
import type { Source } from "../../sensors/source.js";
import type { VirtualClock } from "../support/virtual-clock.js";

export interface SourceRig {
  readonly source: Source;
  readonly clock: VirtualClock;
  /** Provides new data, and advances the clock until the source has delivered it. */
  feed(): Promise<void>;
}

/**
 * Defines the contract tests for one type of source.
 * @param makeRig creates a source that delivers its frames to the sink
 */
export function describeSource(type: string, makeRig: (sink: FrameSink) => Promise<SourceRig>): void {
  describe(`source contract: ${type}`, () => {
    async function setUp() {
      const frames: { source: string; timeMs: number; cells: number }[] = [];
      const clusters = new CountingSink();
      clusters.onFrame = (frame) => {
        frames.push({ source: frame.source, timeMs: frame.timeMs, cells: frame.count });
      };
      return { frames, sink: clusters, ...(await makeRig(clusters)) };
    }

    it("reports its type and name before it starts", async () => {
      const { source, clock } = await setUp();
      expect(source.health()).toMatchObject({ type, state: "starting", message: "", lastFrameMs: 0, frames: 0 });
      expect(source.health().name).not.toBe("");
      expect(clock.pendingTimers).toBe(0);
      await source.stop();
    });

    it("delivers frames under its own name with local timestamps", async () => {
      const { source, clock, frames, feed } = await setUp();
      await source.start();
      await feed();
      await feed();
      expect(frames.length).toBeGreaterThanOrEqual(2);
      const nowMs = clock.nowMs();
      for (const frame of frames) {
        expect(frame.source).toBe(source.health().name);
        expect(frame.cells).toBeGreaterThan(0);
        expect(frame.timeMs).toBeLessThanOrEqual(nowMs);
        expect(frame.timeMs).toBeGreaterThan(nowMs - 600_000);
      }
      await source.stop();
    });

    it("reports its frame count in its health status", async () => {
      const { source, frames, feed } = await setUp();
      await source.start();
      await feed();
      const health = source.health();
      expect(health).toMatchObject({ state: "ok", message: "", failures: 0, malformed: 0, frames: frames.length });
      expect(health.lastFrameMs).toBeGreaterThanOrEqual(frames.at(-1)?.timeMs ?? Number.POSITIVE_INFINITY);
      await source.stop();
    });

    it("stops delivering frames and releases its resources after stop()", async () => {
      const { source, clock, frames, feed } = await setUp();
      await source.start();
      await feed();
      await source.stop();
      const before = frames.length;
      await feed();
      await clock.advance(3_600_000);
      expect(frames.length).toBe(before);
      expect(clock.pendingTimers).toBe(0);
      expect(source.health()).toMatchObject({ state: "stopped", frames: before });
    });

    it("can be stopped twice, right after starting, or without having started", async () => {
      const stoppedTwice = await setUp();
      await stoppedTwice.source.start();
      await stoppedTwice.source.stop();
      await stoppedTwice.source.stop();
      expect(stoppedTwice.clock.pendingTimers).toBe(0);

      const stoppedEarly = await setUp();
      await stoppedEarly.source.start();
      await Promise.all([stoppedEarly.source.stop(), stoppedEarly.source.stop()]);
      expect(stoppedEarly.source.health().state).toBe("stopped");

      const neverStarted = await setUp();
      await neverStarted.source.stop();
      expect(neverStarted.source.health().state).toBe("stopped");
      expect(neverStarted.frames).toEqual([]);
    });

    it("survives a sink that rejects a frame", async () => {
      const { source, frames, feed, sink } = await setUp();
      const onFrame = sink.onFrame;
      sink.onFrame = () => {
        throw new Error("No space left on device");
      };
      await source.start();
      await feed();
      expect(source.health()).toMatchObject({ state: "failing", frames: 0 });
      expect(source.health().message).toContain("No space left on device");
      expect(source.health().failures).toBeGreaterThan(0);
      sink.onFrame = onFrame;
      await feed();
      expect(frames.length).toBeGreaterThan(0);
      expect(source.health()).toMatchObject({ state: "ok", message: "" });
      await source.stop();
    });

    it("does not share state with another source of the same type", async () => {
      const first = await setUp();
      const second = await setUp();
      await first.source.start();
      await second.source.start();
      await first.feed();
      await first.source.stop();
      await second.feed();
      expect(second.frames.length).toBeGreaterThan(0);
      expect(second.source.health().state).toBe("ok");
      await second.source.stop();
    });
  });
}

/** A sink that creates indexes the way a collector does and passes frames to `onFrame`. */
class CountingSink implements FrameSink {
  onFrame: (frame: Frame) => void = () => {};
  readonly #indexes = new Map<string, ClusterIndex>();

  index(clusterName: string): ClusterIndex {
    const clusterIndex = this.#indexes.get(clusterName) ?? new ClusterIndex(clusterName);
    this.#indexes.set(clusterName, clusterIndex);
    return clusterIndex;
  }

  accept(frame: Frame): void {
    this.onFrame(frame);
  }

  acceptSummary(): void {}
}
