/** Runs a service until a signal asks it to stop, which takes at most five seconds. SIGHUP reloads its configuration. */
import type { Clock } from "../../core/base/clock.js";
import { EXIT, messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { READY_MESSAGE } from "./supervisor.js";

export interface Service {
  /** Idempotent; never rejects. */
  stop(): Promise<void>;
  /** Absent if there is nothing to reload. Never rejects. */
  reload?(): Promise<void>;
}

/** A terminal and npm may both pass on the same Ctrl-C, so signals within this time count as one. */
const SAME_REQUEST_MS = 1_000;

/** Leaves some of the five seconds for the exit itself. */
const STOP_LIMIT_MS = 4_800;

export interface ServiceContext {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly process: NodeJS.Process;
  /** Aborted when the service ends by itself. */
  readonly ended?: AbortSignal;
}

/**
 * Resolves with the exit code when the service has stopped. If that takes too long, or a second signal arrives more than a
 * second after the first, the process is killed.
 */
export function runService(service: Service, context: ServiceContext): Promise<number> {
  const { clock, logger, process, ended } = context;
  return new Promise((resolve) => {
    let stopping = false;
    let stoppingSinceMs = 0;
    const stop = (reason: string) => {
      if (stopping) {
        if (clock.monotonicMs() - stoppingSinceMs < SAME_REQUEST_MS) return;
        logger.warn({ reason }, "second stop signal, exiting immediately");
        endNow(process);
      }
      stopping = true;
      stoppingSinceMs = clock.monotonicMs();
      logger.info({ reason }, "stopping");
      const limit = clock.setTimer(() => {
        logger.error({ limitMs: STOP_LIMIT_MS }, "shutdown timed out, exiting");
        endNow(process);
      }, STOP_LIMIT_MS);
      void stopped(service, logger).then((code) => {
        limit.cancel();
        resolve(code);
      });
    };
    process.on("SIGTERM", () => stop("SIGTERM"));
    process.on("SIGINT", () => {
      // Ctrl-C also reaches the children of `grate start`. They ignore it, because their parent stops them.
      if (!process.channel) stop("SIGINT");
    });
    if (process.channel) {
      // The channel to `grate start` closes when the parent exits, even if it was killed.
      process.on("disconnect", () => stopping || stop("the parent is gone"));
      process.send?.(READY_MESSAGE);
    } else if (process.connected === false) stop("the parent ended while this was starting");
    ended?.addEventListener("abort", () => stopping || stop("ended"));
    let reloading: Promise<void> = Promise.resolve();
    process.on("SIGHUP", () => {
      if (stopping) return;
      if (service.reload === undefined) logger.info("nothing to reload");
      // One at a time, so that two quick signals do not start two sets of sources.
      else reloading = reloading.then(() => (stopping ? undefined : service.reload?.()));
    });
  });
}

/** exit() waits for threads, and one that waits for a hanging disk never ends. */
function endNow(process: NodeJS.Process): void {
  process.kill(process.pid, "SIGKILL");
}

/** Never rejects. */
async function stopped(service: Service, logger: Logger): Promise<number> {
  try {
    await service.stop();
    logger.info("stopped");
    return EXIT.ok;
  } catch (error) {
    logger.error({ err: error }, `shutdown failed: ${messageOf(error)}`);
    return EXIT.runtime;
  }
}
