#include <math.h>
#include <string.h>

#include "../files.h"
#include "../probes.h"

/** Reads the fourth word of "0.20 0.18 0.12 1/80 11206": the numbers of runnable tasks and of all tasks. */
bool measure_processes(struct instant at) {
  (void)at;
  struct lines file;
  if (!open_proc(&file, "loadavg")) return false;
  char *line = next_line(&file);
  close_lines(&file);
  if (line == NULL) return false;
  for (unsigned i = 0; i < 3; i++) next_word(&line);
  char *word = next_word(&line);
  char *slash = word == NULL ? NULL : strchr(word, '/');
  if (slash == NULL) return false;
  *slash = '\0';
  double running = parse_count(word);
  double total = parse_count(slash + 1);
  if (isnan(running + total)) return false;
  // The task that reads the file counts as running; like gmond, we exclude it.
  report_number(PROC_RUN, fmax(0, running - 1));
  report_number(PROC_TOTAL, total);
  return true;
}
