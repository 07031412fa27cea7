/** Requests from the collectors: "grate1 all" and "grate1 top 10". */
#ifndef REQUESTS_H
#define REQUESTS_H

#include <stddef.h>
#include <stdint.h>

/** Reads requests from a destination whose socket is readable, and responds to them. Never blocks. */
void handle_requests(unsigned destination);
/**
 * The monotonic time (ms) until which the main loop must not poll the sockets. This ensures that requests are handled
 * at most five times a second, however many arrive.
 */
extern int64_t requests_paused_until_ms;

enum { RESPONSE_BYTES = 1472 };

/**
 * Lists the processes that use the most resources, and the logged-in users: lines of "pid uid state cores MB name", an
 * empty line, then lines of "name terminal since". Cores are "-" if the last call was more than 15 s ago.
 * @returns the length of the response, or 0 if other users' processes are hidden
 */
size_t write_top(char response[RESPONSE_BYTES], int64_t monotonic_ms);

#endif
