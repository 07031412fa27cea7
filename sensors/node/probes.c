#include "probes.h"

/** A round is 20 s by default, so each probe runs about as often as in gmond. */
const struct probe PROBES[] = {
    {"load", measure_load, 1},
    {"cpu", measure_cpu, 1},
    {"processes", measure_processes, 4},
    {"memory", measure_memory, 2},
    {"network", measure_network, 2},
    {"io", measure_io, 2},
    {"jobs", measure_jobs, 2},
    {"links", measure_links, 3},
    {"faults", measure_faults, 3},
    {"clock", measure_clock, 3},
    {"temperature", measure_temperature, 2},
    {"gpu", measure_gpu, 2},
    {"disk", measure_disk, 6},
    {"partitions", measure_partitions, 6},
    {"mounts", measure_mounts, 6},
    {"responses", measure_responses, 6},
    {"system", measure_system, 30},
    {"custom", measure_custom, 1},
};
const size_t PROBE_COUNT = sizeof PROBES / sizeof *PROBES;
