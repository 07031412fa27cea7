/** One function for each probe; probes.c lists them. */
#ifndef PROBES_H
#define PROBES_H

#include "sensor.h"

bool measure_clock(struct instant at);
bool measure_cpu(struct instant at);
bool measure_custom(struct instant at);
bool measure_disk(struct instant at);
bool measure_gpu(struct instant at);
bool measure_faults(struct instant at);
bool measure_io(struct instant at);
bool measure_jobs(struct instant at);
bool measure_links(struct instant at);
bool measure_load(struct instant at);
bool measure_memory(struct instant at);
bool measure_mounts(struct instant at);
bool measure_network(struct instant at);
bool measure_partitions(struct instant at);
bool measure_processes(struct instant at);
bool measure_responses(struct instant at);
bool measure_system(struct instant at);
bool measure_temperature(struct instant at);

/** The directory of custom metrics; NULL if there is none. */
extern const char *metrics_folder;

#endif
