#include "requests.h"

#include <fcntl.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "files.h"
#include "rounds.h"
#include "sender.h"

enum { REQUEST_EVERY_MS = 200, TOP_EVERY_MS = 900, WAITING_MAX = 8, TOP_MAX = 10 };

int64_t requests_paused_until_ms;

void handle_requests(unsigned destination) {
  int socket = destinations[destination].socket;
  bool is_all = false, is_top = false;
  // Requests that arrived together get a single response.
  for (unsigned i = 0; i < WAITING_MAX; i++) {
    char request[32];
    ssize_t length = recv(socket, request, sizeof request - 1, MSG_DONTWAIT);
    if (length < 0) break;
    request[length] = '\0';
    is_all |= strcmp(request, "grate1 all") == 0;
    is_top |= strcmp(request, "grate1 top 10") == 0;
  }
  int64_t at_ms = now_ms(CLOCK_MONOTONIC);
  requests_paused_until_ms = at_ms + REQUEST_EVERY_MS;
  if (is_all) resend_all();
  if (!is_top) return;
  // Scanning all processes takes 2 ms, so the response is cached.
  static char response[RESPONSE_BYTES];
  static size_t length;
  static int64_t measured_ms;
  if (length == 0 || at_ms - measured_ms >= TOP_EVERY_MS) {
    length = write_top(response, at_ms);
    measured_ms = at_ms;
  }
  if (length > 0) send(socket, response, length, MSG_DONTWAIT);
}

/** Appends a line if there is room for all of it. */
__attribute__((format(printf, 3, 4))) static void add_line(char *response, size_t *length, const char *format, ...) {
  va_list values;
  va_start(values, format);
  int added = vsnprintf(response + *length, RESPONSE_BYTES - *length, format, values);
  va_end(values);
  if (added > 0 && *length + (size_t)added < RESPONSE_BYTES) *length += (size_t)added;
}

/** Copies an untrusted name, replacing characters that could start a new line or control a terminal. */
static void copy_name(char *to, size_t size, const char *from, size_t length) {
  size_t i = 0;
  for (; i < length && i < size - 1 && from[i] != '\0'; i++) {
    bool is_control = (unsigned char)from[i] < ' ' || from[i] == 0x7f;
    to[i] = is_control ? '?' : from[i];
  }
  to[i] = '\0';
}

/** Like copy_name, but also replaces spaces, for use in a space-delimited field. */
static void copy_word(char *to, size_t size, const char *from, size_t length) {
  copy_name(to, size, from, length);
  for (char *space; (space = strchr(to, ' ')) != NULL;) *space = '?';
  if (*to == '\0') strcpy(to, "-");
}

/**
 * A snapshot of the CPU time of all processes, taken for one request. Usage is computed from the difference between two
 * snapshots. With 100 processes, only 1 kB of this struct is touched.
 */
enum { PROCESSES_MAX = 8192, READING_MS_MAX = 15000 };
struct reading {
  int64_t at_ms;
  unsigned count;
  struct {
    uint32_t pid;
    uint32_t ticks;
  } processes[PROCESSES_MAX];
};

struct process {
  uint32_t pid;
  char state;
  char name[16];
  uint32_t ticks;
  /** Number of cores in use; NaN if there is no earlier reading to compare with. */
  double cores;
  double mb;
};

/** Reads a process's stat file. Returns false for kernel threads and for processes that have exited. */
static bool read_process(struct process *process) {
  // The file is not read line by line, because the name may contain newlines and parentheses.
  char path[PATH_BYTES], text[512];
  snprintf(path, sizeof path, "%s/%u/stat", roots.procfs, process->pid);
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return false;
  ssize_t length = read(fd, text, sizeof text - 1);
  close(fd);
  if (length <= 0) return false;
  text[length] = '\0';
  char *name = strchr(text, '('), *end = strrchr(text, ')');
  if (name == NULL || end == NULL || end < name) return false;
  enum { STATE, FLAGS = 6, USER = 11, SYSTEM, RESIDENT = 21, FIELDS };
  double fields[FIELDS];
  char *rest = end + 1;
  for (unsigned i = STATE; i < FIELDS; i++) {
    char *word = next_word(&rest);
    if (word == NULL) return false;
    if (i == STATE) process->state = *word;
    fields[i] = i == STATE ? 0 : parse_decimal(word);
  }
  enum { KERNEL_THREAD = 0x00200000 };
  double ticks = fields[USER] + fields[SYSTEM];
  if (!(fields[FLAGS] >= 0 && fields[FLAGS] <= UINT32_MAX && ticks >= 0 && fields[RESIDENT] >= 0)) return false;
  if (((uint32_t)fields[FLAGS] & KERNEL_THREAD) != 0) return false;
  copy_name(process->name, sizeof process->name, name + 1, (size_t)(end - name - 1));
  process->ticks = (uint32_t)fmod(ticks, UINT32_MAX + 1.0);
  process->mb = fields[RESIDENT] * (double)getauxval(AT_PAGESZ) / 1048576;
  return true;
}

