/** Messages for the administrator. */
#ifndef LOG_H
#define LOG_H

/** Prints a line to stderr. The same line is printed at most once an hour. */
__attribute__((format(printf, 1, 2))) void log_line(const char *format, ...);

/** Replaces control characters, which a terminal could interpret. */
void make_printable(char *line);

#endif
