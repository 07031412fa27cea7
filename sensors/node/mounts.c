#include "mounts.h"

#include <stdio.h>
#include <string.h>

/** Decodes the three-digit octal escapes that the kernel writes for spaces, tabs, newlines and backslashes. */
static void unescape_octal(char *text) {
  char *to = text;
  for (const char *from = text; *from != '\0'; to++) {
    bool is_escaped = from[0] == '\\' && strspn(from + 1, "01234567") >= 3;
    *to = is_escaped ? (char)((from[1] - '0') * 64 + (from[2] - '0') * 8 + from[3] - '0') : *from;
    from += is_escaped ? 4 : 1;
  }
  *to = '\0';
}

bool next_mount(struct lines *file, struct mount *mount) {
  char *line;
  while ((line = next_line(file)) != NULL) {
    char **words[] = {&mount->device, &mount->path, &mount->type, &mount->options};
    size_t found = 0;
    while (found < 4 && (*words[found] = next_word(&line)) != NULL) unescape_octal(*words[found++]);
    if (found == 4) return true;
  }
  return false;
}

bool is_listed(const char *words, const char *word) {
  size_t length = strlen(word);
  // The search starts after the first space, so that there is always a character before a match.
  for (words++; length > 0 && (words = strstr(words, word)) != NULL; words += length) {
    if (words[-1] == ' ' && words[length] == ' ') return true;
  }
  return false;
}

bool has_option(const struct mount *mount, const char *option) {
  size_t length = strlen(option);
  for (const char *entry = mount->options;; entry++) {
    size_t end = strcspn(entry, ",");
    if (end == length && strncmp(entry, option, length) == 0) return true;
    entry += end;
    if (*entry == '\0') return false;
  }
}

bool is_user_mount(const struct mount *mount) {
  // The options may be missing from a line that was truncated.
  return strncmp(mount->type, "fuse", 4) == 0 && !has_option(mount, "user_id=0");
}

bool is_on_local_device(const struct mount *mount) {
  static const char TYPES[] =
      " bcachefs btrfs exfat ext2 ext3 ext4 f2fs hfsplus jfs nilfs2 ntfs3 reiserfs udf ufs vfat xfs ";
  return strncmp(mount->device, "/dev/", 5) == 0 && is_listed(TYPES, mount->type);
}

bool is_layer(const struct mount *mount) {
  return strcmp(mount->path, "/") == 0 && is_listed(" aufs overlay tmpfs ", mount->type);
}

/** Appends a path to the list. Returns false if there is no room. */
static bool add_path(struct paths *paths, const char *path) {
  size_t bytes = strlen(path) + 1;
  if (paths->length + bytes > sizeof paths->text) return false;
  memcpy(paths->text + paths->length, path, bytes);
  paths->length += bytes;
  return true;
}

/** Whether the path is one of `paths`, or below one. */
static bool is_within(const struct paths *paths, const char *path) {
  const char *end = paths->text + paths->length;
  for (const char *parent = paths->text; parent < end; parent += strlen(parent) + 1) {
    size_t length = strlen(parent);
    if (strncmp(path, parent, length) == 0 && (path[length] == '/' || path[length] == '\0')) return true;
  }
  return false;
}

static bool is_shared(const struct mount *mount) {
  static const char TYPES[] =
      " afs beegfs ceph cifs fuse.ceph fuse.glusterfs gpfs lustre nfs nfs4 panfs smb3 wekafs ";
  return is_listed(TYPES, mount->type) && !is_user_mount(mount);
}

bool is_writable_disk(struct paths *shared, const struct mount *mount) {
  if (is_shared(mount) && strcmp(mount->path, "/") != 0) add_path(shared, mount->path);
  bool is_disk = is_layer(mount) || strcmp(mount->type, "zfs") == 0 || is_on_local_device(mount);
  return is_disk && has_option(mount, "rw") && !is_within(shared, mount->path);
}

void begin_search(struct shared_search *search) {
  search->parents.length = 0;
  open_proc(&search->file, "mounts");
}

const char *next_shared(struct shared_search *search) {
  struct mount mount;
  while (next_mount(&search->file, &mount)) {
    bool is_shared_mount = is_shared(&mount);
    if (!is_shared_mount && strcmp(mount.type, "autofs") != 0) continue;
    bool is_transient = is_within(&search->parents, mount.path);
    // Stop if the list is full, because automounted file systems could no longer be recognised.
    if (strcmp(mount.path, "/") != 0 && !add_path(&search->parents, mount.path)) break;
    if (is_shared_mount && !is_transient) return mount.path;
  }
  close_lines(&search->file);
  return NULL;
}

void add_name(struct names *names, const char *path, const char *suffix) {
  uint32_t key = hash(path);
  for (unsigned i = 0; i < names->count; i++) {
    if (names->hashes[i] == key) return;
  }
  if (names->count == NAMES_MAX) return;
  names->hashes[names->count++] = key;
  size_t length = strlen(names->text);
  const char *comma = length > 0 ? ", " : "";
  if (names->more > 0 || length + strlen(comma) + strlen(path) + strlen(suffix) >= sizeof names->text) {
    names->more++;
  } else {
    sprintf(names->text + length, "%s%s%s", comma, path, suffix);
  }
}

void report_names(enum metric ok_metric, enum metric names_metric, const struct names *names) {
  char text[sizeof names->text + 20];
  const char *separator = *names->text == '\0' ? "" : " ";
  snprintf(text, sizeof text, names->more > 0 ? "%s%sand %u more" : "%s", names->text, separator, names->more);
  report_number(ok_metric, names->count == 0);
  report_text(names_metric, names->count == 0 ? "none" : text);
}
