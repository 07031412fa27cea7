#include "rates.h"

#include <string.h>

void begin_rates(struct rates *rates) {
  rates->expected = 0;
  for (unsigned i = 0; i < rates->device_count; i++) rates->devices[i].is_present = false;
}

/** Finds the device, or adds it. Returns NULL if there is no room for it. */
static struct device *find_device(struct rates *rates, const char *name) {
  for (unsigned i = 0; i < rates->device_count; i++) {
    unsigned index = (rates->expected + i) % rates->device_count;
    if (strcmp(rates->devices[index].name, name) != 0) continue;
    rates->expected = index + 1;
    return &rates->devices[index];
  }
  // The kernel's own device names are shorter than the limit.
  if (rates->device_count == DEVICES_MAX || strlen(name) >= DEVICE_NAME_BYTES) return NULL;
  struct device *device = &rates->devices[rates->device_count++];
  strcpy(device->name, name);
  device->was_present = false;
  return device;
}

void count_device(struct rates *rates, const char *name, const double counts[COUNTERS_MAX]) {
  struct device *device = find_device(rates, name);
  if (device == NULL) return;
  device->is_present = true;
  memcpy(device->now, counts, sizeof device->now);
}

/**
 * Whether none of the device's counters has decreased. A decrease means that the device was reset, so it is treated as
 * new.
 */
static bool is_monotonic(const struct device *device) {
  for (unsigned i = 0; i < COUNTERS_MAX; i++) {
    if (device->now[i] < device->before[i]) return false;
  }
  return true;
}

int64_t report_rates(struct rates *rates, struct instant at, const enum metric metrics[], unsigned metric_count) {
  double added[COUNTERS_MAX] = {0};
  unsigned common = 0, steady = 0, kept = 0;
  for (unsigned i = 0; i < rates->device_count; i++) {
    struct device *device = &rates->devices[i];
    if (!device->is_present) continue;
    common += device->was_present;
    bool is_counted = device->was_present && is_monotonic(device);
    steady += is_counted;
    for (unsigned j = 0; j < COUNTERS_MAX; j++) {
      device->added[j] = is_counted ? device->now[j] - device->before[j] : 0;
      added[j] += device->added[j];
    }
    memcpy(device->before, device->now, sizeof device->before);
    device->was_present = true;
    rates->devices[kept++] = *device;
  }
  rates->device_count = kept;
  int64_t elapsed_ms = at.monotonic_ms - rates->at_ms;
  bool has_rates = rates->has_reading && elapsed_ms > 0 && (common == 0 || steady > 0);
  rates->has_reading = true;
  rates->at_ms = at.monotonic_ms;
  if (!has_rates) return 0;
  for (unsigned i = 0; i < metric_count; i++) report_number(metrics[i], added[i] * 1000 / (double)elapsed_ms);
  return elapsed_ms;
}
