/** Per-second rates of device counters since the last reading, as in sensors/probes/counters.ts. */
#ifndef RATES_H
#define RATES_H

#include "sensor.h"

enum { DEVICES_MAX = 512, COUNTERS_MAX = 6, DEVICE_NAME_BYTES = 16 };

struct rates {
  bool has_reading;
  int64_t at_ms;
  unsigned device_count;
  /** The likely index of the next device, since the kernel always lists them in the same order. */
  unsigned expected;
  struct device {
    char name[DEVICE_NAME_BYTES];
    bool was_present;
    bool is_present;
    double before[COUNTERS_MAX];
    double now[COUNTERS_MAX];
    /** The increase between the last two readings; 0 if the device is new or was reset. */
    double added[COUNTERS_MAX];
  } devices[DEVICES_MAX];
};

/** Begins a reading. An unfinished reading is ignored. */
void begin_rates(struct rates *rates);
/** Records the counters of one device. Devices beyond DEVICES_MAX are ignored. */
void count_device(struct rates *rates, const char *name, const double counts[COUNTERS_MAX]);
/**
 * Reports the rates summed over all devices. Nothing is reported on the first reading, or if every device was reset.
 * @param metrics the metrics for the first `metric_count` counters
 * @returns the milliseconds since the last reading, or 0 if nothing was reported
 */
int64_t report_rates(struct rates *rates, struct instant at, const enum metric metrics[], unsigned metric_count);

#endif
