import { expect, test } from "vitest";
import { createSchedulerEnvironment } from "../../../sensors/scheduler/reader.js";

const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/pbs/bin:/opt/torque/bin";

test.each([
  [[], { HOME: "/root", SLURM_TIME_FORMAT: "%s" }, { PATH: DEFAULT_PATH }],
  [[{ scheduler: "slurm" }], { SLURM_CONF: "/opt/slurm.conf" }, { PATH: DEFAULT_PATH, SLURM_CONF: "/opt/slurm.conf" }],
  [[{ scheduler: "slurm", commands: "/opt/slurm/bin" }], {}, { PATH: `/opt/slurm/bin:${DEFAULT_PATH}` }],
  [[{ scheduler: "pbs" }], { PBS_CONF_FILE: "/opt/pbs.conf" }, { PATH: DEFAULT_PATH, PBS_CONF_FILE: "/opt/pbs.conf" }],
  [
    [{ scheduler: "slurm" }, { scheduler: "grid-engine", commands: "/opt/sge/bin/lx-amd64/" }],
    { SGE_CELL: "hpc" },
    { PATH: `/opt/sge/bin/lx-amd64/:${DEFAULT_PATH}`, SGE_ROOT: "/opt/sge", SGE_CELL: "hpc" },
  ],
  [
    [{ scheduler: "grid-engine", commands: "/usr/bin" }],
    { SGE_ROOT: "/var/lib/sge" },
    { PATH: `/usr/bin:${DEFAULT_PATH}`, SGE_ROOT: "/var/lib/sge" },
  ],
] as const)(
  "builds the command environment for source %j when the collector's environment is %j",
  (sources, own, expected) => {
    expect(createSchedulerEnvironment(sources, own)).toEqual({ LC_ALL: "C.UTF-8", ...expected });
  },
);
