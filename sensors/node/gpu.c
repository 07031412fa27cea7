/**
 * A single long-running nvidia-smi process prints a line for each GPU every 20 s. It is kept running because starting
 * nvidia-smi briefly occupies a whole core. Errors that nvidia-smi does not report are read from the kernel log.
 */
// For pipe2.
#define _GNU_SOURCE
#include "gpu.h"

#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "files.h"
#include "log.h"

struct gpu_service gpu_service = {"/run/grate/metrics", "/dev/kmsg", 20};

/**
 * The fields to query, in the order of struct gpu. Since 2023, drivers call the last field clocks_event_reasons but
 * still accept the old name.
 */
static const char FIELDS[] =
    "--query-gpu=index,pci.bus_id,utilization.gpu,memory.used,memory.total,temperature.gpu,"
    "ecc.errors.uncorrected.volatile.total,retired_pages.pending,clocks_throttle_reasons.active";

enum { GPUS_MAX = 32, ADDRESS_CHARS = 10, MIB_KB = 1024, PROBLEM_BYTES = 100 };
/** A GPU is free if both its utilization and its memory usage are below this percentage. */
enum { FREE_PERCENT = 5 };

/** One GPU's readings. Numbers are NaN if the GPU does not report them. */
struct gpu {
  unsigned index;
  /** The PCI address, such as "0000:3b:00". */
  char address[ADDRESS_CHARS + 1];
  double used_percent;
  double memory_used_mib;
  double memory_mib;
  double celsius;
  double memory_errors;
  bool has_bad_pages;
  bool is_throttled;
};
static struct gpu gpus[GPUS_MAX];
static unsigned gpu_count;

/** The latest error of each GPU in the kernel log. */
static struct xid {
  char address[ADDRESS_CHARS + 1];
  unsigned code;
  int64_t logged_s;
} xids[GPUS_MAX];
static unsigned xid_count;

/**
 * Whether NVIDIA's catalog calls for a reset, a reboot or a repair after this error. Most other errors are caused by
 * applications.
 */
static bool is_serious(unsigned code) {
  static const uint8_t CODES[] = {46, 48, 54, 62, 64, 74, 79, 95, 119, 120, 136, 140, 143, 155, 156, 158};
  return code <= UINT8_MAX && memchr(CODES, (int)code, sizeof CODES) != NULL;
}

/** How long an Xid error is reported. Most GPUs with an error are reset within a day. */
enum { XID_VALID_S = 86400 };

static int64_t get_uptime_s(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec;
}

/**
 * Copies an address such as "0000:3b:00" from the start of the text. Returns the rest, or NULL if there is no address.
 */
static char *read_address(char *text, char address[ADDRESS_CHARS + 1]) {
  if (strspn(text, "0123456789abcdefABCDEF:") != ADDRESS_CHARS) return NULL;
  memcpy(address, text, ADDRESS_CHARS);
  address[ADDRESS_CHARS] = '\0';
  return text + ADDRESS_CHARS;
}

/**
 * Records a serious Xid error from a kernel log record such as "3,1204,5140900123,-;NVRM: Xid (PCI:0000:3b:00): 79,
 * pid=4711, GPU has fallen off the bus."
 */
static void parse_record(char *record) {
  static const char PREFIX[] = "NVRM: Xid (PCI:";
  struct xid xid;
  char *message = strchr(record, ';');
  if (message == NULL || strncmp(message + 1, PREFIX, strlen(PREFIX)) != 0) return;
  char *code = read_address(message + 1 + strlen(PREFIX), xid.address);
  if (code == NULL || strncmp(code, "): ", 3) != 0) return;
  xid.code = (unsigned)strtoul(code + 3, NULL, 10);
  if (!is_serious(xid.code)) return;
  // The first fields are the priority, the sequence number and the microseconds since boot.
  strsep(&record, ",");
  strsep(&record, ",");
  xid.logged_s = record == NULL ? 0 : strtoll(record, NULL, 10) / 1000000;
  unsigned i = 0;
  while (i < xid_count && strcasecmp(xids[i].address, xid.address) != 0) i++;
  if (i == GPUS_MAX) return;
  if (i == xid_count) xid_count++;
  xids[i] = xid;
}

/** Reads the records added since the last call. The first call reads everything since boot. */
static void read_kernel_log(int log) {
  static char text[8193];
  for (;;) {
    // /dev/kmsg returns one record at a time, or an error if some were overwritten before they were read.
    ssize_t count = read(log, text, sizeof text - 1);
    if (count == 0 || (count < 0 && errno != EPIPE)) return;
    text[count < 0 ? 0 : count] = '\0';
    char *rest = text;
    for (char *line; (line = strsep(&rest, "\n")) != NULL;) parse_record(line);
  }
}

