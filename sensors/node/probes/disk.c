#include <errno.h>
#include <string.h>
#include <sys/vfs.h>

#include "../mounts.h"
#include "../probes.h"

/** Maximum number of mounts. A machine with ZFS may have hundreds. */
enum { MOUNTS_MAX = 1024 };

/** The space of a file system, or of several that share a disk. */
struct space {
  /** Hashes of the device and disk names. */
  uint32_t device;
  uint32_t disk;
  /** Whether the file system is layered on top of others, as in a container or on a diskless node. */
  bool is_layer;
  double block_bytes;
  double blocks;
  double free;
  /** Blocks available to users other than root. */
  double available;
};

static void identify(struct space *space, const struct mount *mount) {
  *space = (struct space){.device = hash(mount->device)};
  // All file systems of a ZFS pool share its space.
  if (strcmp(mount->type, "zfs") == 0) mount->device[strcspn(mount->device, "/")] = '\0';
  space->is_layer = is_layer(mount);
  space->disk = hash(space->is_layer ? mount->type : mount->device);
}

/** Whether the device was already counted. Bind mounts and subvolumes report the same space again. */
static bool is_already_counted(const struct space *spaces, unsigned count, uint32_t device) {
  for (unsigned i = 0; i < count; i++) {
    if (spaces[i].device == device) return true;
  }
  return false;
}

/** Whether the disk under a layer is also mounted elsewhere, in which case both report the same space. */
static bool is_mounted_elsewhere(const struct space *spaces, unsigned count, const struct space *layer) {
  for (unsigned i = 0; i < count; i++) {
    const struct space *other = &spaces[i];
    if (!other->is_layer && other->block_bytes == layer->block_bytes && other->blocks == layer->blocks &&
        other->free == layer->free) {
      return true;
    }
  }
  return false;
}

/**
 * Adds the usage of another file system in the same pool, converting to the block size of `other`. All file systems in
 * a pool share the free space.
 */
static void merge(struct space *disk, const struct space *other) {
  double scale = disk->block_bytes / other->block_bytes;
  double used = other->blocks - other->free + (disk->blocks - disk->free) * scale;
  double free = disk->free * scale, available = disk->available * scale;
  disk->block_bytes = other->block_bytes;
  disk->free = other->free > free ? other->free : free;
  disk->blocks = used + disk->free;
  disk->available = other->available > available ? other->available : available;
}

/** Merges the entries of each disk and moves the results to the front. Returns the number of disks. */
static unsigned merge_disks(struct space *spaces, unsigned count) {
  unsigned disks = 0;
  for (unsigned i = 0; i < count; i++) {
    unsigned disk = 0;
    while (disk < disks && spaces[disk].disk != spaces[i].disk) disk++;
    if (disk < disks) {
      merge(&spaces[disk], &spaces[i]);
    } else {
      spaces[disks++] = spaces[i];
    }
  }
  return disks;
}

/** Reports totals as gmond does: a GB is 10^9 bytes, and space reserved for root counts as used. */
static void report_space(struct space *spaces, unsigned count) {
  double total = 0, available = 0, used_max = 0;
  for (unsigned i = 0; i < count; i++) {
    if (spaces[i].is_layer && is_mounted_elsewhere(spaces, count, &spaces[i])) spaces[i].blocks = 0;
  }
  unsigned disks = merge_disks(spaces, count);
  for (const struct space *disk = spaces; disk < spaces + disks; disk++) {
    if (disk->blocks == 0) continue;
    total += disk->blocks * disk->block_bytes;
    available += disk->available * disk->block_bytes;
    double used = 100 * (disk->blocks - disk->available) / disk->blocks;
    if (used > used_max) used_max = used;
  }
  report_number(DISK_TOTAL, total / 1e9);
  report_number(DISK_FREE, available / 1e9);
  report_number(PART_MAX_USED, used_max);
}

bool measure_disk(struct instant at) {
  (void)at;
  static struct space spaces[MOUNTS_MAX];
  struct lines file;
  if (!open_proc(&file, "mounts")) return false;
  unsigned count = 0, mounts = 0;
  struct paths shared = {.length = 0};
  for (struct mount mount; next_mount(&file, &mount);) {
    mounts++;
    if (!is_writable_disk(&shared, &mount) || count == MOUNTS_MAX) continue;
    struct space *space = &spaces[count];
    identify(space, &mount);
    if (is_already_counted(spaces, count, space->device)) continue;
    struct statfs stats;
    if (statfs(mount.path, &stats) != 0) {
      // Only root can access this file system, so it is always excluded.
      if (errno == EACCES) continue;
      // Fail the whole reading, because a partial total would look as if a disk had vanished.
      close_lines(&file);
      return false;
    }
    space->block_bytes = (double)stats.f_bsize;
    space->blocks = (double)stats.f_blocks;
    space->free = (double)stats.f_bfree;
    space->available = (double)stats.f_bavail;
    count++;
  }
  // Without disks there is nothing to report.
  if (count > 0) report_space(spaces, count);
  return mounts > 0;
}
