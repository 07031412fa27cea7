#include "files.h"

#include <dirent.h>
#include <fcntl.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "sensor.h"

bool open_proc(struct lines *lines, const char *name) {
  char path[PATH_BYTES];
  snprintf(path, sizeof path, "%s/%s", roots.procfs, name);
  return open_lines(lines, path);
}

bool open_lines(struct lines *lines, const char *path) {
  lines->start = lines->end = 0;
  lines->left = FILE_BYTES_MAX;
  lines->fd = open(path, O_RDONLY | O_CLOEXEC);
  return lines->fd >= 0;
}

void close_lines(struct lines *lines) {
  if (lines->fd >= 0) close(lines->fd);
  lines->fd = -1;
}

/** Reads more data into the buffer. Returns false at the end of the file. */
static bool fill_buffer(struct lines *lines) {
  if (lines->fd < 0) return false;
  // One byte is reserved for the terminating NUL.
  ssize_t count = read(lines->fd, lines->buffer + lines->end, sizeof lines->buffer - 1 - lines->end);
  if (count <= 0 || (size_t)count > lines->left) {
    close_lines(lines);
    return false;
  }
  lines->end += (size_t)count;
  lines->left -= (size_t)count;
  return true;
}

static void skip_to_end_of_line(struct lines *lines) {
  char *end;
  do {
    lines->end = 0;
    if (!fill_buffer(lines)) {
      lines->start = 0;
      return;
    }
    end = memchr(lines->buffer, '\n', lines->end);
  } while (end == NULL);
  lines->start = (size_t)(end + 1 - lines->buffer);
}

char *next_line(struct lines *lines) {
  // A long line was truncated at the end of the buffer, so its remainder is still in the file.
  if (lines->end == sizeof lines->buffer) skip_to_end_of_line(lines);
  for (;;) {
    char *line = lines->buffer + lines->start;
    size_t length = lines->end - lines->start;
    char *end = memchr(line, '\n', length);
    if (end != NULL) {
      *end = '\0';
      lines->start = (size_t)(end + 1 - lines->buffer);
      return line;
    }
    memmove(lines->buffer, line, length);
    lines->start = 0;
    lines->end = length;
    if (length == sizeof lines->buffer - 1) {
      lines->buffer[length] = '\0';
      lines->end = sizeof lines->buffer;
      return lines->buffer;
    }
    if (!fill_buffer(lines)) {
      if (length == 0) return NULL;
      lines->buffer[length] = '\0';
      lines->end = 0;
      return lines->buffer;
    }
  }
}

static const char WHITESPACE[] = " \t\r\v\f";

bool read_text(const char *path, char *text, size_t size) {
  text[0] = '\0';
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return false;
  ssize_t count = read(fd, text, size - 1);
  close(fd);
  if (count < 0) return false;
  text[count] = '\0';
  size_t length = strcspn(text, "\n");
  while (length > 0 && strchr(WHITESPACE, text[length - 1]) != NULL) length--;
  text[length] = '\0';
  size_t leading = strspn(text, WHITESPACE);
  memmove(text, text + leading, length - leading + 1);
  return true;
}

bool read_sys(char *text, size_t size, const char *format, ...) {
  char name[PATH_BYTES], path[PATH_BYTES];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(name, sizeof name, format, arguments);
  va_end(arguments);
  snprintf(path, sizeof path, "%s/%s", roots.sysfs, name);
  return read_text(path, text, size);
}

bool open_folder(struct folder *folder, const char *path) {
  folder->start = folder->end = 0;
  folder->fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  return folder->fd >= 0;
}

bool open_sys_folder(struct folder *folder, const char *name) {
  char path[PATH_BYTES];
  snprintf(path, sizeof path, "%s/%s", roots.sysfs, name);
  return open_folder(folder, path);
}

void close_folder(struct folder *folder) {
  if (folder->fd >= 0) close(folder->fd);
  folder->fd = -1;
}

const char *next_name(struct folder *folder) {
  while (folder->fd >= 0) {
    if (folder->start == folder->end) {
      // opendir would allocate memory.
      long count = syscall(SYS_getdents64, folder->fd, folder->buffer, sizeof folder->buffer);
      if (count <= 0) {
        close_folder(folder);
        break;
      }
      folder->start = 0;
      folder->end = (size_t)count;
    }
    const struct dirent *entry = (const void *)(folder->buffer + folder->start);
    folder->start += entry->d_reclen;
    if (entry->d_name[0] != '.') return entry->d_name;
  }
  return NULL;
}

const char *parse_prefixed_number(const char *text, const char *prefix, unsigned *number) {
  size_t length = strlen(prefix);
  if (strncmp(text, prefix, length) != 0) return NULL;
  text += length;
  size_t digits = strspn(text, "0123456789");
  if (digits == 0 || digits > 9) return NULL;
  *number = (unsigned)strtoul(text, NULL, 10);
  return text + digits;
}

char *next_word(char **rest) {
  char *word = *rest + strspn(*rest, WHITESPACE);
  if (*word == '\0') return NULL;
  char *end = word + strcspn(word, WHITESPACE);
  *rest = *end == '\0' ? end : end + 1;
  *end = '\0';
  return word;
}

double parse_count(const char *word) {
  size_t digits = word == NULL ? 0 : strspn(word, "0123456789");
  if (digits == 0 || digits > 20 || word[digits] != '\0') return NAN;
  return (double)strtoull(word, NULL, 10);
}

double parse_duration(const char *word) {
  size_t digits = word == NULL ? 0 : strspn(word, "0123456789");
  if (digits == 0 || digits > 9 || strlen(word) != digits + 1) return NAN;
  char unit = word[digits];
  return (double)strtoul(word, NULL, 10) * (unit == 's' ? 1 : unit == 'm' ? 60 : unit == 'h' ? 3600 : NAN);
}

double parse_decimal(const char *word) {
  if (word == NULL || *word == '\0') return NAN;
  bool is_negative = *word == '-';
  if (is_negative) word++;
  // The mantissa and the divisor are exact up to 2^53, so their quotient is correctly rounded.
  double mantissa = 0;
  double divisor = 1;
  bool has_point = false;
  size_t digits = 0;
  for (; *word != '\0'; word++) {
    if (*word == '.' && !has_point) {
      has_point = true;
    } else if (*word >= '0' && *word <= '9') {
      mantissa = mantissa * 10 + (*word - '0');
      if (has_point) divisor *= 10;
      digits++;
    } else {
      return NAN;
    }
  }
  // Numbers with hundreds of digits overflow to infinity.
  if (digits == 0 || !isfinite(mantissa) || !isfinite(divisor)) return NAN;
  return (is_negative ? -mantissa : mantissa) / divisor;
}

uint32_t hash(const char *text) {
  // This is the FNV-1a algorithm.
  uint32_t hash = 2166136261u;
  for (; *text != '\0'; text++) hash = (hash ^ (uint8_t)*text) * 16777619u;
  return hash;
}
