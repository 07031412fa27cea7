/** The processes and login sessions currently on a host, as reported by its node sensor. */

/** Name of the metric that identifies a node sensor. Every sensor sends it, but gmond does not. */
export const SENSOR_VERSION = "grate_sensor";

export interface HostProcess {
  readonly pid: number;
  readonly uid: number;
  /** The process state as shown by ps, such as R, S or D. */
  readonly state: string;
  /** CPU usage in cores; null until the process has been sampled twice. */
  readonly cores: number | null;
  readonly memoryMb: number;
  /** Name of the program, without arguments. It is set by the process and can be any string. */
  readonly name: string;
}

export interface Login {
  readonly user: string;
  /** The terminal, such as "pts/0"; "-" if unknown. */
  readonly terminal: string;
  /** Login time, in epoch ms. */
  readonly sinceMs: number;
}

export interface HostProcesses {
  /** The processes that use the most resources, largest first. */
  readonly processes: readonly HostProcess[];
  readonly logins: readonly Login[];
}
