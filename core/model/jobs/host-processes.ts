/** Who uses a host at this moment, as its node sensor tells. */

/** Every node sensor sends this metric, and no gmond does. */
export const SENSOR_VERSION = "grate_sensor";

export interface HostProcess {
  readonly pid: number;
  readonly uid: number;
  /** As in ps: R, S, D ... */
  readonly state: string;
  /** Null until it has been measured twice. */
  readonly cores: number | null;
  readonly memoryMb: number;
  /** Of the program, without arguments. The program chooses it, so it may be anything. */
  readonly name: string;
}

export interface Login {
  readonly user: string;
  /** "pts/0"; "-" is unknown. */
  readonly terminal: string;
  /** Epoch ms. */
  readonly sinceMs: number;
}

export interface HostProcesses {
  /** Those that use the most, the largest first. */
  readonly processes: readonly HostProcess[];
  readonly logins: readonly Login[];
}
