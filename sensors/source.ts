/** Sources read monitoring data and deliver it as frames. */
import type { Clock } from "../core/base/clock.js";
import type { Component } from "../core/base/component.js";
import type { Logger } from "../core/base/log.js";
import type { HostNamesConfig } from "../core/config/host-names.js";
import type { FrameSink } from "../core/model/hosts/frame.js";
import type { SourceHealth } from "../core/model/hosts/source.js";
import type { HostProcesses } from "../core/model/jobs/host-processes.js";
import type { SchedulerSink } from "../core/model/jobs/scheduler.js";

/**
 * A source of monitoring data. start() rejects only for errors that an administrator must fix, such as an address in
 * use. A peer that does not respond is reported by health() and retried. No frame is delivered after stop() has
 * resolved.
 */
export interface Source extends Component {
  /** Returns the current health. It is cheap, and may be called at any time, even before start() and after stop(). */
  health(): SourceHealth;
  /**
   * Fetches the host's current processes.
   * @returns undefined if the source cannot provide them; rejects if the host does not respond
   */
  fetchProcesses?(cluster: string, host: string): Promise<HostProcesses> | undefined;
}

/** The dependencies that every source receives in addition to its configuration. */
export interface SourceDeps {
  readonly sink: FrameSink;
  /** Receives nodes and jobs; absent if they are not needed. */
  readonly scheduler?: SchedulerSink | undefined;
  /** How host names are compared. By default, they are compared exactly as written. */
  readonly hostNames?: HostNamesConfig | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * Called when the source starts or stops failing. This is needed because a failing source does not deliver frames.
   */
  readonly onStateChange?: () => void;
}
