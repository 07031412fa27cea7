/**
 * Checks whether shared file systems respond. The Node.js sensor does not measure this, because it would need a process
 * for each query.
 */
#include <errno.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../mounts.h"
#include "../probes.h"

enum { CHECKS_MAX = 16, FILES_MAX = 64 };

/** A file system that is being checked. */
struct check {
  /** The hash of its mount point; 0 if this slot is free. */
  uint32_t key;
  /** The process that is waiting for statfs; 0 if there is none. */
  pid_t child;
  bool is_silent;
  bool is_mounted;
};
static struct check checks[CHECKS_MAX];

/** Returns the slot with this key, or a free slot if there is none, or NULL if all slots are in use. */
static struct check *find_slot(uint32_t key) {
  struct check *slot = NULL;
  for (struct check *check = checks; check < checks + CHECKS_MAX; check++) {
    if (check->key == key) return check;
    if (check->key == 0 && slot == NULL) slot = check;
  }
  return slot;
}

/**
 * Calls statfs in a child process. The call may never return, and a hung process cannot be killed, so at most one child
 * is started per file system.
 */
static void start_check(struct check *check, const char *path) {
  pid_t child = fork();
  if (child != 0) {
    check->child = child;
    // If fork fails because there are too many processes, the file system's state is unknown.
    if (child < 0) *check = (struct check){0};
    return;
  }
  // Close inherited descriptors, so that a hung child does not keep the sensor's port bound after the sensor exits.
  for (int fd = 0; fd < FILES_MAX; fd++) close(fd);
  struct statfs space;
  // "Permission denied" counts as a response too.
  _exit(statfs(path, &space) != 0 && errno != EACCES);
}

/** Collects the child's result. A child that is still running one round after it started counts as unresponsive. */
static void collect_result(struct check *check) {
  if (check->child == 0) return;
  int status;
  pid_t exited = waitpid(check->child, &status, WNOHANG);
  check->is_silent = exited == 0 || (exited > 0 && WIFEXITED(status) && WEXITSTATUS(status) != 0);
  if (exited != 0) check->child = 0;
}

bool measure_responses(struct instant at) {
  (void)at;
  struct names silent = {.count = 0};
  unsigned checked_count = 0;
  for (struct check *check = checks; check < checks + CHECKS_MAX; check++) {
    collect_result(check);
    check->is_mounted = false;
  }
  struct shared_search search;
  begin_search(&search);
  for (const char *path; (path = next_shared(&search)) != NULL;) {
    struct check *check = find_slot(hash(path) | 1);
    if (check == NULL) continue;
    if (check->key != 0) checked_count++;
    if (check->is_silent) add_name(&silent, path, "");
    check->key = hash(path) | 1;
    check->is_mounted = true;
    if (check->child == 0) start_check(check, path);
  }
  for (struct check *check = checks; check < checks + CHECKS_MAX; check++) {
    if (!check->is_mounted && check->child == 0) *check = (struct check){0};
  }
  if (checked_count > 0) report_names(FS_RESPONDING, FS_SILENT, &silent);
  return true;
}
