#include <math.h>
#include <string.h>

#include "../files.h"
#include "../probes.h"

enum { MODEL_LENGTH_MAX = 100, WORD_BYTES = 64, CPUS_MAX = 65536 };

/** Number of CPUs to sample. Reading a CPU's clock rate interrupts the job running on that CPU and may take 10 ms. */
enum { SAMPLE_COUNT = 8 };

struct mean {
  double sum;
  unsigned count;
};

/** Adds a value to the mean, unless it is NaN. */
static void add_value(struct mean *mean, double value) {
  if (isnan(value)) return;
  mean->sum += value;
  mean->count++;
}

/**
 * Parses "model name : ..." on x86, "cpu : ..." on POWER or "CPU part : ..." on ARM. Returns false for any other line.
 */
static bool parse_model(char *line, char model[MODEL_LENGTH_MAX + 1]) {
  static const char *const KEYS[] = {"model name", "cpu", "CPU part"};
  for (unsigned i = 0; i < sizeof KEYS / sizeof *KEYS; i++) {
    size_t length = strlen(KEYS[i]);
    if (strncmp(line, KEYS[i], length) != 0) continue;
    char *value = line + length + strspn(line + length, " \t");
    if (*value != ':') continue;
    value++;
    value += strspn(value, " \t");
    if (*value == '\0') return false;
    strncat(model, value, MODEL_LENGTH_MAX);
    for (size_t end = strlen(model); end > 0 && strchr(" \t\r", model[end - 1]) != NULL;) model[--end] = '\0';
    return true;
  }
  return false;
}

static void read_model(char model[MODEL_LENGTH_MAX + 1]) {
  struct lines file;
  if (!open_proc(&file, "cpuinfo")) return;
  // An empty line ends the first processor's section.
  for (char *line; (line = next_line(&file)) != NULL && *line != '\0' && !parse_model(line, model);) continue;
  close_lines(&file);
}

/**
 * Returns the number of CPUs, which is one more than the last number in a list such as "0-63", or 0 if it is unknown.
 */
static unsigned count_cpus(void) {
  char text[WORD_BYTES];
  read_sys(text, sizeof text, "devices/system/cpu/present");
  size_t start = strlen(text);
  while (start > 0 && text[start - 1] >= '0' && text[start - 1] <= '9') start--;
  double count = parse_count(text + start) + 1;
  return count <= CPUS_MAX ? (unsigned)count : 0;
}

bool measure_clock(struct instant at) {
  (void)at;
  static char model[MODEL_LENGTH_MAX + 1];
  if (*model == '\0') read_model(model);
  struct mean kilohertz = {0}, throttled = {0};
  unsigned cpu_count = count_cpus();
  unsigned size = cpu_count <= SAMPLE_COUNT ? 1 : cpu_count / SAMPLE_COUNT;
  for (unsigned i = 0; i < SAMPLE_COUNT && i < cpu_count; i++) {
    // Sample both even and odd CPU numbers, because many machines assign them to different sockets.
    unsigned cpu = i * size + i % size;
    char text[WORD_BYTES];
    read_sys(text, sizeof text, "devices/system/cpu/cpu%u/cpufreq/scaling_cur_freq", cpu);
    add_value(&kilohertz, parse_count(text));
    read_sys(text, sizeof text, "devices/system/cpu/cpu%u/thermal_throttle/package_throttle_count", cpu);
    add_value(&throttled, parse_count(text));
  }
  if (*model != '\0') report_text(CPU_MODEL, model);
  if (kilohertz.count > 0) report_number(CPU_CLOCK, kilohertz.sum / kilohertz.count / 1000);
  if (throttled.count > 0) report_number(CPU_THROTTLED, throttled.sum / throttled.count);
  return true;
}
