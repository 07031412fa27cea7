/** The main loop, which decides when to measure and what to send. */
#ifndef ROUNDS_H
#define ROUNDS_H

#include <stdint.h>
#include <time.h>

#include "settings.h"

/** Measures and sends until the process is stopped. */
_Noreturn void run_rounds(const struct settings *settings);
/** Measures twice, a second apart, because rates need two readings, and prints the second set of values. */
void print_once(void);
/** Returns the time of the given clock in ms. */
int64_t now_ms(clockid_t clock);
/** Sends all metadata and values again in the next round. */
void resend_all(void);

#endif
