#include <string.h>

#include "../mounts.h"
#include "../probes.h"

enum { EXPECTED_MAX = 32, SHARED_MAX = 16, PATH_BYTES_MAX = 256 };

/**
 * How long a file system must stay mounted before its disappearance is reported. Shorter-lived mounts were probably
 * manual.
 */
static const int64_t SETTLED_MS = 3600000;
/** How long a missing file system is reported. After that, it is assumed to have been unmounted on purpose. */
static const int64_t MISSING_MS_MAX = 24 * 3600000;

/** Adds a file system from /etc/fstab to the list if it is not mounted or is unexpectedly read-only. */
static void check_expected(struct names *missing, const struct mount *expected) {
  struct lines file;
  struct mount mount;
  bool has_server = strchr(expected->device, ':') != NULL;
  bool is_mounted = false, is_read_only = false;
  open_proc(&file, "mounts");
  while (next_mount(&file, &mount)) {
    // A mount point may be a symlink, so also match on the server name, which (unlike a UUID) is the same in both
    // tables.
    bool is_same = strcmp(mount.path, expected->path) == 0 || (has_server && strcmp(mount.device, expected->device) == 0);
    if (!is_same || is_user_mount(&mount)) continue;
    is_mounted = true;
    // After a disk error, the kernel makes the file system read-only.
    is_read_only = is_on_local_device(&mount) && (has_option(&mount, "ro") || has_option(&mount, "emergency_ro"));
  }
  if (!is_mounted) add_name(missing, expected->path, "");
  if (is_read_only && !has_option(expected, "ro")) add_name(missing, expected->path, " (read-only)");
}

/** Checks the file systems that should be mounted at boot, and returns how many there are. */
static unsigned check_fstab(struct names *missing) {
  struct lines file;
  struct mount mount;
  unsigned count = 0;
  // The path is relative to /proc: if the host's files are at /host, this is /host/etc/fstab.
  open_proc(&file, "../etc/fstab");
  while (count < EXPECTED_MAX && next_mount(&file, &mount)) {
    if (*mount.device == '#' || *mount.path != '/' || has_option(&mount, "noauto")) continue;
    size_t length = strlen(mount.path);
    if (length > 1 && mount.path[length - 1] == '/') mount.path[length - 1] = '\0';
    check_expected(missing, &mount);
    count++;
  }
  close_lines(&file);
  return count;
}

/** A shared file system that has been seen since the sensor started. */
struct shared {
  char path[PATH_BYTES_MAX];
  int64_t since_ms;
  int64_t last_ms;
};
static struct shared shared[SHARED_MAX];
static unsigned shared_count;

static void record_seen(const char *path, int64_t now_ms) {
  for (unsigned i = 0; i < shared_count; i++) {
    if (strcmp(shared[i].path, path) != 0) continue;
    shared[i].last_ms = now_ms;
    return;
  }
  if (shared_count == SHARED_MAX || strlen(path) >= PATH_BYTES_MAX) return;
  struct shared *entry = &shared[shared_count++];
  entry->since_ms = entry->last_ms = now_ms;
  strcpy(entry->path, path);
}

/**
 * Adds shared file systems that have vanished to the list, and forgets those that were probably unmounted on purpose.
 */
static void check_shared(struct names *missing, int64_t now_ms) {
  struct shared_search search;
  begin_search(&search);
  for (const char *path; (path = next_shared(&search)) != NULL;) record_seen(path, now_ms);
  unsigned kept = 0;
  for (unsigned i = 0; i < shared_count; i++) {
    const struct shared *entry = &shared[i];
    bool is_mounted = entry->last_ms == now_ms;
    bool is_still_expected = entry->last_ms - entry->since_ms >= SETTLED_MS && now_ms - entry->last_ms < MISSING_MS_MAX;
    if (!is_mounted && !is_still_expected) continue;
    if (!is_mounted) add_name(missing, entry->path, "");
    shared[kept++] = *entry;
  }
  shared_count = kept;
}

bool measure_mounts(struct instant at) {
  struct lines file;
  struct mount mount;
  open_proc(&file, "mounts");
  if (!next_mount(&file, &mount)) return false;
  close_lines(&file);
  struct names missing = {.count = 0};
  unsigned expected = check_fstab(&missing);
  check_shared(&missing, at.monotonic_ms);
  if (expected + shared_count > 0) report_names(FS_MOUNTED, FS_MISSING, &missing);
  return true;
}