/**
 * Returns how many cores the process has used since the last reading, or NaN if that is unknown.
 * @param cursor the process's likely index in the last reading; advanced past it
 */
static double compute_cores(const struct reading *last, unsigned *cursor, const struct process *process, int64_t at_ms) {
  int64_t elapsed_ms = at_ms - last->at_ms;
  if (last->at_ms == 0 || elapsed_ms <= 0 || elapsed_ms > READING_MS_MAX) return NAN;
  uint32_t before = 0;
  bool is_known = false;
  for (unsigned i = 0; i < last->count && !is_known; i++) {
    unsigned at = (*cursor + i) % last->count;
    is_known = last->processes[at].pid == process->pid;
    if (!is_known) continue;
    before = last->processes[at].ticks;
    *cursor = at + 1;
  }
  if (!is_known && last->count == PROCESSES_MAX) return NAN;
  // The process ID has been reused.
  if (before > process->ticks) before = 0;
  return (process->ticks - before) * 1000.0 / (double)getauxval(AT_CLKTCK) / (double)elapsed_ms;
}

/** Whether `a` ranks above `b`. Busy processes come first, then those that use the most memory. */
static bool ranks_above(const struct process *a, const struct process *b) {
  const double busy_cores = 0.05;
  double a_cores = a->cores >= busy_cores ? a->cores : 0, b_cores = b->cores >= busy_cores ? b->cores : 0;
  return a_cores != b_cores ? a_cores > b_cores : a->mb > b->mb;
}

/** Fills `top` with the highest-ranking processes, in order, and returns how many there are. */
static unsigned find_top(struct process top[TOP_MAX], int64_t at_ms) {
  static struct reading readings[2];
  static unsigned newest;
  const struct reading *last = &readings[newest];
  newest = 1 - newest;
  struct reading *next = &readings[newest];
  next->at_ms = at_ms;
  next->count = 0;
  unsigned found = 0, cursor = 0;
  struct folder folder;
  if (!open_folder(&folder, roots.procfs)) return 0;
  for (const char *name; (name = next_name(&folder)) != NULL;) {
    double pid = parse_count(name);
    if (!(pid > 0 && pid <= INT32_MAX)) continue;
    struct process process = {.pid = (uint32_t)pid};
    if (!read_process(&process)) continue;
    process.cores = compute_cores(last, &cursor, &process, at_ms);
    if (next->count < PROCESSES_MAX) {
      next->processes[next->count].pid = process.pid;
      next->processes[next->count++].ticks = process.ticks;
    }
    unsigned rank = found;
    while (rank > 0 && ranks_above(&process, &top[rank - 1])) rank--;
    if (rank == TOP_MAX) continue;
    if (found < TOP_MAX) found++;
    memmove(&top[rank + 1], &top[rank], (found - 1 - rank) * sizeof *top);
    top[rank] = process;
  }
  return found;
}

/**
 * Reads the user ID from the status file. The file's owner cannot be used, because the /proc entries of some user
 * processes belong to root. Returns false if the process has exited.
 */
static bool read_user(uint32_t pid, char user[16]) {
  char path[PATH_BYTES];
  struct lines file;
  snprintf(path, sizeof path, "%u/status", pid);
  if (!open_proc(&file, path)) return false;
  char *line;
  while ((line = next_line(&file)) != NULL && strncmp(line, "Uid:", 4) != 0) continue;
  close_lines(&file);
  if (line == NULL) return false;
  line += 4;
  const char *word = next_word(&line);
  if (isnan(parse_count(word)) || strlen(word) >= 16) return false;
  strcpy(user, word);
  return true;
}

