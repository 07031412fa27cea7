#include <math.h>
#include <string.h>

#include "../files.h"
#include "../probes.h"
#include "../rates.h"

/** The sector size used in the kernel's counters, regardless of the disk's actual sector size. */
enum { SECTOR_BYTES = 512 };

/** Field positions in a line such as "8 0 sda 1034 12 82750 310 920 455 60432 840 0 900 1150 ...". */
enum { NAME_WORD = 2, READS, READS_MERGED, SECTORS_READ, READ_MS, WRITES, WRITES_MERGED, SECTORS_WRITTEN, WRITE_MS, PENDING, BUSY_MS, WORDS };

/** The order of the counters passed to count_device. */
enum { BYTES_READ, BYTES_WRITTEN, READ_COUNT, WRITE_COUNT, WAITED, BUSY };

/**
 * Whether the name is that of a whole disk. Partitions and stacked devices (dm-0, md0, loop0) would count the same
 * bytes again.
 */
static bool is_disk(const char *name) {
  static const char *const LETTERED[] = {"sd", "hd", "vd", "xvd"};
  for (unsigned i = 0; i < sizeof LETTERED / sizeof *LETTERED; i++) {
    size_t length = strlen(LETTERED[i]);
    if (strncmp(name, LETTERED[i], length) != 0) continue;
    size_t letters = strspn(name + length, "abcdefghijklmnopqrstuvwxyz");
    return letters > 0 && name[length + letters] == '\0';
  }
  unsigned number;
  const char *end = parse_prefixed_number(name, "nvme", &number);
  end = end != NULL ? parse_prefixed_number(end, "n", &number) : parse_prefixed_number(name, "mmcblk", &number);
  return end != NULL && *end == '\0';
}

static void report_busiest(const struct rates *rates, int64_t elapsed_ms) {
  double busy = 0, wait = 0, service = 0;
  for (unsigned i = 0; i < rates->device_count; i++) {
    const double *added = rates->devices[i].added;
    double operations = fmax(added[READ_COUNT] + added[WRITE_COUNT], 1);
    busy = fmax(busy, added[BUSY] * 100 / (double)elapsed_ms);
    wait = fmax(wait, added[WAITED] / operations / 1000);
    service = fmax(service, added[BUSY] / operations / 1000);
  }
  // The kernel counts whole milliseconds, which may add up to slightly more than 100%.
  report_number(IO_BUSYMAX, fmin(busy, 100));
  report_number(IO_MAX_WAIT_TIME, wait);
  report_number(IO_MAX_SVC_TIME, service);
}

bool measure_io(struct instant at) {
  static const enum metric METRICS[] = {IO_NREAD, IO_NWRITE, IO_READS, IO_WRITES};
  static struct rates rates;
  struct lines file;
  if (!open_proc(&file, "diskstats")) return false;
  begin_rates(&rates);
  bool has_disk = false;
  for (char *line; (line = next_line(&file)) != NULL;) {
    const char *words[WORDS];
    for (unsigned i = 0; i < WORDS; i++) words[i] = next_word(&line);
    if (words[NAME_WORD] == NULL || !is_disk(words[NAME_WORD])) continue;
    const double counts[COUNTERS_MAX] = {
        [BYTES_READ] = parse_count(words[SECTORS_READ]) * SECTOR_BYTES,
        [BYTES_WRITTEN] = parse_count(words[SECTORS_WRITTEN]) * SECTOR_BYTES,
        [READ_COUNT] = parse_count(words[READS]),
        [WRITE_COUNT] = parse_count(words[WRITES]),
        [WAITED] = parse_count(words[READ_MS]) + parse_count(words[WRITE_MS]),
        [BUSY] = parse_count(words[BUSY_MS]),
    };
    double sum = 0;
    for (unsigned i = 0; i < COUNTERS_MAX; i++) sum += counts[i];
    if (isnan(sum)) {
      close_lines(&file);
      return false;
    }
    count_device(&rates, words[NAME_WORD], counts);
    has_disk = true;
  }
  // A machine without disks has none of these metrics.
  int64_t elapsed_ms = report_rates(&rates, at, METRICS, has_disk ? sizeof METRICS / sizeof *METRICS : 0);
  if (has_disk && elapsed_ms > 0) report_busiest(&rates, elapsed_ms);
  return true;
}
