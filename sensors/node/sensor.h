/**
 * Declarations shared by all files of the node sensor. All strings and tables have a fixed size, and nothing is
 * allocated.
 */
#ifndef SENSOR_H
#define SENSOR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "specs.h"

/** The timestamp of a measurement round. Rates use the monotonic clock because the wall clock may jump. */
struct instant {
  int64_t wall_ms;
  int64_t monotonic_ms;
};

/** The locations of the system's files: /proc, /sys and /run, except in tests. */
struct roots {
  const char *procfs;
  const char *sysfs;
  const char *run;
};
extern struct roots roots;

/** A single metric value. */
struct value {
  const struct spec *spec;
  /**
   * Replacements for the asterisk in the spec: `part` is used in the name, and `part_title` in the title and
   * description. NULL for most metrics.
   */
  const char *part;
  const char *part_title;
  /** A finite number; unused if `text` is set. */
  double number;
  /** The string value; NULL if the value is in `number`. Long strings are truncated. */
  const char *text;
  /** Seconds without a value after which collectors forget the metric; 0 for never. */
  uint32_t dmax_s;
};

/**
 * Receives each value from the probes. The sensor's implementation sends the value, and the test implementation prints
 * it.
 */
void report(const struct value *value);

static inline void report_number(enum metric metric, double number) {
  report(&(struct value){.spec = &SPECS[metric], .number = number});
}

static inline void report_text(enum metric metric, const char *text) {
  report(&(struct value){.spec = &SPECS[metric], .text = text});
}

/** Reports a per-component metric, such as temp_*. */
static inline void report_part(enum metric metric, const char *part, const char *part_title, double number) {
  report(&(struct value){.spec = &SPECS[metric], .part = part, .part_title = part_title, .number = number});
}

/**
 * Measures one aspect of the machine. If sensors/probes has a TypeScript version of the probe, test/sensors/probes runs
 * both versions on the same files.
 */
struct probe {
  const char *name;
  /** Takes one reading, omitting metrics that cannot be read. Returns false if nothing could be read. */
  bool (*measure)(struct instant at);
  /** The probe runs once in this many rounds. */
  unsigned every;
};
extern const struct probe PROBES[];
extern const size_t PROBE_COUNT;

#endif
