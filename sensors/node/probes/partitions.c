#include <string.h>
#include <sys/vfs.h>

#include "../mounts.h"
#include "../probes.h"

enum { PARTITIONS_MAX = 16, PART_BYTES = 65 };

/** Converts a path to part of a metric name: "/srv/big data" becomes "srv_big_data". */
static void to_part_name(char part[PART_BYTES], const char *path) {
  if (strcmp(path, "/") == 0) path = "/rootfs";
  size_t length = 0;
  for (path++; *path != '\0' && length < PART_BYTES - 1; path++) {
    bool is_plain = (*path >= '0' && *path <= '9') || ((*path | 32) >= 'a' && (*path | 32) <= 'z');
    if (is_plain) {
      part[length++] = *path;
    } else if (length == 0 || part[length - 1] != '_') {
      part[length++] = '_';
    }
  }
  part[length] = '\0';
}

/**
 * Reports the usage of one file system. Returns the percentage of inodes in use, or -1 if they are unlimited or
 * unknown.
 */
static double report_partition(const char *path) {
  struct statfs space;
  // Errors are ignored here, because the "disk" probe queries the same file systems and fails if it cannot read them.
  if (statfs(path, &space) != 0 || space.f_blocks == 0) return -1;
  char part[PART_BYTES];
  to_part_name(part, path);
  report_part(PART_USED, part, path, 100.0 * ((double)space.f_blocks - (double)space.f_bavail) / (double)space.f_blocks);
  if (space.f_files == 0) return -1;
  double inodes = 100.0 * ((double)space.f_files - (double)space.f_ffree) / (double)space.f_files;
  report_part(INODES_USED, part, path, inodes);
  return inodes;
}

bool measure_partitions(struct instant at) {
  (void)at;
  struct lines file;
  if (!open_proc(&file, "mounts")) return false;
  // Bind mounts and subvolumes report the same device's space again.
  uint32_t devices[PARTITIONS_MAX];
  size_t count = 0;
  bool has_mounts = false;
  double max_inodes = -1;
  struct mount mount;
  struct paths shared = {.length = 0};
  while (count < PARTITIONS_MAX && next_mount(&file, &mount)) {
    has_mounts = true;
    // In a container, single files such as /etc/hosts are mounts of the host's disk.
    if (!is_writable_disk(&shared, &mount) || strncmp(mount.path, "/etc/", 5) == 0) continue;
    devices[count] = hash(mount.device);
    size_t known = 0;
    while (devices[known] != devices[count]) known++;
    if (known < count) continue;
    count++;
    double inodes = report_partition(mount.path);
    if (inodes > max_inodes) max_inodes = inodes;
  }
  close_lines(&file);
  if (max_inodes >= 0) report_number(INODES_MAX_USED, max_inodes);
  return has_mounts;
}
