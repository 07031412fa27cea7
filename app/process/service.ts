/**
 * Runs a service until it is stopped by a signal. Shutdown takes at most five seconds. SIGHUP reloads the
 * configuration.
 */
import type { Clock } from "../../core/base/clock.js";
import { EXIT, getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import type { ServiceManager } from "../systemd/service-manager.js";
import { hasReceivedHangup } from "./early-hangup.js";
import { READY_MESSAGE } from "./supervisor.js";

export interface Service {
  /** Stops the service. Idempotent; never rejects. */
  stop(): Promise<void>;
  /**
   * Reloads the configuration, and resolves with false if it was rejected. Never rejects. Absent if the service has
   * nothing to reload.
   */
  reload?(): Promise<boolean>;
}

/**
 * Signals received within this interval count as one, because the terminal and npm may both forward the same Ctrl-C.
 */
const SIGNAL_DEBOUNCE_MS = 1_000;

/** Shutdown timeout. It is slightly below the five-second limit to leave time for the process to exit. */
const STOP_TIMEOUT_MS = 4_800;

export interface ServiceContext {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly process: NodeJS.Process;
  /** Aborted when the service finishes on its own. */
  readonly ended?: AbortSignal;
  /** Receives reports about the service, unless it is a child of `grate start`. */
  readonly manager?: Pick<ServiceManager, "reportReady" | "reportReload" | "stop">;
}

/**
 * Runs a service and resolves with the exit code once it has stopped. The process is killed if shutdown takes too long
 * or if another signal arrives more than one second after the first.
 */
export function runService(service: Service, context: ServiceContext): Promise<number> {
  const { clock, logger, process, ended } = context;
  const manager = process.channel ? undefined : context.manager;
  return new Promise((resolve) => {
    let stopping = false;
    let stoppingSinceMs = 0;
    const stop = (reason: string) => {
      if (stopping) {
        if (clock.monotonicMs() - stoppingSinceMs < SIGNAL_DEBOUNCE_MS) return;
        logger.warn({ reason }, "received a second stop signal, exiting immediately");
        killSelf(process);
      }
      stopping = true;
      stoppingSinceMs = clock.monotonicMs();
      manager?.stop();
      logger.info({ reason }, "stopping");
      const timer = clock.setTimer(() => {
        logger.error({ limitMs: STOP_TIMEOUT_MS }, "shutdown timed out, exiting");
        killSelf(process);
      }, STOP_TIMEOUT_MS);
      void stopService(service, logger).then((code) => {
        timer.cancel();
        resolve(code);
      });
    };
    process.on("SIGTERM", () => stop("SIGTERM"));
    process.on("SIGINT", () => {
      // Ctrl-C is also delivered to the child processes of `grate start`. Children ignore the signal and wait for the
      // parent to stop them.
      if (!process.channel) stop("SIGINT");
    });
    if (process.channel) {
      // The channel to `grate start` closes when the parent exits, even if it was killed.
      process.on("disconnect", () => stopping || stop("the parent process exited"));
      process.send?.(READY_MESSAGE);
    } else if (process.connected === false) stop("the parent process exited during startup");
    ended?.addEventListener("abort", () => stopping || stop("ended"));
    let reloading: Promise<void> = Promise.resolve();
    const reload = async () => {
      if (stopping) return;
      if (service.reload === undefined) logger.info("nothing to reload");
      const isAccepted = (await service.reload?.()) ?? true;
      manager?.reportReload(isAccepted);
    };
    const queueReload = () => {
      // Serialize reloads so that two signals in quick succession do not start two sets of sources.
      reloading = reloading.then(reload);
    };
    process.on("SIGHUP", queueReload);
    // The file may have changed after it was read.
    if (hasReceivedHangup(process)) queueReload();
    void manager?.reportReady();
  });
}

/**
 * Kills this process. exit() would wait for all threads, and a thread that is blocked on a hung disk never finishes.
 */
function killSelf(process: NodeJS.Process): void {
  process.kill(process.pid, "SIGKILL");
}

/** Stops the service and returns the exit code. Never rejects. */
async function stopService(service: Service, logger: Logger): Promise<number> {
  try {
    await service.stop();
    logger.info("stopped");
    return EXIT.ok;
  } catch (error) {
    logger.error({ err: error }, `shutdown failed: ${getErrorMessage(error)}`);
    return EXIT.runtime;
  }
}
