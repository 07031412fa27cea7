/**
 * Runs the node sensor's probes and parsers on mutated copies of their input:
 *
 *   mutate-files SEED COUNT FOLDER
 *
 * FOLDER contains sensor.conf, custom metrics (in metrics/), and fixture trees such as cpu/first that replace /proc,
 * /sys and /run. Files named *.network contain network input: a datagram for `hear`, a browser's request or a
 * collector's response. The sanitizers abort the program at the first error. The program then prints the seed and
 * leaves the mutated file in place.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <math.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "hear.h"
#include "packets.h"
#include "page.h"
#include "pick.h"
#include "probes.h"
#include "requests.h"
#include "sensor.h"
#include "settings.h"

enum { FILES_MAX = 4096, TREES_MAX = 512, BYTES_MAX = 1 << 18, SILENT_S_MAX = 60, ALARM_EVERY = 1024 };
/**
 * A large machine's tree is used only once per this many iterations, because it takes a hundred times as long to
 * process.
 */
enum { LARGE_EVERY = 400 };

struct file {
  char *path;
  char *bytes;
  size_t length;
};

/** A fixture tree. Its files are stored consecutively. */
struct tree {
  char *path;
  size_t first;
  size_t count;
  bool is_large;
};

struct roots roots;
static struct file files[FILES_MAX];
static size_t file_count;
static struct tree trees[TREES_MAX];
static size_t tree_count;
static size_t folder_length;
static uint64_t seed, state;
static unsigned long number;
static const char *current;

/** Returns the next pseudorandom number, using splitmix64. */
static uint64_t next_random(void) {
  uint64_t mixed = state += 0x9e3779b97f4a7c15;
  mixed = (mixed ^ (mixed >> 30)) * 0xbf58476d1ce4e5b9;
  mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111eb;
  return mixed ^ (mixed >> 31);
}

static size_t below(size_t limit) { return limit == 0 ? 0 : next_random() % limit; }

const char *__asan_default_options(void) { return "abort_on_error=1:detect_leaks=0:detect_odr_violation=0"; }
const char *__ubsan_default_options(void) { return "abort_on_error=1:print_stacktrace=1"; }

static void fail(const char *what) {
  dprintf(2, "\n%s; seed %lu, file %lu: %s\n", what, (unsigned long)seed, number, current);
  _exit(1);
}

static void fail_on_signal(int signal) { fail(signal == SIGALRM ? "timed out" : "see above"); }

void report(const struct value *value) {
  static struct packet packet;
  if (value->text == NULL && !isfinite(value->number)) fail(value->spec->name);
  write_metadata(&packet, "node1", value, 20);
  if (packet.length == 0) fail("metadata does not fit into a packet");
  write_value(&packet, "node1", value);
  if (packet.length == 0) fail("a value does not fit into a packet");
}

/** The linker replaces statfs() with this (--wrap=statfs). */
int __wrap_statfs(const char *path, struct statfs *result) {
  (void)path;
  static const int ERRORS[] = {EACCES, EIO, ENOENT};
  if (below(8) == 0) {
    errno = ERRORS[below(3)];
    return -1;
  }
  *result = (struct statfs){.f_bsize = 512 << below(12), .f_blocks = next_random() >> below(64)};
  result->f_bfree = below(result->f_blocks + 1);
  result->f_bavail = below(result->f_bfree + 1);
  return 0;
}

static void write_file(const char *path, const char *bytes, size_t length) {
  int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0644);
  if (fd < 0 || write(fd, bytes, length) != (ssize_t)length) fail(strerror(errno));
  close(fd);
}

static char bytes[BYTES_MAX];
static size_t length;

/**
 * Replaces `removed` bytes at offset `at` with `count` bytes from `added`. Anything that does not fit in the buffer is
 * truncated.
 */
