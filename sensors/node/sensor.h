/** What the files of the node sensor share. All texts and tables have a fixed size, and nothing is allocated. */
#ifndef SENSOR_H
#define SENSOR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "specs.h"

/** The moment of a round. Rates use the monotonic clock because the wall clock may jump. */
struct instant {
  int64_t wall_ms;
  int64_t monotonic_ms;
};

/** Where files of the system are: /proc, /sys and /run, except in tests. */
struct roots {
  const char *procfs;
  const char *sysfs;
  const char *run;
};
extern struct roots roots;

/** One value of one metric. */
struct value {
  const struct spec *spec;
  /** Replace the star in the spec's texts: in its name, and in its title and description. NULL for most metrics. */
  const char *part;
  const char *part_title;
  /** Finite; unused if there is a text. */
  double number;
  /** NULL if the value is in `number`. Long text is truncated. */
  const char *text;
  /** Seconds without a value after which collectors forget the metric; 0 for never. */
  uint32_t dmax_s;
};

/** Probes pass each value on with this function. The sensor sends it, and the tests print it. */
void report(const struct value *value);

static inline void report_number(enum metric metric, double number) {
  report(&(struct value){.spec = &SPECS[metric], .number = number});
}

static inline void report_text(enum metric metric, const char *text) {
  report(&(struct value){.spec = &SPECS[metric], .text = text});
}

/** For metrics that exist once for each part of a machine, such as temp_*. */
static inline void report_part(enum metric metric, const char *part, const char *part_title, double number) {
  report(&(struct value){.spec = &SPECS[metric], .part = part, .part_title = part_title, .number = number});
}

/** Reads one aspect of the machine. If sensors/probes has a TypeScript version, test/sensors/probes runs both on the same files. */
struct probe {
  const char *name;
  /** Reads once. Omits metrics that cannot be read. @returns false if nothing could be read */
  bool (*measure)(struct instant at);
  /** The probe runs in every nth round. */
  unsigned every;
};
extern const struct probe PROBES[];
extern const size_t PROBE_COUNT;

#endif
