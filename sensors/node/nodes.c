// For strverscmp.
#define _GNU_SOURCE
#include "nodes.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "files.h"
#include "log.h"
#include "rounds.h"
#include "sensor.h"

/** Column widths in characters. Each column is followed by a space or a newline. */
static const uint8_t WIDTHS[COLUMN_COUNT] = {NODE_NAME_CHARS, 7, 5, 8, 3, 15, 10};

const char *get_nodes_path(void) {
  static char path[PATH_BYTES];
  snprintf(path, sizeof path, "%s/grate/nodes", roots.run);
  return path;
}

bool is_safe_name(const char *name) {
  if (!isalnum((uint8_t)*name) && *name != ':') return false;
  while (isalnum((uint8_t)*name) || *name == '.' || *name == '-' || *name == '_' || *name == ':') name++;
  return *name == '\0';
}

bool parse_node(char *text, unsigned count, const char *words[COLUMN_COUNT], struct node *node) {
  double numbers[COLUMN_COUNT] = {0};
  for (unsigned i = 0; i < count; i++) {
    const char *word = words[i] = next_word(&text);
    if (word == NULL || strlen(word) > WIDTHS[i]) return false;
    numbers[i] = i == LOAD_AVERAGE ? parse_decimal(word) : parse_count(word);
    bool is_unknown = (i == FREE_MB || i == FREE_GPUS) && strcmp(word, "-") == 0;
    if (i == NAME || i == ADDRESS ? !is_safe_name(word) : !is_unknown && (isnan(numbers[i]) || *word == '-')) return false;
  }
  *node = (struct node){words[NAME], count > ADDRESS ? words[ADDRESS] : NULL, numbers[LOAD_AVERAGE], numbers[CORES],
                        numbers[FREE_MB], numbers[FREE_GPUS], numbers[LAST_SEEN_S], 0};
  // Reject colons, which have a special meaning in host names for scp, rsync and mpirun.
  return node->cores > 0 && strchr(node->name, ':') == NULL && next_word(&text) == NULL;
}

void write_node(char line[NODE_LINE_BYTES], const char *const words[COLUMN_COUNT]) {
  memset(line, ' ', NODE_LINE_BYTES - 1);
  line[NODE_LINE_BYTES - 1] = '\n';
  for (unsigned i = 0; i < COLUMN_COUNT && words != NULL; line += WIDTHS[i++] + 1) memcpy(line, words[i], strlen(words[i]));
}

static int compare_names(const void *a, const void *b) {
  return strverscmp(((const struct node *)a)->name, ((const struct node *)b)->name);
}

int read_nodes(struct node_list *list) {
  struct node *nodes = list->nodes;
  struct lines file;
  if (!open_lines(&file, get_nodes_path())) return -1;
  int count = 0;
  // Validate the file as strictly as a datagram. It is written by the sandboxed sensor and is therefore untrusted.
  for (char *line; count < NODES_MAX && (line = next_line(&file)) != NULL;) {
    const char *words[COLUMN_COUNT];
    char *text = list->text + count * NODE_LINE_BYTES;
    if (strlen(line) < NODE_LINE_BYTES) count += parse_node(strcpy(text, line), COLUMN_COUNT, words, &nodes[count]);
  }
  close_lines(&file);
  qsort(nodes, (size_t)count, sizeof *nodes, compare_names);
  return count;
}

bool is_silent(const struct node *node, int64_t now_s) {
  // The timestamp is in the future if the clock was set back.
  return fabs((double)now_s - node->last_seen_s) > SILENT_AFTER_S;
}

/** Prints a number that may be unknown, in a column of 11 characters. */
static void print_amount(double number, const char *unit) {
  if (isnan(number)) printf("%11s", "-");
  else printf("%*.0f%s", 11 - (int)strlen(unit), floor(number), unit);
}

void print_nodes(const struct node *nodes, int count, int64_t now_s) {
  int width = 4;
  for (int i = 0; i < count; i++) width = (int)fmax(width, (double)strlen(nodes[i].name));
  printf("%-*s    LOAD  CORES   FREE MEM  FREE GPUS%s\n", width, "HOST", now_s == 0 ? "" : "  STATE");
  for (const struct node *node = nodes; node < nodes + count; node++) {
    printf("%-*s %7.1f %6.0f", width, node->name, node->load, node->cores);
    bool is_small = node->free_mb < 1024;
    print_amount(node->free_mb / (is_small ? 1 : 1024), is_small ? " M" : " G");
    print_amount(node->free_gpus, "");
    double minutes = fmax(1, ((double)now_s - node->last_seen_s) / 60);
    if (now_s == 0) putchar('\n');
    else if (!is_silent(node, now_s)) puts("  up");
    else if (minutes < 120) printf("  silent for %.0f min\n", floor(minutes));
    else printf("  silent for %.0f h\n", floor(minutes / 60));
  }
}

const char *describe_nodes_error(void) {
  return errno == ENOENT ? "\"hear\" is not set in " SETTINGS_FILE ", or grate-sensor has not been restarted since it was set" : strerror(errno);
}

int list_nodes(void) {
  struct node_list list;
  int count = read_nodes(&list), silent = 0;
  int64_t now_s = now_ms(CLOCK_REALTIME) / 1000;
  if (count < 0) {
    log_line("cannot read %s: %s", get_nodes_path(), describe_nodes_error());
    return 1;
  }
  if (count > 0) print_nodes(list.nodes, count, now_s);
  fflush(stdout);
  for (int i = 0; i < count; i++) silent += is_silent(&list.nodes[i], now_s);
  if (silent == count) log_line("no node has been heard from recently, not even this one: is grate-sensor running?");
  if (count == NODES_MAX) log_line("the list is full: some nodes are not shown");
  return 0;
}
