/**
 * Explains the metrics of hosts to administrators, by topic. docs/reference/metrics.md is generated from this table and from the
 * metrics' specs. The texts are kept apart from the descriptions in the specs, which are sent over the network. They are Markdown.
 */

export interface MetricTopic {
  readonly title: string;
  /** Where the values come from. */
  readonly source: string;
  /** The meaning of each metric, by its name. A star stands for a part of the machine. */
  readonly metrics: Readonly<Record<string, string>>;
  /** Paragraphs on what is counted, and when values are missing. */
  readonly notes?: readonly string[];
}

export const METRIC_TOPICS: readonly MetricTopic[] = [
  {
    title: "Load and processes",
    source: "Read from `/proc/loadavg`. The kernel counts each thread as a task.",
    metrics: {
      load_one:
        "Tasks that are running, waiting for a CPU or waiting for a disk, averaged over one minute. A fully used host has a load near `cpu_num`. A high load with idle CPUs points to a slow disk or file server.",
      load_five: "As `load_one`, averaged over five minutes.",
      load_fifteen: "As `load_one`, averaged over fifteen minutes.",
      proc_run:
        "Tasks that are running or waiting for a CPU at this instant, except the sensor itself. For triggers, use `load_one`.",
      proc_total: "All tasks.",
    },
    notes: ["In a container, these values describe the whole machine."],
  },
  {
    title: "CPU time",
    source: "How all CPUs together spent their time since the last reading, from `/proc/stat`.",
    metrics: {
      cpu_user: "Time spent in user processes, including virtual machines. On a compute node, this is the useful work.",
      cpu_nice: "Time spent in user processes of low priority.",
      cpu_system:
        "Time spent in the kernel, including interrupts. A high share points to many small reads and writes, heavy network traffic or a shortage of memory.",
      cpu_idle: "Time with nothing to do and no disk to wait for.",
      cpu_wio:
        "I/O wait, shown as `wa` by `top`: time in which a CPU was idle while a task waited for a disk. If it stays high, storage or swapping limits the work, not the CPUs; look at `io_busymax` and `swap_free`. Waiting for a network file system is not always counted.",
      cpu_intr: "Time spent in hardware interrupts; part of `cpu_system`.",
      cpu_sintr: "Time spent in software interrupts, mostly for network traffic; part of `cpu_system`.",
      cpu_steal: "In a virtual machine: time that the hypervisor gave to other machines.",
      cpu_guest: "Time spent running virtual machines.",
      cpu_gnice: "Time spent running virtual machines of low priority.",
      cpu_aidle: "Idle time, averaged since the last boot.",
      "multicpu_idle*":
        "Idle time of one CPU: `multicpu_idle0`, `multicpu_idle1` and so on. Needs `each-core: true`, and at most 256 CPUs.",
    },
    notes: [
      "`cpu_user + cpu_nice + cpu_system + cpu_idle + cpu_wio + cpu_steal` is 100. A share needs two readings, so the first reading after a start has only `cpu_aidle`. The reading after a CPU was taken offline has no shares either.",
    ],
  },
  {
    title: "CPU clock",
    source: "Read from `/sys/devices/system/cpu` and `/proc/cpuinfo`.",
    metrics: {
      cpu_num: "Online CPUs, including hardware threads.",
      cpu_speed: "The highest clock rate of the first CPU. Most virtual machines on ARM do not report it.",
      cpu_clock:
        "The actual clock rate, on average. Idle CPUs slow down, so compare only hosts with the same load and `cpu_model`.",
      cpu_throttled:
        "How often a processor was slowed down since the last boot because it was too hot, averaged over the sockets. Only Intel processors count this.",
      cpu_model: "The model, such as `AMD EPYC 7763 64-Core Processor`; on ARM, the part number.",
    },
    notes: [
      "`cpu_clock` and `cpu_throttled` are sampled on up to eight CPUs, spread over all sockets, because the kernel interrupts a CPU to read its clock rate and parallel jobs suffer from interrupts. Virtual machines have neither.",
    ],
  },
  {
    title: "Memory",
    source: "Read from `/proc/meminfo`. A KB is 1,024 bytes.",
    metrics: {
      mem_total: "Memory that the kernel can use.",
      mem_available:
        "Memory that processes can get without swapping, as estimated by the kernel. Use this to detect a shortage. Needs Linux 3.14.",
      mem_free:
        "Memory that is not used at all. It is small on any healthy machine, because the kernel fills spare memory with caches.",
      mem_cached: "The cache of files, including shared memory such as `/dev/shm`.",
      mem_buffers: "The cache of block devices.",
      mem_shared: "Always 0 since Linux 2.5.52.",
      mem_slab: "Memory used for the kernel's own objects.",
      mem_sreclaimable: "The part of `mem_slab` that can be freed when memory is short.",
      swap_total: "Swap space on all devices.",
      swap_free: "Unused swap space.",
    },
    notes: ["In a container, these values describe the whole machine."],
  },
  {
    title: "Memory errors",
    source:
      "Read from `/sys/devices/system/edac` and `/proc/vmstat`. All count from the last boot; `increase()` allows for that.",
    metrics: {
      ecc_corrected: "Memory errors that were corrected. A growing count is a sign of a failing module.",
      ecc_uncorrected: "Memory errors that could not be corrected, so that data was lost.",
      oom_kills:
        "Processes that the kernel killed because memory ran out, in the machine or within a job's own limit. Needs Linux 4.13.",
    },
    notes: [
      "Memory errors need ECC memory and the kernel's EDAC driver for the processor, which virtual machines do not have. Some machines report them only to their management controller (`ipmitool sel elist`).",
    ],
  },
  {
    title: "Disk space",
    source: "Measured with statfs(2) on the local file systems in `/proc/mounts`. A GB is 1,000,000,000 bytes.",
    metrics: {
      disk_total: "Size of all local file systems together.",
      disk_free: "Space on them that is available to users other than root.",
      part_max_used: "How full the fullest local file system is. Space reserved for root counts as used.",
      "part_used_*":
        "The same for one file system, by its mount point: `part_used_rootfs`, `part_used_srv_big_data`. At most 16 are reported.",
      inodes_max_used:
        "The highest share of inodes in use on any local file system. Without free inodes no file can be created, however much space is left.",
      "inodes_used_*": "The same for one file system. Those without inodes, such as FAT and Btrfs, are left out.",
    },
    notes: [
      "Grate counts writable file systems of a type for local disks, such as ext4, XFS and Btrfs, and each device once. A ZFS pool counts as one disk, and the root file system counts even if it is an overlay or in memory. No others are queried, because the call may never return if a file server is down. That excludes GPFS and file systems in user space, some of which gmond counts, and disks mounted below a shared file system.",
      "If a file system returns an error, or nothing within two seconds, `disk_total`, `disk_free` and `part_max_used` are not reported, because a sum without one disk would look like a disk that vanished. The log names the mount point. Mount points below a directory that only root may enter are seen only by a sensor that runs as root.",
    ],
  },
  {
    title: "Disk activity",
    source: "Read from `/proc/diskstats`, as rates since the last reading.",
    metrics: {
      io_nread: "Data read from all local disks together.",
      io_nwrite: "Data written to all local disks together.",
      io_reads: "Read requests to all local disks together.",
      io_writes: "Write requests to all local disks together.",
      io_busymax:
        "Share of the time in which the busiest disk had work to do. Near 100, a rotating disk is saturated; an SSD may still have reserves.",
      io_max_wait_time: "Mean time of a read or write on the slowest disk, including the time in its queue.",
      io_max_svc_time: "The same without the time in the queue.",
    },
    notes: [
      "Only whole disks count, such as `sda` and `nvme0n1`, because partitions, RAID, LVM and loop devices would count the same bytes again. Network file systems are not included.",
    ],
  },
  {
    title: "Mounts",
    source: "Based on `/proc/mounts` and `/etc/fstab`.",
    metrics: {
      fs_mounted: "1 if every file system that should be mounted is, else 0.",
      fs_missing: "The missing file systems, such as `/home, /scratch (read-only)`, or `none`.",
      fs_responding: "1 if all shared file systems respond, else 0.",
      fs_silent: "The shared file systems that do not respond.",
    },
    notes: [
      "A file system is missing if `/etc/fstab` lists it without `noauto` and it is not mounted, even with `nofail`. So is a local disk that has become read-only, as happens after a disk error. A shared file system (AFS, BeeGFS, Ceph, CIFS, GlusterFS, GPFS, Lustre, NFS, PanFS, WekaFS) is also missing for a day if it vanishes after it was mounted for at least an hour.",
      "File systems of an automounter, those below another shared one and those that users mount with FUSE are never missing. A local disk counts as missing if its mount point in `/etc/fstab` is a symbolic link, so write the real path there. At most 32 entries of `/etc/fstab` and 16 shared file systems are checked.",
    ],
  },
  {
    title: "Network traffic",
    source: "Read from `/proc/net/dev`, as rates since the last reading.",
    metrics: {
      bytes_in: "Data received on all interfaces together.",
      bytes_out: "Data sent on all interfaces together.",
      pkts_in: "Packets received on all interfaces together.",
      pkts_out: "Packets sent on all interfaces together.",
      mtu: "The smallest MTU of all interfaces that are up, in bytes.",
    },
    notes: [
      "As in gmond, `lo` and bonds are left out. Bridges, VLANs and the interfaces of containers are included, so a packet may count more than once. RDMA traffic, such as MPI over InfiniBand, bypasses these counters. If a counter decreases, for example because a driver was reloaded, that reading has no rates.",
    ],
  },
  {
    title: "Network links",
    source:
      "Read from `/sys/class/infiniband` and `/sys/class/net`, for up to 32 physical InfiniBand and Ethernet ports.",
    metrics: {
      net_speed: "The negotiated speed of all links together. It decreases if any link fails or becomes slower.",
      net_errors:
        "Damaged packets on all links together: `symbol_error` and `port_rcv_errors` for InfiniBand, `rx_crc_errors` for Ethernet. They point to a bad cable or port. Dropped packets are not counted.",
      net_lost: "How often a link was lost since the last boot, even for a moment.",
      net_ports:
        "The names of all ports, with or without a cable: `eno1 eno2 mlx5_0/1`. Hosts with the same ports should have the same `net_speed`.",
    },
    notes: [
      "Bridges, bonds, virtual functions and the USB adapters of management controllers are left out. A port for RDMA over Ethernet counts once, and an InfiniBand port only while it is `ACTIVE`. Old InfiniBand cards stop counting errors at 65,535 until their counters are reset. Virtual machines usually have none of these metrics.",
    ],
  },
  {
    title: "Temperatures",
    source: "Read from `/sys/class/hwmon` and `/sys/class/thermal`.",
    metrics: {
      cpu_temp:
        "The hottest CPU sensor. If an AMD processor reports both `Tdie` and `Tctl`, only `Tdie` is used, because `Tctl` may include an offset for fan control.",
      "temp_*":
        "One sensor, by its chip and label, or one thermal zone: `temp_coretemp_core_0`, `temp_nvme_composite`, `temp_x86_pkg_temp`. Further chips of the same name are numbered: `temp_nvme_2_composite`.",
    },
    notes: [
      "`cpu_temp` needs a chip `coretemp`, `k8temp`, `k10temp`, `zenpower` or `via_cputemp`, or a thermal zone of the CPU. Sensors are left out if they report a fault or show a value of an unconnected input: 0, -55 or less, or 127 or more. Sensors behind the management controller (IPMI) are not read. Virtual machines usually have no sensors.",
    ],
  },
  {
    title: "GPUs",
    source:
      "AMD GPUs are read from `/sys/class/drm`. NVIDIA GPUs are read with `nvidia-smi`, which needs `grate-sensor install --gpu`.",
    metrics: {
      gpu_num: "GPUs that respond.",
      gpu_free: "GPUs that are less than 5 % busy and use less than 5 % of their memory.",
      gpu_temp: "The temperature of the hottest GPU.",
      gpu_throttled: "GPUs that are slowed down by heat or lack of power. NVIDIA only.",
      gpu_ok: "1 if no GPU has a fault, else 0.",
      gpu_faults:
        "The faults, such as `gpu2: 3 uncorrected memory errors`, or `none`. For NVIDIA, this includes serious Xid errors of the last 24 hours.",
      "gpu*_util": "Share of the time in which one GPU is busy: `gpu0_util`, `gpu1_util` and so on.",
      "gpu*_mem_used": "Memory of one GPU that is in use.",
      "gpu*_mem_total": "Memory of one GPU.",
      "gpu*_temp": "The temperature of one GPU. NVIDIA only.",
    },
    notes: [
      "The names are those of Ganglia's module for NVIDIA, where it has the metric. Integrated graphics with less than 4 GB of their own memory are left out.",
    ],
  },
  {
    title: "Usage by jobs",
    source: "Read from Slurm's control groups below `/sys/fs/cgroup`.",
    metrics: {
      jobs: "For each job on the host, its ID, its CPU seconds so far and its memory in MB: `4711 83.7 16384;...`. The collector computes from it how well jobs use their hosts; the pages do not show the text itself.",
    },
    notes: [
      "Slurm must use control groups: `ProctrackType=proctrack/cgroup`, and with cgroup v1 also `JobAcctGatherType=jobacct_gather/cgroup`. The memory is that of the processes and `/dev/shm`, without the cache of files; it is `-` unless Slurm limits memory (`ConstrainRAMSpace`). Several slurmds on one machine are not supported.",
      "All jobs share one metric, because gmetad would otherwise keep a file for each job forever. Its 800 bytes hold the newest 40 to 60 jobs. Clients of the XML ports see these job IDs, even if the scheduler hides them.",
    ],
  },
  {
    title: "System",
    source: "Facts about the machine, and about the program that measures it.",
    metrics: {
      boottime: "The time of the last boot, as Unix time.",
      sys_clock: "The machine's own clock, as Unix time.",
      machine_type:
        "The architecture, such as `x86_64` or `aarch64`. On 64-bit POWER, Grate reports `ppc64le` and gmond `powerpc`.",
      os_name: "The operating system, such as `Linux`.",
      os_release: "The version of the kernel.",
      location:
        "Where the machine is, as rack, rank and plane. They become the labels `rack`, `rank` and `plane`, unless `labels` in the configuration sets them.",
      heartbeat:
        "When gmond or the sensor was started, as Unix time. It is sent regularly to show that the host is up.",
      gexec: "Whether gexec, an obsolete program to start jobs, is available.",
      grate_sensor: "The version of grate-sensor.",
      "grate_probe_ok_*": "1 if the last reading of a probe succeeded, else 0: `grate_probe_ok_disk`.",
      "grate_probe_seconds_*": "How long the last reading of a probe took.",
    },
  },
];
