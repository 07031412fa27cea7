/**
 * Reads custom metrics from the files in /run/grate/metrics, which are written by cron jobs or manually. Lines have the
 * form "name value [units]". For metrics without labels, this matches the Prometheus text format used by
 * node_exporter's textfile collector.
 */
#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../files.h"
#include "../log.h"
#include "../probes.h"

enum { FILES_MAX = 64, METRICS_MAX = 200, TOTAL_BYTES_MAX = 65536, NAME_CHARS_MAX = 100, DIGITS_MAX = 100 };
enum { VALID_S = 300, VALID_S_MAX = 86400, TMAX_S = 60 };

const char *metrics_folder;

/** Totals for the current round. */
struct totals {
  unsigned files;
  size_t bytes;
  unsigned metrics;
  uint32_t names[METRICS_MAX];
};

/**
 * Whether the sensor itself sends a metric with this name. Case is ignored, because Ganglia also recognises some names
 * in upper case, such as HEARTBEAT.
 */
static bool is_builtin_name(const char *name) {
  size_t length = strlen(name);
  for (size_t i = 0; i < METRIC_COUNT; i++) {
    // "grate-sensor gpu" writes the metrics of NVIDIA GPUs to a file.
    if (strcmp(SPECS[i].group, "gpu") == 0) continue;
    const char *builtin = SPECS[i].name;
    size_t before = strcspn(builtin, "*");
    const char *after = builtin[before] == '*' ? builtin + before + 1 : "";
    bool is_family = builtin[before] == '*';
    if (strncasecmp(name, builtin, before) != 0 || length < before + strlen(after)) continue;
    if (is_family ? strcasecmp(name + length - strlen(after), after) == 0 : length == before) return true;
  }
  return false;
}

