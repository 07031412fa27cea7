#include <math.h>
#include <stdio.h>

#include "../files.h"
#include "../probes.h"

enum { CARDS_MAX = 64, FREE_PERCENT = 5, FAULTS_BYTES = 301 };
/** Minimum dedicated memory of a compute GPU. Integrated GPUs have less, and are not used for computing. */
static const double MEMORY_BYTES_MIN = 4294967296.0;

static double read_count(unsigned card, const char *name) {
  char text[32];
  return read_sys(text, sizeof text, "class/drm/card%u/device/%s", card, name) ? parse_count(text) : NAN;
}

/** Returns the card's temperature in degrees Celsius, or NaN if it is unknown. */
static double read_temperature(unsigned card) {
  char path[64];
  struct folder folder;
  snprintf(path, sizeof path, "class/drm/card%u/device/hwmon", card);
  if (!open_sys_folder(&folder, path)) return NAN;
  const char *sensors = next_name(&folder);
  char input[64] = "";
  if (sensors != NULL) snprintf(input, sizeof input, "hwmon/%s/temp1_input", sensors);
  close_folder(&folder);
  double celsius = read_count(card, input) / 1000;
  return celsius > 0 && celsius < 127 ? celsius : NAN;
}

/** Returns the number of uncorrected memory errors, or 0 if the card does not count them. */
static double read_memory_errors(unsigned card) {
  char text[32], *rest = text;
  // The first line is "ue: 0"; later lines count corrected errors.
  read_sys(text, sizeof text, "class/drm/card%u/device/ras/umc_err_count", card);
  next_word(&rest);
  double count = parse_count(next_word(&rest));
  return count > 0 ? count : 0;
}

/** Returns the card numbers as a bit mask. */
static uint64_t find_cards(void) {
  uint64_t cards = 0;
  struct folder folder;
  if (!open_sys_folder(&folder, "class/drm")) return 0;
  for (const char *name; (name = next_name(&folder)) != NULL;) {
    unsigned card;
    const char *rest = parse_prefixed_number(name, "card", &card);
    // Display connectors have their own directories, such as card0-DP-1.
    if (rest != NULL && *rest == '\0' && card < CARDS_MAX) cards |= (uint64_t)1 << card;
  }
  return cards;
}

static void report_gpu_part(enum metric metric, unsigned gpu, double number) {
  char part[12];
  snprintf(part, sizeof part, "%u", gpu);
  if (!isnan(number)) report_part(metric, part, part, number);
}

bool measure_gpu(struct instant at) {
  (void)at;
  unsigned count = 0, free = 0;
  double hottest = NAN;
  char faults[FAULTS_BYTES] = "";
  size_t length = 0;
  uint64_t cards = find_cards();
  for (unsigned card = 0; card < CARDS_MAX; card++) {
    if ((cards >> card & 1) == 0) continue;
    double memory = read_count(card, "mem_info_vram_total");
    if (!(memory >= MEMORY_BYTES_MIN)) continue;
    double used_memory = read_count(card, "mem_info_vram_used"), used = read_count(card, "gpu_busy_percent");
    double celsius = read_temperature(card), errors = read_memory_errors(card);
    report_gpu_part(GPU_UTIL, count, used);
    report_gpu_part(GPU_MEM_USED, count, used_memory / 1024);
    report_gpu_part(GPU_MEM_TOTAL, count, memory / 1024);
    if (used < FREE_PERCENT && used_memory < memory * FREE_PERCENT / 100) free++;
    if (!(hottest > celsius)) hottest = isnan(celsius) ? hottest : celsius;
    if (errors > 0 && length < sizeof faults) {
      length += (size_t)snprintf(faults + length, sizeof faults - length, "%sgpu%u: %.0f uncorrected memory errors",
                                 length > 0 ? ", " : "", count, errors);
    }
    count++;
  }
  if (count == 0) return true;
  report_number(GPU_NUM, count);
  report_number(GPU_FREE, free);
  if (!isnan(hottest)) report_number(GPU_TEMP, hottest);
  report_number(GPU_OK, length == 0);
  report_text(GPU_FAULTS, length == 0 ? "none" : faults);
  return true;
}