static void add_processes(char *response, size_t *length, int64_t at_ms) {
  struct process top[TOP_MAX];
  unsigned count = find_top(top, at_ms);
  for (unsigned i = 0; i < count; i++) {
    char user[16], cores[32] = "-";
    if (!read_user(top[i].pid, user)) continue;
    if (!isnan(top[i].cores)) snprintf(cores, sizeof cores, "%.2f", top[i].cores);
    add_line(response, length, "%u %s %c %s %.0f %s\n", top[i].pid, user, top[i].state, cores, top[i].mb, top[i].name);
  }
}

/** Maximum number of login records to read. The response only has room for about 50. */
enum { LOGINS_MAX = 1000 };

/** A utmp record as glibc writes it, regardless of which C library this program uses. */
struct login {
  int16_t type;
  int32_t pid;
  char terminal[32];
  char id[4];
  char user[32];
  char host[256];
  int16_t exit[2];
#if defined(__x86_64__) || defined(__i386__) || defined(__powerpc__)
  int32_t session, since_s, since_us;
#else
  int64_t session, since_s, since_us;
#endif
  int32_t address[4];
  char unused[20];
};

/** Appends the users listed in utmp. Returns false if the file does not exist, as on recent distributions. */
static bool add_utmp_users(char *response, size_t *length) {
  char path[PATH_BYTES];
  snprintf(path, sizeof path, "%s/utmp", roots.run);
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return false;
  enum { USER_PROCESS = 7 };
  struct login login;
  for (unsigned i = 0; i < LOGINS_MAX && read(fd, &login, sizeof login) == sizeof login; i++) {
    if (login.type != USER_PROCESS) continue;
    char user[33], terminal[33];
    copy_word(user, sizeof user, login.user, sizeof login.user);
    copy_word(terminal, sizeof terminal, login.terminal, sizeof login.terminal);
    add_line(response, length, "%s %s %lld\n", user, terminal, (long long)login.since_s);
  }
  close(fd);
  return true;
}

/** Appends the users of systemd-logind's sessions, whose files have lines such as "USER=user1". */
static void add_sessions(char *response, size_t *length) {
  char path[PATH_BYTES];
  snprintf(path, sizeof path, "%s/systemd/sessions", roots.run);
  struct folder folder;
  if (!open_folder(&folder, path)) return;
  unsigned count = 0;
  for (const char *name; count < LOGINS_MAX && (name = next_name(&folder)) != NULL;) {
    // Each session also has a pipe, such as "4.ref".
    if (strchr(name, '.') != NULL) continue;
    count++;
    snprintf(path, sizeof path, "%s/systemd/sessions/%s", roots.run, name);
    struct lines file;
    if (!open_lines(&file, path)) continue;
    char user[33] = "", terminal[33] = "-";
    double since_us = 0;
    bool is_user = false;
    for (char *line; (line = next_line(&file)) != NULL;) {
      if (strncmp(line, "USER=", 5) == 0) copy_word(user, sizeof user, line + 5, strlen(line + 5));
      if (strncmp(line, "TTY=", 4) == 0) copy_word(terminal, sizeof terminal, line + 4, strlen(line + 4));
      if (strncmp(line, "REALTIME=", 9) == 0) since_us = parse_count(line + 9);
      if (strcmp(line, "CLASS=user") == 0) is_user = true;
    }
    if (is_user && *user != '\0' && since_us > 0) {
      add_line(response, length, "%s %s %.0f\n", user, terminal, floor(since_us / 1e6));
    }
  }
  close_folder(&folder);
}

/** Whether other users' processes are visible. If /proc is mounted with hidepid, a busy node would look idle. */
static bool can_see_processes(void) {
  char path[PATH_BYTES], name[16];
  snprintf(path, sizeof path, "%s/1/comm", roots.procfs);
  return read_text(path, name, sizeof name) && *name != '\0';
}

size_t write_top(char response[RESPONSE_BYTES], int64_t at_ms) {
  size_t length = 0;
  if (!can_see_processes()) return 0;
  add_line(response, &length, "grate1 top\n");
  add_processes(response, &length, at_ms);
  add_line(response, &length, "\n");
  if (!add_utmp_users(response, &length)) add_sessions(response, &length);
  return length;
}
