#include "log.h"

#include <stdarg.h>
#include <stdio.h>
#include <time.h>

#include "files.h"

/** At most LINES_MAX distinct lines are printed per hour; the rest are dropped. */
enum { LINES_MAX = 64, LINE_CHARS = 300, REPEAT_AFTER_S = 3600 };

void make_printable(char *line) {
  for (; *line != '\0'; line++) {
    if ((uint8_t)*line < ' ' || *line == 0x7F) *line = '?';
  }
}

void log_line(const char *format, ...) {
  static struct {
    uint32_t key;
    /** When the line was last printed; 0 if the slot has never been used. */
    int64_t printed_s;
  } lines[LINES_MAX];
  char line[LINE_CHARS];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(line, sizeof line, format, arguments);
  va_end(arguments);
  // File and metric names may contain arbitrary characters.
  make_printable(line);
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  uint32_t key = hash(line);
  size_t oldest = 0;
  for (size_t i = 0; i < LINES_MAX; i++) {
    if (lines[i].key == key) {
      oldest = i;
      break;
    }
    if (lines[i].printed_s < lines[oldest].printed_s) oldest = i;
  }
  if (lines[oldest].printed_s != 0 && now.tv_sec - lines[oldest].printed_s < REPEAT_AFTER_S) return;
  lines[oldest].key = key;
  lines[oldest].printed_s = now.tv_sec;
  fprintf(stderr, "grate-sensor: %s\n", line);
}
