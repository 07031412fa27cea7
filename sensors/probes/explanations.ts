/**
 * Explains host metrics to administrators, grouped by topic. docs/reference/metrics.md is generated from this table and
 * from the metric specs. The explanations are in Markdown, and are kept separate from the descriptions in the specs,
 * which are sent over the network.
 */

export interface MetricTopic {
  readonly title: string;
  /** Where the values come from. */
  readonly source: string;
  /**
   * The meaning of each metric, by name. An asterisk stands for a component, such as a partition or a temperature
   * sensor.
   */
  readonly metrics: Readonly<Record<string, string>>;
  /** Paragraphs that explain what is counted and when values are missing. */
  readonly notes?: readonly string[];
}

export const METRIC_TOPICS: readonly MetricTopic[] = [
  {
    title: "Load and processes",
    source: "Read from `/proc/loadavg`. The kernel counts each thread as a task.",
    metrics: {
      load_one:
        "Number of tasks that are running, waiting for a CPU or waiting for a disk, averaged over one minute. A fully used host has a load near `cpu_num`. A high load with idle CPUs points to a slow disk or file server.",
      load_five: "Like `load_one`, but averaged over five minutes.",
      load_fifteen: "Like `load_one`, but averaged over fifteen minutes.",
      proc_run:
        "Number of tasks that are running or waiting for a CPU at this instant, excluding the sensor itself. For triggers, use `load_one`.",
      proc_total: "Total number of tasks.",
    },
    notes: ["In a container, these values describe the whole machine."],
  },
  {
    title: "CPU time",
    source: "Breakdown of total CPU time since the last reading, from `/proc/stat`.",
    metrics: {
      cpu_user: "Time spent in user processes, including virtual machines. On a compute node, this is the useful work.",
      cpu_nice: "Time spent in low-priority user processes.",
      cpu_system:
        "Time spent in the kernel, including interrupts. A high percentage indicates many small reads and writes, heavy network traffic or a shortage of memory.",
      cpu_idle: "Time spent idle with no outstanding disk I/O.",
      cpu_wio:
        "I/O wait, shown as `wa` by `top`: time in which a CPU was idle while a task waited for a disk. If it stays high, the bottleneck is storage or swapping rather than the CPUs; check `io_busymax` and `swap_free`. Waiting for a network file system is not always counted.",
      cpu_intr: "Time spent in hardware interrupts; part of `cpu_system`.",
      cpu_sintr: "Time spent in software interrupts, mostly for network traffic; part of `cpu_system`.",
      cpu_steal: "In a virtual machine: time that the hypervisor spent running other virtual machines.",
      cpu_guest: "Time spent running virtual machines.",
      cpu_gnice: "Time spent running low-priority virtual machines.",
      cpu_aidle: "Idle time, averaged since the last boot.",
      "multicpu_idle*":
        "Idle time of one CPU: `multicpu_idle0`, `multicpu_idle1` and so on. Requires `each-core: true` and at most 256 CPUs.",
    },
    notes: [
      "`cpu_user + cpu_nice + cpu_system + cpu_idle + cpu_wio + cpu_steal` adds up to 100. Computing a percentage requires two readings, so the first reading after startup has only `cpu_aidle`. The reading after a CPU was taken offline has no percentages either.",
    ],
  },
  {
    title: "CPU clock",
    source: "Read from `/sys/devices/system/cpu` and `/proc/cpuinfo`.",
    metrics: {
      cpu_num: "Number of online CPUs, including hardware threads.",
      cpu_speed: "The maximum clock rate of the first CPU. Most virtual machines on ARM do not report it.",
      cpu_clock:
        "The current clock rate, averaged across CPUs. Idle CPUs slow down, so compare only hosts with the same load and `cpu_model`.",
      cpu_throttled:
        "Number of thermal throttling events since the last boot, averaged across sockets. Only Intel processors report this.",
      cpu_model: "The CPU model, such as `AMD EPYC 7763 64-Core Processor`; on ARM, the part number.",
    },
    notes: [
      "`cpu_clock` and `cpu_throttled` are sampled on up to eight CPUs, spread over all sockets, because the kernel interrupts a CPU to read its clock rate and parallel jobs suffer from interrupts. Virtual machines report neither metric.",
    ],
  },
  {
    title: "Memory",
    source: "Read from `/proc/meminfo`. A KB is 1,024 bytes.",
    metrics: {
      mem_total: "Memory that the kernel can use.",
      mem_available:
        "Memory available to processes without swapping, as estimated by the kernel. Use this metric to detect low memory. Requires Linux 3.14.",
      mem_free:
        "Completely unused memory. It is small on any healthy machine, because the kernel fills spare memory with caches.",
      mem_cached: "The page cache, including shared memory such as `/dev/shm`.",
      mem_buffers: "The block device cache.",
      mem_shared: "Always 0 since Linux 2.5.52.",
      mem_slab: "Memory used for kernel data structures.",
      mem_sreclaimable: "The part of `mem_slab` that can be reclaimed under memory pressure.",
      swap_total: "Swap space on all devices.",
      swap_free: "Unused swap space.",
    },
    notes: ["In a container, these values describe the whole machine."],
  },
  {
    title: "Memory errors",
    source:
      "Read from `/sys/devices/system/edac` and `/proc/vmstat`. All counters are reset at boot; `increase()` accounts for that.",
    metrics: {
      ecc_corrected: "Number of corrected memory errors. A growing count is a sign of a failing module.",
      ecc_uncorrected: "Number of uncorrectable memory errors, which cause data loss.",
      oom_kills:
        "Number of processes killed by the OOM killer because the machine ran out of memory or a job reached its memory limit. Requires Linux 4.13.",
    },
    notes: [
      "Counting memory errors requires ECC memory and the kernel's EDAC driver for the processor, which virtual machines do not have. Some machines report memory errors only to their management controller (`ipmitool sel elist`).",
    ],
  },
  {
    title: "Disk space",
    source: "Measured with statfs(2) on the local file systems in `/proc/mounts`. A GB is 1,000,000,000 bytes.",
    metrics: {
      disk_total: "Total size of all local file systems.",
      disk_free: "Space on local file systems that is available to users other than root.",
      part_max_used:
        "Percentage of space used on the fullest local file system. Space reserved for root counts as used.",
      "part_used_*":
        "Space used on a single file system, named after its mount point: `part_used_rootfs`, `part_used_srv_big_data`. At most 16 are reported.",
      inodes_max_used:
        "The highest percentage of inodes in use on any local file system. Without free inodes no file can be created, however much space is left.",
      "inodes_used_*":
        "Percentage of inodes in use on a single file system. File systems without inodes, such as FAT and Btrfs, are omitted.",
    },
    notes: [
      "Grate counts writable file systems of local disk types, such as ext4, XFS and Btrfs, and counts each device once. A ZFS pool counts as one disk, and the root file system counts even if it is an overlay or in memory. Other file systems are not queried, because the call may never return if a file server is down. That excludes GPFS and user-space file systems, some of which gmond counts, and disks mounted below a shared file system.",
      "If a file system returns an error, or does not respond within two seconds, `disk_total`, `disk_free` and `part_max_used` are not reported, because a total with one disk missing would look as if the disk had vanished. The log names the mount point. Mount points below a directory that only root can access are visible only to a sensor that runs as root.",
    ],
  },
  {
    title: "Disk activity",
    source: "Read from `/proc/diskstats`, as rates since the last reading.",
    metrics: {
      io_nread: "Total data read from all local disks.",
      io_nwrite: "Total data written to all local disks.",
      io_reads: "Total read requests to all local disks.",
      io_writes: "Total write requests to all local disks.",
      io_busymax:
        "Percentage of time that the busiest disk was processing requests. Near 100, a rotating disk is saturated; an SSD may still have spare capacity.",
      io_max_wait_time: "Mean read or write latency on the slowest disk, including queueing time.",
      io_max_svc_time: "Like `io_max_wait_time`, but excluding queueing time.",
    },
    notes: [
      "Only whole disks count, such as `sda` and `nvme0n1`, because partitions, RAID, LVM and loop devices would count the same bytes again. Network file systems are not included.",
    ],
  },
  {
    title: "Mounts",
    source: "Based on `/proc/mounts` and `/etc/fstab`.",
    metrics: {
      fs_mounted: "1 if all expected file systems are mounted; 0 otherwise.",
      fs_missing: "The missing file systems, such as `/home, /scratch (read-only)`, or `none`.",
      fs_responding: "1 if all shared file systems are responding; 0 otherwise.",
      fs_silent: "The shared file systems that are not responding.",
    },
    notes: [
      "A file system is missing if it is in `/etc/fstab` but not mounted. `noauto` entries are ignored; `nofail` entries are not. A local disk also counts as missing if it has become read-only, as happens after a disk error. A shared file system (AFS, BeeGFS, Ceph, CIFS, GlusterFS, GPFS, Lustre, NFS, PanFS, WekaFS) that disappears after being mounted for at least an hour is reported as missing for one day.",
      "Automounted file systems, mounts nested under a shared file system, and users' FUSE mounts never count as missing. A local disk counts as missing if its mount point in `/etc/fstab` is a symbolic link, so use the real path in that file. At most 32 entries of `/etc/fstab` and 16 shared file systems are checked.",
    ],
  },
  {
    title: "Network traffic",
    source: "Read from `/proc/net/dev`, as rates since the last reading.",
    metrics: {
      bytes_in: "Total data received on all interfaces.",
      bytes_out: "Total data sent on all interfaces.",
      pkts_in: "Total packets received on all interfaces.",
      pkts_out: "Total packets sent on all interfaces.",
      mtu: "The smallest MTU of all interfaces that are up, in bytes.",
    },
    notes: [
      "As in gmond, `lo` and bonds are excluded. Bridges, VLANs and container interfaces are included, so a packet may count more than once. RDMA traffic, such as MPI over InfiniBand, bypasses these counters. If a counter decreases, for example because a driver was reloaded, that reading has no rates.",
    ],
  },
  {
    title: "Network links",
    source:
      "Read from `/sys/class/infiniband` and `/sys/class/net`, for up to 32 physical InfiniBand and Ethernet ports.",
    metrics: {
      net_speed: "The total negotiated speed of all links. It decreases if any link fails or becomes slower.",
      net_errors:
        "Total corrupted packets on all links: `symbol_error` and `port_rcv_errors` for InfiniBand, `rx_crc_errors` for Ethernet. They point to a bad cable or port. Dropped packets are not counted.",
      net_lost: "Number of times a link has gone down since the last boot, however briefly.",
      net_ports:
        "The names of all ports, with or without a cable: `eno1 eno2 mlx5_0/1`. Hosts with the same ports should have the same `net_speed`.",
    },
    notes: [
      "Bridges, bonds, virtual functions and the USB adapters of management controllers are excluded. A port for RDMA over Ethernet counts once, and an InfiniBand port only while it is `ACTIVE`. Old InfiniBand cards stop counting errors at 65,535 until their counters are reset. Virtual machines usually have none of these metrics.",
    ],
  },
  {
    title: "Temperatures",
    source: "Read from `/sys/class/hwmon` and `/sys/class/thermal`.",
    metrics: {
      cpu_temp:
        "The highest temperature reported by any CPU sensor. If an AMD processor reports both `Tdie` and `Tctl`, only `Tdie` is used, because `Tctl` may include an offset for fan control.",
      "temp_*":
        "The temperature of a single sensor (named after its chip and label) or thermal zone: `temp_coretemp_core_0`, `temp_nvme_composite`, `temp_x86_pkg_temp`. Additional chips with the same name are numbered: `temp_nvme_2_composite`.",
    },
    notes: [
      "`cpu_temp` requires a `coretemp`, `k8temp`, `k10temp`, `zenpower` or `via_cputemp` chip, or a CPU thermal zone. Sensors are omitted if they report a fault or show a value typical of an unconnected input: 0, -55 or less, or 127 or more. Sensors behind the management controller (IPMI) are not read. Virtual machines usually have no sensors.",
    ],
  },
  {
    title: "GPUs",
    source:
      "AMD GPUs are read from `/sys/class/drm`. NVIDIA GPUs are read with `nvidia-smi`, which requires `grate-sensor install --gpu`.",
    metrics: {
      gpu_num: "Number of GPUs that are responding.",
      gpu_free: "Number of GPUs that are less than 5 % busy and use less than 5 % of their memory.",
      gpu_temp: "The temperature of the hottest GPU.",
      gpu_throttled: "Number of GPUs that are being throttled because of temperature or power. NVIDIA only.",
      gpu_ok: "1 if no GPU has a fault; 0 otherwise.",
      gpu_faults:
        "The faults, such as `gpu2: 3 uncorrected memory errors`, or `none`. For NVIDIA, this includes serious Xid errors in the last 24 hours.",
      "gpu*_util": "Percentage of time that a single GPU is busy: `gpu0_util`, `gpu1_util` and so on.",
      "gpu*_mem_used": "Memory in use on a single GPU.",
      "gpu*_mem_total": "Total memory of a single GPU.",
      "gpu*_temp": "The temperature of a single GPU. NVIDIA only.",
    },
    notes: [
      "Metrics that Ganglia's NVIDIA module also reports have the same names as in that module. Integrated GPUs with less than 4 GB of dedicated memory are excluded.",
    ],
  },
  {
    title: "Usage by jobs",
    source: "Read from Slurm's control groups below `/sys/fs/cgroup`.",
    metrics: {
      jobs: "The job ID, cumulative CPU seconds and memory usage in MB of each job on the host: `4711 83.7 16384;...`. The collector uses it to compute how efficiently jobs use their hosts; the pages do not show the text itself.",
    },
    notes: [
      "Slurm must use control groups: `ProctrackType=proctrack/cgroup`, and with cgroup v1 also `JobAcctGatherType=jobacct_gather/cgroup`. The memory figure covers the job's processes and `/dev/shm` but not the page cache; it is `-` unless Slurm limits memory (`ConstrainRAMSpace`). Running multiple slurmd instances on one machine is not supported.",
      "All jobs share one metric, because gmetad would otherwise keep a file for each job forever. The value is limited to 800 bytes, which is enough for the newest 40 to 60 jobs. Grate neither stores nor serves this metric, because the scheduler may hide job IDs. A gmond that receives it does serve it.",
    ],
  },
  {
    title: "System",
    source: "Information about the machine and the program that measures it.",
    metrics: {
      boottime: "The time of the last boot, as Unix time.",
      sys_clock: "The machine's own clock, as Unix time.",
      machine_type:
        "The architecture, such as `x86_64` or `aarch64`. On 64-bit POWER, Grate reports `ppc64le` and gmond `powerpc`.",
      os_name: "The operating system, such as `Linux`.",
      os_release: "The kernel version.",
      location:
        "The machine's location, as rack, rank and plane. These values become the labels `rack`, `rank` and `plane`, unless `labels` in the configuration sets them.",
      heartbeat:
        "When gmond or the sensor was started, as Unix time. It is sent regularly to show that the host is up.",
      gexec: "Whether gexec, an obsolete job launcher, is available.",
      grate_sensor: "The version of grate-sensor.",
      "grate_probe_ok_*": "1 if the last reading of a probe succeeded; 0 otherwise. Example: `grate_probe_ok_disk`.",
      "grate_probe_seconds_*": "How long the last reading of a probe took.",
    },
  },
];
