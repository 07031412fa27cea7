#include <math.h>
#include <string.h>

#include "../files.h"
#include "../probes.h"

/** CPU states, in the order of /proc/stat. */
enum { USER, NICE, SYSTEM, IDLE, IOWAIT, IRQ, SOFTIRQ, STEAL, STATE_COUNT };
/** Minimum number of states. Linux 2.4 had only the first four. */
enum { STATE_COUNT_MIN = 4 };

/**
 * Maximum tolerated decrease. Idle and I/O wait times may decrease slightly, but a larger decrease means that the set
 * of CPUs has changed.
 */
enum { DECREASE_TICKS_MAX = 300 };

/** Reads "cpu  10683 0 2712 212860 336 0 47 12 0 0", the sum of all CPUs. */
static bool read_times(double times[STATE_COUNT]) {
  struct lines file;
  if (!open_proc(&file, "stat")) return false;
  char *line;
  do {
    line = next_line(&file);
  } while (line != NULL && strncmp(line, "cpu ", 4) != 0);
  close_lines(&file);
  if (line == NULL) return false;
  next_word(&line);
  for (unsigned i = 0; i < STATE_COUNT; i++) {
    const char *word = next_word(&line);
    if (word == NULL) return i >= STATE_COUNT_MIN;
    times[i] = parse_count(word);
    if (isnan(times[i])) return false;
  }
  return true;
}

static double sum(const double times[STATE_COUNT]) {
  double total = 0;
  for (unsigned i = 0; i < STATE_COUNT; i++) total += times[i];
  return total;
}

static void report_shares(const double before[STATE_COUNT], const double now[STATE_COUNT]) {
  double spent[STATE_COUNT];
  for (unsigned i = 0; i < STATE_COUNT; i++) {
    if (before[i] - now[i] > DECREASE_TICKS_MAX) return;
    spent[i] = fmax(0, now[i] - before[i]);
  }
  double total = sum(spent);
  if (total == 0) return;
  report_number(CPU_USER, 100 * spent[USER] / total);
  report_number(CPU_NICE, 100 * spent[NICE] / total);
  report_number(CPU_SYSTEM, 100 * (spent[SYSTEM] + spent[IRQ] + spent[SOFTIRQ]) / total);
  report_number(CPU_IDLE, 100 * spent[IDLE] / total);
  report_number(CPU_WIO, 100 * spent[IOWAIT] / total);
  report_number(CPU_INTR, 100 * spent[IRQ] / total);
  report_number(CPU_SINTR, 100 * spent[SOFTIRQ] / total);
  report_number(CPU_STEAL, 100 * spent[STEAL] / total);
}

bool measure_cpu(struct instant at) {
  (void)at;
  static double before[STATE_COUNT];
  static bool has_previous;
  double now[STATE_COUNT] = {0};
  if (!read_times(now)) return false;
  if (has_previous) report_shares(before, now);
  memcpy(before, now, sizeof before);
  has_previous = true;
  double total = sum(now);
  if (total > 0) report_number(CPU_AIDLE, 100 * now[IDLE] / total);
  return true;
}
