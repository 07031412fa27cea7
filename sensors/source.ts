/** Sources read monitoring data and hand it on as frames. */
import type { Clock } from "../core/base/clock.js";
import type { Component } from "../core/base/component.js";
import type { Logger } from "../core/base/log.js";
import type { HostNamesConfig } from "../core/config/host-names.js";
import type { FrameSink } from "../core/model/hosts/frame.js";
import type { SourceHealth } from "../core/model/hosts/source.js";
import type { HostProcesses } from "../core/model/jobs/host-processes.js";
import type { SchedulerSink } from "../core/model/jobs/scheduler.js";

/**
 * start() rejects only for faults that an administrator must fix, such as an address in use. A peer that does not answer is
 * reported by health() and tried again. After stop() has resolved, no frame is handed on.
 */
export interface Source extends Component {
  /** Cheap; may be called at any time, even before start() and after stop(). */
  health(): SourceHealth;
  /** The processes on the host now. @returns undefined if the source cannot tell; rejects if the host does not answer */
  processesOf?(cluster: string, host: string): Promise<HostProcesses> | undefined;
}

/** What every source is given besides its part of the configuration. */
export interface SourceDeps {
  readonly sink: FrameSink;
  /** Receives nodes and jobs; absent if they are not needed. */
  readonly scheduler?: SchedulerSink | undefined;
  /** How host names are compared; default: as written. */
  readonly hostNames?: HostNamesConfig | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when the source starts or stops failing, as a failing source hands on no frames. */
  readonly onStateChange?: () => void;
}