static void replace(size_t at, size_t removed, const char *added, size_t count) {
  char rest[BYTES_MAX];
  size_t rest_length = length - at - removed;
  memcpy(rest, bytes + at + removed, rest_length);
  if (count > BYTES_MAX - at) count = BYTES_MAX - at;
  memmove(bytes + at, added, count);
  if (rest_length > BYTES_MAX - at - count) rest_length = BYTES_MAX - at - count;
  memcpy(bytes + at + count, rest, rest_length);
  length = at + count + rest_length;
}

static void change_number(void) {
  static const char *const NUMBERS[] = {"0", "-1", "1", "4294967296", "9223372036854775808", "18446744073709551615",
                                        "99999999999999999999", "1e999", "nan", "0x7f", ".", ""};
  size_t at = below(length);
  while (at < length && (bytes[at] < '0' || bytes[at] > '9')) at++;
  size_t end = at;
  while (end < length && bytes[end] >= '0' && bytes[end] <= '9') end++;
  const char *chosen = NUMBERS[below(sizeof NUMBERS / sizeof *NUMBERS)];
  replace(at, end - at, chosen, strlen(chosen));
}

static void repeat_part(void) {
  size_t at = below(length), count = below(length - at < 80 ? length - at : 80);
  char part[80];
  memcpy(part, bytes + at, count);
  for (size_t times = below((size_t)1 << below(12)); times > 0; times--) replace(at, 0, part, count);
}

static void mutate(void) {
  switch (below(7)) {
    case 0:
      length = below(length + 1);
      break;
    case 1:
      length = below(4096);
      for (size_t i = 0; i < length; i++) bytes[i] = (char)next_random();
      break;
    case 2:
      for (size_t i = 0; i < length; i++) {
        if (bytes[i] == '\n') bytes[i] = ' ';
      }
      break;
    case 3:
      repeat_part();
      break;
    case 4:
      if (length > 0) bytes[below(length)] = (char)next_random();
      break;
    default:
      change_number();
  }
}

/** Writes a mutated copy of the file. Occasionally removes the file instead, or replaces it with an endless file. */
static void write_mutated(const struct file *file) {
  if (below(16) == 0) {
    unlink(file->path);
    if (below(16) == 0 && symlink("/dev/zero", file->path) < 0) fail(strerror(errno));
    return;
  }
  memcpy(bytes, file->bytes, file->length);
  length = file->length;
  for (size_t changes = 1 + below(3); changes > 0; changes--) mutate();
  write_file(file->path, bytes, length);
}

static void restore(const struct file *file) {
  unlink(file->path);
  write_file(file->path, file->bytes, file->length);
}

static void run_probes(const char *tree) {
  static char procfs[4096], sysfs[4096], run[4096], response[RESPONSE_BYTES];
  static struct instant at = {1700000000000, 0};
  snprintf(procfs, sizeof procfs, "%s/proc", tree);
  snprintf(sysfs, sizeof sysfs, "%s/sys", tree);
  snprintf(run, sizeof run, "%s/run", tree);
  roots = (struct roots){procfs, sysfs, run};
  at.monotonic_ms += (int64_t)below(400000);
  for (size_t i = 0; i < PROBE_COUNT; i++) PROBES[i].measure(at);
  if (write_top(response, at.monotonic_ms) > sizeof response) fail("a response does not fit into a packet");
}

static void check_name(const char *name) {
  if (*name == '-' || name[strcspn(name, "\033\n <>&\"'`$;")] != '\0') fail("a harmful name was accepted");
}

/** Passes the mutated bytes to the parser for this file, in a buffer with no spare room. Received nodes accumulate. */
static void receive(const char *path, const char *folder) {
  static struct node_list list;
  static bool is_open;
  const char *summary;
  roots.run = folder;
  if (!is_open && !(is_open = open_nodes())) fail(strerror(errno));
  char *text = calloc(1, length + 1);
  memcpy(text, bytes, length);
  if (strstr(path, "/datagram.") != NULL) {
    const char *name = store_datagram(text, length, (struct in_addr){(uint32_t)next_random()}, (uint32_t)next_random());
    if (name != NULL) check_name(name);
  } else if (strstr(path, "/request.") != NULL) {
    handle_http_request(text);
  } else {
    for (int i = parse_picked(text, list.nodes, &summary); i > 0; i--) check_name(list.nodes[i - 1].name);
  }
  free(text);
}

