#include <math.h>
#include <string.h>

#include "../files.h"
#include "../probes.h"
#include "../rates.h"

/** Positions among the sixteen counters in a line such as "eth0: 339563635 9538 0 ...". */
enum { BYTES_IN_WORD = 0, PACKETS_IN_WORD = 1, BYTES_OUT_WORD = 8, PACKETS_OUT_WORD = 9 };

/**
 * Whether the interface's traffic is counted. As in gmond, loopback and bond interfaces are excluded. Bond traffic is
 * already counted on the member interfaces.
 */
static bool is_counted(const char *name) {
  return strcmp(name, "lo") != 0 && strncmp(name, "bond", 4) != 0;
}

/** Records the counters of one interface. Returns false if the line is malformed. */
static bool count_interface(struct rates *rates, char *line) {
  // Aliases such as "eth0:1" contain a colon, but the counters never do.
  char *rest = strrchr(line, ':');
  if (rest == NULL) return false;
  *rest++ = '\0';
  const char *name = next_word(&line);
  const char *words[PACKETS_OUT_WORD + 1];
  for (unsigned i = 0; i <= PACKETS_OUT_WORD; i++) words[i] = next_word(&rest);
  double counts[COUNTERS_MAX] = {parse_count(words[BYTES_IN_WORD]), parse_count(words[BYTES_OUT_WORD]),
                                 parse_count(words[PACKETS_IN_WORD]), parse_count(words[PACKETS_OUT_WORD])};
  if (name == NULL || isnan(counts[0] + counts[1] + counts[2] + counts[3])) return false;
  if (is_counted(name)) count_device(rates, name, counts);
  return true;
}

bool measure_network(struct instant at) {
  static const enum metric METRICS[] = {BYTES_IN, BYTES_OUT, PKTS_IN, PKTS_OUT};
  static struct rates rates;
  struct lines file;
  if (!open_proc(&file, "net/dev")) return false;
  begin_rates(&rates);
  char *line = next_line(&file);
  bool is_valid = line != NULL && strncmp(line, "Inter-|", 7) == 0;
  // Skip the second line of the header.
  if (is_valid) next_line(&file);
  while (is_valid && (line = next_line(&file)) != NULL) {
    is_valid = line[strspn(line, " \t\r")] == '\0' || count_interface(&rates, line);
  }
  close_lines(&file);
  if (is_valid) report_rates(&rates, at, METRICS, 4);
  return is_valid;
}
