#include <math.h>
#include <string.h>

#include "../files.h"
#include "../probes.h"

enum { COUNT_BYTES = 32 };

/** Reports totals over all memory controllers, or nothing if none can be read. */
static void report_memory_errors(void) {
  struct folder controllers;
  double corrected = 0, uncorrected = 0;
  unsigned count = 0;
  if (!open_sys_folder(&controllers, "devices/system/edac/mc")) return;
  for (const char *name; (name = next_name(&controllers)) != NULL;) {
    unsigned number;
    const char *rest = parse_prefixed_number(name, "mc", &number);
    if (rest == NULL || *rest != '\0') continue;
    char text[COUNT_BYTES];
    read_sys(text, sizeof text, "devices/system/edac/mc/%s/ce_count", name);
    double more_corrected = parse_count(text);
    read_sys(text, sizeof text, "devices/system/edac/mc/%s/ue_count", name);
    double more_uncorrected = parse_count(text);
    if (isnan(more_corrected + more_uncorrected)) continue;
    corrected += more_corrected;
    uncorrected += more_uncorrected;
    count++;
  }
  if (count == 0) return;
  report_number(ECC_CORRECTED, corrected);
  report_number(ECC_UNCORRECTED, uncorrected);
}

bool measure_faults(struct instant at) {
  (void)at;
  static const char KILLED[] = "oom_kill ";
  struct lines file;
  if (!open_proc(&file, "vmstat")) return false;
  for (char *line; (line = next_line(&file)) != NULL;) {
    if (strncmp(line, KILLED, strlen(KILLED)) != 0) continue;
    double killed = parse_count(line + strlen(KILLED));
    if (!isnan(killed)) report_number(OOM_KILLS, killed);
    close_lines(&file);
    break;
  }
  report_memory_errors();
  return true;
}
