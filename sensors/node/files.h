/** Helpers for reading kernel files, which may be truncated, malformed or huge. */
#ifndef FILES_H
#define FILES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** No kernel file exceeds FILE_BYTES_MAX: /proc/stat is about 200 kB with 1,024 CPUs. */
enum { PATH_BYTES = 512, LINE_BYTES = 2048, FILE_BYTES_MAX = 1 << 20 };

/** An open file. It does not need closing if it was read to the end or never opened. */
struct lines {
  int fd;
  size_t start;
  size_t end;
  /** Number of bytes that may still be read; the rest of the file is ignored. */
  size_t left;
  char buffer[LINE_BYTES];
};

/** Opens a file under /proc, such as "net/dev". Returns false on failure. */
bool open_proc(struct lines *lines, const char *name);
/** Opens a file for reading line by line. Returns false on failure. */
bool open_lines(struct lines *lines, const char *path);
/**
 * Returns the next line without its newline, or NULL after the last one. The line is valid until the next call. Long
 * lines are truncated.
 */
char *next_line(struct lines *lines);
void close_lines(struct lines *lines);

/** Reads a one-line file and trims surrounding whitespace. On failure, returns false and sets `text` to "". */
bool read_text(const char *path, char *text, size_t size);
/** Like read_text, for a file under /sys. `format` gives its relative path, such as "class/net/%s/mtu". */
__attribute__((format(printf, 3, 4))) bool read_sys(char *text, size_t size, const char *format, ...);

/** An open directory. It does not need closing if it was read to the end or never opened. */
struct folder {
  int fd;
  size_t start;
  size_t end;
  _Alignas(8) char buffer[1024];
};

/** Opens a directory for listing. Returns false on failure. */
bool open_folder(struct folder *folder, const char *path);
/** Opens a directory under /sys, such as "class/net". Returns false on failure. */
bool open_sys_folder(struct folder *folder, const char *name);
/** Returns the next name, in no particular order, or NULL after the last one. The name is valid until the next call. */
const char *next_name(struct folder *folder);
void close_folder(struct folder *folder);

/**
 * Parses a prefix followed by a number and returns the rest, such as "_input" for "temp12_input". Returns NULL if
 * `text` does not match.
 */
const char *parse_prefixed_number(const char *text, const char *prefix, unsigned *number);
/** Splits the next word off a line. Returns NULL if there is none. */
char *next_word(char **rest);
/** Parses an unsigned integer of up to 20 digits. Returns NaN if `word` is NULL or malformed. */
double parse_count(const char *word);
/** Parses a duration such as "20s", "5m" or "1h" into seconds. Returns NaN if `word` is NULL or malformed. */
double parse_duration(const char *word);
/**
 * Parses a number such as "0.20" into the same double as JavaScript would. Returns NaN if `word` is NULL or malformed.
 */
double parse_decimal(const char *word);
/** Returns a 32-bit hash of the string. Hashes are stored instead of names to save memory. */
uint32_t hash(const char *text);

#endif
