/**
 * Runs the sensor's main loop with simulated clocks, and prints one line for each packet: seconds since the start, "describes" or
 * "sends", and the metric. Compiled with --wrap, so that its functions replace the system's.
 *
 *   rounds-of-a-day HOST EVERY END_S [SET_AT_S SET_BY_S]
 */
#define _GNU_SOURCE
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>

#include "packets.h"
#include "rounds.h"
#include "sender.h"

static const int64_t START_MS = 1700000000000;
static int64_t slept_ms, end_ms;
/** When the wall clock is stepped, and by how much. */
static int64_t set_at_ms = INT64_MAX, set_by_ms;

static bool measure_often(struct instant at) {
  (void)at;
  report_number(LOAD_ONE, 1);
  return true;
}

static bool measure_memory_often(struct instant at) {
  (void)at;
  report_number(MEM_FREE, 1);
  return true;
}

static bool measure_disks(struct instant at) {
  (void)at;
  report_number(DISK_FREE, 1);
  return true;
}

static bool measure_rarely(struct instant at) {
  (void)at;
  report_number(CPU_NUM, 1);
  return true;
}

/** Fake probes with the same intervals as the real probe table. */
const struct probe PROBES[] = {
    {"load", measure_often, 1}, {"memory", measure_memory_often, 2}, {"disk", measure_disks, 6}, {"system", measure_rarely, 30}};
const size_t PROBE_COUNT = sizeof PROBES / sizeof *PROBES;

int __wrap_clock_gettime(clockid_t clock, struct timespec *time) {
  // The wall clock loses 1 ms per minute.
  int64_t wall_ms = START_MS + slept_ms - slept_ms / 60000 + (slept_ms >= set_at_ms ? set_by_ms : 0);
  int64_t now_ms = clock == CLOCK_REALTIME ? wall_ms : slept_ms + 1;
  *time = (struct timespec){now_ms / 1000, now_ms % 1000 * 1000000};
  return 0;
}

int __wrap_poll(struct pollfd *sockets, nfds_t count, int timeout_ms) {
  (void)sockets, (void)count;
  slept_ms += timeout_ms;
  if (slept_ms > end_ms) exit(0);
  return 0;
}

void send_packet(const struct packet *packet) {
  enum { METADATA = 128, LENGTH_BYTES = 4 };
  // Each string is length-prefixed and padded to a word boundary.
  const uint8_t *host = packet->bytes + 4, *name = host + LENGTH_BYTES + (host[3] + 3) / 4 * 4;
  const char *kind = packet->bytes[3] == METADATA ? "describes" : "sends";
  printf("%.3f %s %.*s\n", (double)slept_ms / 1000, kind, name[3], name + LENGTH_BYTES);
}

int main(int count, char **arguments) {
  static struct settings settings;
  set_defaults(&settings);
  if (count < 4 || set_setting(&settings, "name", arguments[1]) != NULL) return 2;
  if (set_setting(&settings, "every", arguments[2]) != NULL) return 2;
  end_ms = atoll(arguments[3]) * 1000;
  if (count == 6) {
    set_at_ms = atoll(arguments[4]) * 1000;
    set_by_ms = atoll(arguments[5]) * 1000;
  }
  run_rounds(&settings);
}