/** Replaces the sandbox of `pick`, in which this program could no longer write its files. */
bool __wrap_enter_sandbox(void);
bool __wrap_enter_sandbox(void) {
  return true;
}

/**
 * Runs the commands that use the node list. `pick` does not send requests, because its collector is a channel.
 * @param tree contains a mutated run/grate/nodes
 */
static void use_nodes(const char *tree) {
  static char run[4096];
  char request[] = "GET / HTTP/1.0\n\n", *arguments[] = {"-v", "-n", "9", "--by", "cores", "*[1-9]", "--collector", "239.0.0.1"};
  snprintf(run, sizeof run, "%s/run", tree);
  roots.run = run;
  list_nodes();
  handle_http_request(request);
  pick(sizeof arguments / sizeof *arguments, arguments);
}

static int add_file(const char *path, const struct stat *status, int type, struct FTW *position) {
  if (type != FTW_F) return 0;
  if (file_count == FILES_MAX || tree_count == TREES_MAX || status->st_size > BYTES_MAX) fail("too many files, or a file is too large");
  struct file *file = &files[file_count];
  *file = (struct file){strdup(path), malloc((size_t)status->st_size + 1), 0};
  int fd = open(path, O_RDONLY);
  file->length = (size_t)read(fd, file->bytes, (size_t)status->st_size);
  close(fd);
  // A tree's path is two levels below the top directory.
  const char *end = position->level > 2 ? strchr(strchr(path + folder_length + 1, '/') + 1, '/') : path + strlen(path);
  size_t tree_length = (size_t)(end - path);
  struct tree *tree = &trees[tree_count];
  if (tree_count == 0 || strncmp(tree[-1].path, path, tree_length) != 0 || tree[-1].path[tree_length] != '\0') {
    *tree = (struct tree){strndup(path, tree_length), file_count, 0, strstr(path, "/large/") != NULL};
    tree_count++;
  }
  trees[tree_count - 1].count++;
  file_count++;
  return 0;
}

int main(int argument_count, char **arguments) {
  if (argument_count != 4) return 2;
  state = seed = strtoull(arguments[1], NULL, 10);
  unsigned long count = strtoul(arguments[2], NULL, 10);
  const char *folder = arguments[3];
  char metrics[4096];
  snprintf(metrics, sizeof metrics, "%s/metrics", folder);
  folder_length = strlen(folder);
  nftw(folder, add_file, 16, FTW_PHYS);
  signal(SIGALRM, fail_on_signal);
  // The sanitizers abort the program with this signal.
  signal(SIGABRT, fail_on_signal);
  // Discard the output, because the sensor reports every error in its settings.
  stdout = stderr = fopen("/dev/null", "w");
  for (number = 1; number <= count; number++) {
    if (number % ALARM_EVERY == 1) alarm(SILENT_S_MAX);
    const struct tree *tree;
    do {
      tree = &trees[below(tree_count)];
    } while (tree->is_large && below(LARGE_EVERY) != 0);
    const struct file *file = &files[tree->first + below(tree->count)];
    current = file->path;
    write_mutated(file);
    metrics_folder = strstr(file->path, "/metrics/") != NULL ? metrics : NULL;
    if (strstr(file->path, ".conf") != NULL) {
      struct settings settings;
      set_defaults(&settings);
      read_settings(&settings, file->path);
    } else if (strstr(file->path, ".network") != NULL) {
      receive(file->path, folder);
    } else if (strstr(file->path, "/grate/nodes") != NULL) {
      use_nodes(tree->path);
    } else {
      run_probes(tree->path);
    }
    restore(file);
  }
  dprintf(1, "%lu files\n", count);
  return 0;
}