/** Returns why the name is not allowed, or NULL if it is valid. */
static const char *validate_name(const char *name, const struct totals *totals) {
  static const char ALLOWED[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-";
  // The characters are restricted because gmetad uses the metric name as a file name.
  if (*name == '.' || strspn(name, ALLOWED) != strlen(name)) return "must consist of letters, digits, \"_\", \"-\" and \".\"";
  if (strlen(name) > NAME_CHARS_MAX) return "is longer than 100 characters";
  if (is_builtin_name(name)) return "is a built-in metric of grate-sensor";
  for (unsigned i = 0; i < totals->metrics; i++) {
    if (totals->names[i] == hash(name)) return "appears more than once";
  }
  return NULL;
}

static size_t skip_digits(const char **word) {
  size_t digits = strspn(*word, "0123456789");
  *word += digits;
  return digits;
}

/** Accepts numbers such as "-1.5e+09", up to 1e99. strtod is avoided because it would make up a tenth of the binary. */
static bool is_number(const char *word) {
  if (*word == '+' || *word == '-') word++;
  size_t digits = skip_digits(&word);
  if (*word == '.') {
    word++;
    digits += skip_digits(&word);
  }
  if (digits == 0 || digits > DIGITS_MAX) return false;
  if (*word == 'e' || *word == 'E') {
    word++;
    if (*word == '+' || *word == '-') word++;
    size_t exponent_digits = skip_digits(&word);
    if (exponent_digits == 0 || exponent_digits > 2) return false;
  }
  return *word == '\0';
}

/** Whether the word is a placeholder that exporters write for a missing value. */
static bool is_missing_value(const char *word) {
  return strcmp(word, "NaN") == 0 || strcmp(word, "+Inf") == 0 || strcmp(word, "-Inf") == 0;
}

/**
 * Parses and reports one custom metric.
 * @param rest the part of the line after the name
 * @param dmax_s the time after which collectors forget the metric
 */
static void report_custom(const char *name, char *rest, uint32_t dmax_s) {
  rest += strspn(rest, " \t");
  for (size_t end = strlen(rest); end > 0 && strchr(" \t\r", rest[end - 1]) != NULL;) rest[--end] = '\0';
  struct spec spec = {
      .name = name, .units = "", .group = "custom", .title = name, .description = name, .slope = SLOPE_BOTH, .tmax_s = TMAX_S};
  struct value value = {.spec = &spec, .text = rest, .dmax_s = dmax_s};
  size_t length = strcspn(rest, " \t");
  char after = rest[length];
  rest[length] = '\0';
  if (is_missing_value(rest)) return;
  if (is_number(rest)) {
    spec.type = TYPE_DOUBLE;
    const char *units = after == '\0' ? "" : rest + length + 1 + strspn(rest + length + 1, " \t");
    // In the Prometheus format, this field is a timestamp.
    spec.units = is_number(units) ? "" : units;
  } else {
    spec.type = TYPE_STRING;
    rest[length] = after;
  }
  report(&value);
}

/**
 * Reports the metrics in one file and logs only its first invalid line. `age_s` is the time since the file was written.
 */
static void read_metrics(struct lines *file, const char *path, double age_s, struct totals *totals) {
  double valid_s = VALID_S;
  bool has_error = false;
  char *line;
  for (unsigned number = 1; (line = next_line(file)) != NULL; number++) {
    char *name = next_word(&line);
    if (name == NULL || *name == '#') continue;
    if (number == 1 && strcmp(name, "max-age") == 0) {
      valid_s = parse_duration(next_word(&line));
      if (valid_s >= 1 && valid_s <= VALID_S_MAX) continue;
      log_line("%s:1: \"max-age\" must be between 1s and 24h", path);
      break;
    }
    if (age_s > valid_s) {
      log_line("%s was written more than %.0f s ago: its metrics are not being sent (put \"max-age 1h\" on the first line to allow more time)", path, valid_s);
      break;
    }
    const char *error = validate_name(name, totals);
    if (error == NULL && line[strspn(line, " \t\r")] == '\0') error = "has no value";
    if (error != NULL) {
      if (!has_error) log_line("%s:%u: \"%.40s\" %s", path, number, name, error);
      has_error = true;
      continue;
    }
    if (totals->metrics == METRICS_MAX) {
      log_line("%s:%u: there are more than %d custom metrics; the rest are ignored", path, number, METRICS_MAX);
      break;
    }
    totals->names[totals->metrics++] = hash(name);
    report_custom(name, line, (uint32_t)valid_s + VALID_S_MAX);
  }
  close_lines(file);
}

static void read_file(const char *path, struct instant at, struct totals *totals) {
  struct lines file = {.left = TOTAL_BYTES_MAX};
  struct stat status;
  // This must not block on a pipe without a writer, or on a symlink to an unresponsive file server.
  file.fd = open(path, O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC);
  if (file.fd < 0) {
    log_line("cannot read %s: %s", path, errno == ELOOP ? "it is a symbolic link" : strerror(errno));
    return;
  }
  if (fstat(file.fd, &status) == 0 && S_ISREG(status.st_mode)) {
    totals->bytes += (size_t)status.st_size;
    if (totals->bytes <= TOTAL_BYTES_MAX) {
      read_metrics(&file, path, (double)at.wall_ms / 1000 - (double)status.st_mtime, totals);
      return;
    }
    log_line("the files in %s exceed 64 kB in total: skipping %s", metrics_folder, path);
    totals->bytes -= (size_t)status.st_size;
  }
  close_lines(&file);
}

bool measure_custom(struct instant at) {
  if (metrics_folder == NULL) return true;
  struct totals totals = {0};
  struct folder folder;
  if (!open_folder(&folder, metrics_folder)) {
    if (errno != ENOENT) log_line("cannot read %s: %s", metrics_folder, strerror(errno));
    return true;
  }
  for (const char *name; (name = next_name(&folder)) != NULL;) {
    if (totals.files++ == FILES_MAX) {
      log_line("%s has more than %d files; the rest are ignored", metrics_folder, FILES_MAX);
      close_folder(&folder);
      break;
    }
    char path[PATH_BYTES];
    snprintf(path, sizeof path, "%s/%s", metrics_folder, name);
    read_file(path, at, &totals);
  }
  return true;
}