/** Splits the next field, such as "[N/A]" or " 97", off the line. */
static const char *next_field(char **line) {
  char *field = strsep(line, ",");
  return field == NULL ? "" : field + strspn(field, " ");
}

static double next_number(char **line) {
  return parse_decimal(next_field(line));
}

/** Parses a line of nvidia-smi output. Returns false if the line is a message instead of GPU data. */
static bool parse_gpu(char *line, struct gpu *gpu) {
  size_t digits = strspn(line, "0123456789");
  // The domain of the PCI address has eight digits here, but four in the kernel log.
  bool is_gpu = digits > 0 && strncmp(line + digits, ", 0000", 6) == 0;
  char *rest = is_gpu ? read_address(line + digits + 6, gpu->address) : NULL;
  if (rest == NULL) return false;
  gpu->index = (unsigned)strtoul(line, NULL, 10);
  line = rest;
  next_field(&line);
  gpu->used_percent = next_number(&line);
  gpu->memory_used_mib = next_number(&line);
  gpu->memory_mib = next_number(&line);
  gpu->celsius = next_number(&line);
  gpu->memory_errors = next_number(&line);
  gpu->has_bad_pages = strcmp(next_field(&line), "Yes") == 0;
  // The bits are hardware slowdown, software and hardware thermal slowdown, and power brake.
  enum { THROTTLED = 0x8 | 0x20 | 0x40 | 0x80 };
  gpu->is_throttled = (strtoul(next_field(&line), NULL, 16) & THROTTLED) != 0;
  return true;
}

/** A text buffer. Anything that does not fit is dropped. */
struct text {
  char bytes[8192];
  size_t length;
};

__attribute__((format(printf, 2, 3))) static void add(struct text *text, const char *format, ...) {
  size_t left = sizeof text->bytes - text->length;
  va_list arguments;
  va_start(arguments, format);
  int length = vsnprintf(text->bytes + text->length, left, format, arguments);
  va_end(arguments);
  if ((size_t)length < left) text->length += (size_t)length;
  text->bytes[text->length] = '\0';
}

/** Starts the next entry of a list such as "gpu2: Xid 79, gpu5: 3 memory errors". */
static void add_fault(struct text *faults, const char *gpu) {
  add(faults, "%s%s: ", faults->length > 0 ? ", " : "", gpu);
}

static const struct gpu *find_gpu(const char *address) {
  for (unsigned i = 0; i < gpu_count; i++) {
    if (strcasecmp(gpus[i].address, address) == 0) return &gpus[i];
  }
  return NULL;
}

static void list_faults(struct text *faults) {
  char name[16];
  for (unsigned i = 0; i < xid_count; i++) {
    if (get_uptime_s() - xids[i].logged_s > XID_VALID_S) continue;
    // A GPU that has fallen off the bus is no longer listed.
    const struct gpu *gpu = find_gpu(xids[i].address);
    snprintf(name, sizeof name, "gpu%u", gpu == NULL ? 0 : gpu->index);
    add_fault(faults, gpu == NULL ? xids[i].address : name);
    add(faults, "Xid %u", xids[i].code);
  }
  for (unsigned i = 0; i < gpu_count; i++) {
    snprintf(name, sizeof name, "gpu%u", gpus[i].index);
    if (gpus[i].memory_errors > 0) {
      add_fault(faults, name);
      add(faults, "%.0f uncorrected memory errors", gpus[i].memory_errors);
    }
    if (gpus[i].has_bad_pages) {
      add_fault(faults, name);
      add(faults, "bad memory pages (reset required)");
    }
  }
}

static void add_number(struct text *text, const char *name, double number, const char *units) {
  if (!isnan(number)) add(text, "%s %.0f %s\n", name, number, units);
}

static void list_metrics(struct text *text) {
  unsigned free = 0, throttled = 0;
  double hottest = NAN;
  char name[32];
  for (const struct gpu *gpu = gpus; gpu < gpus + gpu_count; gpu++) {
    snprintf(name, sizeof name, "gpu%u_util", gpu->index);
    add_number(text, name, gpu->used_percent, "%");
    snprintf(name, sizeof name, "gpu%u_mem_used", gpu->index);
    add_number(text, name, gpu->memory_used_mib * MIB_KB, "KB");
    snprintf(name, sizeof name, "gpu%u_mem_total", gpu->index);
    add_number(text, name, gpu->memory_mib * MIB_KB, "KB");
    snprintf(name, sizeof name, "gpu%u_temp", gpu->index);
    add_number(text, name, gpu->celsius, "Celsius");
    if (!(hottest > gpu->celsius)) hottest = isnan(gpu->celsius) ? hottest : gpu->celsius;
    if (gpu->used_percent < FREE_PERCENT && gpu->memory_used_mib < gpu->memory_mib * FREE_PERCENT / 100) free++;
    if (gpu->is_throttled) throttled++;
  }
  add_number(text, "gpu_num", gpu_count, "GPUs");
  add_number(text, "gpu_free", free, "GPUs");
  add_number(text, "gpu_throttled", throttled, "GPUs");
  add_number(text, "gpu_temp", hottest, "Celsius");
}

