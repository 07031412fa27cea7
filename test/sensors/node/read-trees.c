/**
 * Runs one probe of the node sensor on trees that replace /proc and /sys, and prints each reading as a line of JSON, or null if
 * the reading failed:
 *
 *   read-trees PROBE [space PATH BLOCK_BYTES BLOCKS FREE AVAILABLE FILES FREE_FILES]... [read TREE MONOTONIC_MS]...
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/vfs.h>

#include "packets.h"
#include "sensor.h"

static const int64_t START_MS = 1700000000000;

struct roots roots;
enum { SPACE_WORDS = 8 };
static char **spaces;
static int space_count;
static const char *separator;

static void print_text(const char *text) {
  putchar('"');
  for (; *text != '\0'; text++) {
    bool is_special = (unsigned char)*text < ' ' || *text == '"' || *text == '\\';
    printf(is_special ? "\\u%04x" : "%c", *text);
  }
  putchar('"');
}

void report(const struct value *value) {
  char name[NAME_BYTES];
  format_metric_name(value, name);
  printf("%s\"%s\":", separator, name);
  separator = ",";
  if (value->text != NULL) {
    print_text(value->text);
  } else {
    printf("%.17g", value->number);
  }
}

/** The linker replaces statfs() with this (--wrap=statfs). */
int __wrap_statfs(const char *path, struct statfs *result) {
  for (int i = 0; i < space_count; i++) {
    char **words = spaces + i * SPACE_WORDS + 1;
    if (strcmp(words[0], path) != 0) continue;
    result->f_bsize = atol(words[1]);
    if (result->f_bsize == 0) {
      errno = EACCES;
      return -1;
    }
    result->f_blocks = strtoul(words[2], NULL, 10);
    result->f_bfree = strtoul(words[3], NULL, 10);
    result->f_bavail = strtoul(words[4], NULL, 10);
    result->f_files = strtoul(words[5], NULL, 10);
    result->f_ffree = strtoul(words[6], NULL, 10);
    return 0;
  }
  errno = EIO;
  return -1;
}

static const struct probe *find_probe(const char *name) {
  for (size_t i = 0; i < PROBE_COUNT; i++) {
    if (strcmp(PROBES[i].name, name) == 0) return &PROBES[i];
  }
  fprintf(stderr, "no probe %s\n", name);
  exit(2);
}

static void read_tree(const struct probe *probe, const char *tree, int64_t monotonic_ms) {
  static char procfs[4096], sysfs[4096], run[4096];
  snprintf(procfs, sizeof procfs, "%s/proc", tree);
  snprintf(sysfs, sizeof sysfs, "%s/sys", tree);
  snprintf(run, sizeof run, "%s/run", tree);
  roots = (struct roots){procfs, sysfs, run};
  separator = "{";
  bool is_read = probe->measure((struct instant){START_MS + monotonic_ms, monotonic_ms});
  // A failed probe does not report any values.
  puts(!is_read ? "null" : *separator == '{' ? "{}" : "}");
}

int main(int count, char **words) {
  const struct probe *probe = find_probe(words[1]);
  int i = 2;
  for (spaces = words + i; i < count && strcmp(words[i], "space") == 0; i += SPACE_WORDS) space_count++;
  for (; i + 2 < count; i += 3) read_tree(probe, words[i + 1], atoll(words[i + 2]));
  return 0;
}
