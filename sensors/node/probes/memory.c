#include <math.h>
#include <string.h>

#include "../files.h"
#include "../probes.h"

static const struct {
  const char *field;
  enum metric metric;
} FIELDS[] = {
    {"MemTotal:", MEM_TOTAL},
    {"MemFree:", MEM_FREE},
    {"MemShared:", MEM_SHARED},
    {"Buffers:", MEM_BUFFERS},
    {"Cached:", MEM_CACHED},
    {"MemAvailable:", MEM_AVAILABLE},
    {"Slab:", MEM_SLAB},
    {"SReclaimable:", MEM_SRECLAIMABLE},
    {"SwapTotal:", SWAP_TOTAL},
    {"SwapFree:", SWAP_FREE},
};
enum { FIELD_COUNT = sizeof FIELDS / sizeof *FIELDS, TOTAL = 0, SHARED = 2 };

/** Reports memory and swap usage from /proc/meminfo, which has lines such as "MemTotal: 24684084 kB". */
bool measure_memory(struct instant at) {
  (void)at;
  struct lines file;
  if (!open_proc(&file, "meminfo")) return false;
  double values[FIELD_COUNT];
  for (unsigned i = 0; i < FIELD_COUNT; i++) values[i] = NAN;
  for (char *line; (line = next_line(&file)) != NULL;) {
    const char *field = next_word(&line);
    double kilobytes = parse_count(next_word(&line));
    const char *unit = next_word(&line);
    if (unit == NULL || strcmp(unit, "kB") != 0 || isnan(kilobytes)) continue;
    for (unsigned i = 0; i < FIELD_COUNT; i++) {
      if (strcmp(field, FIELDS[i].field) == 0) values[i] = kilobytes;
    }
  }
  if (isnan(values[TOTAL])) return false;
  // Linux has not reported MemShared since 2.5.52. Report 0, as gmond does.
  if (isnan(values[SHARED])) values[SHARED] = 0;
  for (unsigned i = 0; i < FIELD_COUNT; i++) {
    if (!isnan(values[i])) report_number(FIELDS[i].metric, values[i]);
  }
  return true;
}
