#include "../files.h"
#include "../probes.h"

bool measure_load(struct instant at) {
  (void)at;
  struct lines file;
  if (!open_proc(&file, "loadavg")) return false;
  char *line = next_line(&file);
  close_lines(&file);
  if (line == NULL) return false;
  double one = parse_decimal(next_word(&line));
  double five = parse_decimal(next_word(&line));
  double fifteen = parse_decimal(next_word(&line));
  // This comparison also rejects NaN.
  if (!(one >= 0 && five >= 0 && fifteen >= 0)) return false;
  report_number(LOAD_ONE, one);
  report_number(LOAD_FIVE, five);
  report_number(LOAD_FIFTEEN, fifteen);
  return true;
}
