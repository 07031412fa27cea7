/**
 * Parses and classifies the lines of /proc/mounts and /etc/fstab, like sensors/probes/disk and sensors/probes/mounts.
 */
#ifndef MOUNTS_H
#define MOUNTS_H

#include "files.h"
#include "sensor.h"

struct mount {
  char *device;
  char *path;
  char *type;
  char *options;
};

/** Reads the next mount, whose strings are valid until the next call. Returns false after the last line. */
bool next_mount(struct lines *file, struct mount *mount);
/** Whether the mount has an option such as "ro". */
bool has_option(const struct mount *mount, const char *option);
/**
 * Whether the file system was mounted by a non-root user. Such a mount can impersonate any other file system, because
 * the user chooses its device and type.
 */
bool is_user_mount(const struct mount *mount);
/** Whether the mount is a root file system layered on top of others, as in a container or on a diskless node. */
bool is_layer(const struct mount *mount);
/** Mount points, each terminated by a NUL. */
struct paths {
  char text[1024];
  size_t length;
};
/**
 * Whether the mount is a writable local disk. Other file systems are never queried, because statfs may hang forever.
 * Disks mounted below a shared file system are excluded too, because resolving their paths requires the file server.
 * @param shared the shared mount points seen so far; pass an empty list first, and call this function for each mount in
 *   order
 */
bool is_writable_disk(struct paths *shared, const struct mount *mount);
/** Whether the mount has a disk file system type and a local device. */
bool is_on_local_device(const struct mount *mount);
/** Whether `word` is in `words`, a list with a space before and after each entry. */
bool is_listed(const char *words, const char *word);

/** The state of a search for shared file systems. */
struct shared_search {
  struct lines file;
  /** Paths below which file systems are mounted and unmounted dynamically. */
  struct paths parents;
};

void begin_search(struct shared_search *search);
/** Returns the next shared mount point, or NULL after the last one. Skips automounted file systems. */
const char *next_shared(struct shared_search *search);

enum { NAMES_MAX = 48 };

/** The names of file systems that have a problem, without duplicates. */
struct names {
  /** The list of names. Ganglia has room for 800 bytes, and some characters take six bytes in XML. */
  char text[121];
  unsigned count;
  /** The number of names that did not fit in the text. */
  unsigned more;
  uint32_t hashes[NAMES_MAX];
};

void add_name(struct names *names, const char *path, const char *suffix);
/** Reports 1 for `ok_metric` and "none" for `names_metric` if the list is empty; otherwise reports 0 and the names. */
void report_names(enum metric ok_metric, enum metric names_metric, const struct names *names);

#endif