/**
 * Replaces the metrics file atomically, so that the sensor never reads a partial file.
 * @param problem why there is no GPU data, or NULL
 */
static void write_metrics(const char *problem) {
  static struct text text, faults;
  text.length = faults.length = 0;
  list_faults(&faults);
  if (problem == NULL) {
    list_metrics(&text);
  } else {
    add(&faults, "%s%s", faults.length > 0 ? ", " : "", problem);
  }
  add(&text, "gpu_ok %d\ngpu_faults %.300s\n", faults.length == 0, faults.length == 0 ? "none" : faults.bytes);
  char temp_path[PATH_BYTES], path[PATH_BYTES];
  // The sensor ignores names that begin with a dot.
  snprintf(temp_path, sizeof temp_path, "%s/.gpu", gpu_service.folder);
  snprintf(path, sizeof path, "%s/gpu", gpu_service.folder);
  // Other users can write to this directory. Remove any existing file first, to prevent a symlink attack on root.
  unlink(temp_path);
  int fd = open(temp_path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
  bool is_written = fd >= 0 && write(fd, text.bytes, text.length) == (ssize_t)text.length;
  if (fd >= 0) close(fd);
  if (is_written && rename(temp_path, path) == 0) return;
  log_line("cannot write %s: %s", path, strerror(errno));
  exit(1);
}

/** Starts nvidia-smi and returns a file descriptor for its output. */
static int start_query(pid_t *child) {
  int pipe_fds[2];
  if (pipe2(pipe_fds, O_CLOEXEC) < 0 || (*child = fork()) < 0) {
    log_line("cannot start nvidia-smi: %s", strerror(errno));
    exit(1);
  }
  if (*child == 0) {
    char interval[12];
    snprintf(interval, sizeof interval, "%d", gpu_service.every_s);
    dup2(pipe_fds[1], STDOUT_FILENO);
    dup2(pipe_fds[1], STDERR_FILENO);
    execlp("nvidia-smi", "nvidia-smi", FIELDS, "--format=csv,noheader,nounits", "-l", interval, (char *)NULL);
    fprintf(stderr, "cannot start nvidia-smi: %s\n", strerror(errno));
    _exit(1);
  }
  close(pipe_fds[1]);
  return pipe_fds[0];
}

/** Writes the metrics after each report from nvidia-smi. When the reports stop, `problem` receives the reason. */
static void read_reports(int output, int log, char problem[PROBLEM_BYTES]) {
  char text[4096];
  size_t length = 0;
  snprintf(problem, PROBLEM_BYTES, "nvidia-smi is not responding");
  gpu_count = 0;
  for (;;) {
    // The lines of one report arrive in quick succession.
    struct pollfd wait = {.fd = output, .events = POLLIN};
    int ready = poll(&wait, 1, gpu_service.every_s * (gpu_count > 0 ? 100 : 3000));
    if (ready == 0 && gpu_count > 0) {
      read_kernel_log(log);
      write_metrics(NULL);
      gpu_count = 0;
      continue;
    }
    ssize_t count = ready > 0 ? read(output, text + length, sizeof text - 1 - length) : 0;
    if (count <= 0) return;
    length += (size_t)count;
    text[length] = '\0';
    char *rest = text;
    for (char *end; (end = strchr(rest, '\n')) != NULL; rest = end + 1) {
      *end = '\0';
      struct gpu gpu;
      if (parse_gpu(rest, &gpu)) {
        if (gpu_count < GPUS_MAX) gpus[gpu_count++] = gpu;
      } else if (*rest != '\0') {
        snprintf(problem, PROBLEM_BYTES, "%s", rest);
      }
    }
    length -= (size_t)(rest - text);
    memmove(text, rest, length);
    // Discard a line that fills the buffer; no valid line is that long.
    if (length == sizeof text - 1) length = 0;
  }
}

int run_gpu(void) {
  int log = open(gpu_service.kernel_log, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (log < 0) log_line("cannot read Xid errors from %s: %s", gpu_service.kernel_log, strerror(errno));
  for (;;) {
    pid_t child;
    char problem[PROBLEM_BYTES];
    int output = start_query(&child);
    read_reports(output, log, problem);
    close(output);
    kill(child, SIGKILL);
    // Wait for the child to exit before restarting it. A process that hangs in the driver cannot be killed, and its
    // replacement would hang too.
    do {
      read_kernel_log(log);
      write_metrics(gpu_count > 0 ? NULL : problem);
      sleep((unsigned)gpu_service.every_s);
    } while (waitpid(child, NULL, WNOHANG) == 0);
  }
}
