#include "rounds.h"

#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#include "files.h"
#include "hear.h"
#include "log.h"
#include "requests.h"
#include "sender.h"

/**
 * The first rounds measure everything and send all metadata, because a rate needs two readings and any packet may be
 * lost. Later, metadata is repeated periodically in case a gmond has restarted.
 */
enum { FIRST_ROUNDS = 3, DESCRIBED_MAX = 1024 };

/** The *_EVERY intervals are in rounds of 20 s. */
enum { DEFAULT_EVERY_S = 20, METADATA_EVERY = 12, CONSTANTS_EVERY = 15 };

/**
 * The sensor pauses after this many packets, because gmond's buffer holds 256 packets and a node with many sensors
 * sends more than that at startup. Most rounds are too small to need a pause.
 */
enum { PACKETS_PER_BURST = 16, PAUSE_MS = 25 };

/** Heartbeat interval. Ganglia considers a host down after 80 s of silence. */
enum { HEARTBEAT_EVERY_MS = 20000 };

/** The settings; NULL if values are not being sent. */
static const struct settings *settings;
static bool is_printing;
static unsigned round_number;
static unsigned packets_since_pause;
/** Metrics whose metadata was sent. */
static struct {
  /** Hash of the name; 0 in an unused slot. */
  uint32_t metric;
  unsigned next_round;
} described[DESCRIBED_MAX];

int64_t now_ms(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return (int64_t)time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

/**
 * Converts a number of default-length rounds to rounds of the configured length, so that no metric arrives later than
 * its TMAX.
 */
static unsigned scale_rounds(unsigned rounds) {
  if (settings->every_s <= DEFAULT_EVERY_S) return rounds;
  unsigned fewer = rounds * DEFAULT_EVERY_S / settings->every_s;
  return fewer > 0 ? fewer : 1;
}

/**
 * Whether something that runs every `rounds` rounds is due. `phase` spreads infrequent metrics over different rounds.
 */
static bool is_due(unsigned rounds, size_t phase) {
  return round_number < FIRST_ROUNDS || (round_number + phase) % scale_rounds(rounds) == 0;
}

/**
 * Whether the metric's metadata is due. If there are more than DESCRIBED_MAX metrics, the excess metrics send their
 * metadata with every value.
 */
static bool needs_metadata(const char *name) {
  uint32_t metric = hash(name) | 1;
  size_t slot = metric / 2 % DESCRIBED_MAX;
  for (size_t tried = 1; described[slot].metric != metric && described[slot].metric != 0 && tried < DESCRIBED_MAX; tried++) {
    slot = (slot + 1) % DESCRIBED_MAX;
  }
  bool is_known = described[slot].metric == metric && round_number >= FIRST_ROUNDS;
  if (is_known && round_number < described[slot].next_round) return false;
  described[slot].metric = metric;
  // Stagger the metadata retransmissions across rounds.
  unsigned half = scale_rounds(METADATA_EVERY) / 2;
  described[slot].next_round = round_number + half + metric / 2 % (half + 1);
  return true;
}

static void send_paced(const struct packet *packet) {
  if (packets_since_pause == PACKETS_PER_BURST && settings->send_count > 0) {
    poll(NULL, 0, PAUSE_MS);
    packets_since_pause = 0;
  }
  packets_since_pause++;
  send_packet(packet);
}

static void print_value(const struct value *value) {
  char name[NAME_BYTES], line[NAME_BYTES + TEXT_BYTES_MAX];
  format_metric_name(value, name);
  if (value->text != NULL) {
    snprintf(line, sizeof line, "%-32s %s %s", name, value->text, value->spec->units);
  } else {
    snprintf(line, sizeof line, "%-32s %.*f %s", name, value->spec->decimals, value->number, value->spec->units);
  }
  make_printable(line);
  // The unit of the load metrics is a space, as in gmond.
  for (size_t end = strlen(line); end > 0 && line[end - 1] == ' ';) line[--end] = '\0';
  puts(line);
}

void report(const struct value *value) {
  if (settings == NULL) {
    if (is_printing) print_value(value);
    return;
  }
  static struct packet packet;
  char name[NAME_BYTES];
  format_metric_name(value, name);
  record_own_value(name, value);
  if (needs_metadata(name)) {
    write_metadata(&packet, settings->name, value, settings->every_s);
    send_paced(&packet);
  }
  write_value(&packet, settings->name, value);
  send_paced(&packet);
}

void resend_all(void) {
  memset(described, 0, sizeof described);
  round_number = 0;
}

/** Waits for the given time, handling requests in the meantime. */
static void serve_requests_for(int64_t duration_ms) {
  int64_t end_ms = now_ms(CLOCK_MONOTONIC) + duration_ms;
  struct pollfd sockets[DESTINATIONS_MAX];
  for (unsigned i = 0; i < destination_count; i++) {
    sockets[i] = (struct pollfd){.fd = destinations[i].socket, .events = settings->accepts_requests ? POLLIN : 0};
  }
  for (int64_t left_ms; (left_ms = end_ms - now_ms(CLOCK_MONOTONIC)) > 0;) {
    int64_t pause_ms = requests_paused_until_ms - now_ms(CLOCK_MONOTONIC);
    if (pause_ms > 0) {
      poll(NULL, 0, (int)(pause_ms < left_ms ? pause_ms : left_ms));
      continue;
    }
    if (poll(sockets, destination_count, (int)left_ms) <= 0) continue;
    for (unsigned i = 0; i < destination_count; i++) {
      // Clear the pending socket error from an unreachable collector. Otherwise, poll would keep returning immediately.
      if (sockets[i].revents & POLLERR) recv(sockets[i].fd, NULL, 0, MSG_PEEK | MSG_DONTWAIT);
      if (sockets[i].revents & POLLIN) handle_requests(i);
    }
  }
}

/**
 * Returns the time until the next round. Each host sends at its own offset within the interval, derived from its name,
 * because gmond's buffer is too small for many hosts sending at once.
 */
static int64_t get_round_delay_ms(void) {
  int64_t every_ms = settings->every_s * 1000;
  int64_t offset_ms = hash(settings->name) % every_ms;
  int64_t left_ms = every_ms - (now_ms(CLOCK_REALTIME) + every_ms - offset_ms) % every_ms;
  // Skip an interval if the next round is too close. Otherwise, the same round could run twice when the wall clock lags
  // slightly behind the monotonic clock.
  return round_number > 0 && left_ms < every_ms / 2 ? left_ms + every_ms : left_ms;
}

/** Reports constants that gmond also sends, with the same values. */
static void report_constants(void) {
  report_text(GEXEC, "OFF");
  report_text(LOCATION, "unspecified");
}

/** Runs the probes that are due in this round. */
static void measure_due(void) {
  for (size_t i = 0; i < PROBE_COUNT; i++) {
    if (!is_due(PROBES[i].every, i)) continue;
    struct instant at = {now_ms(CLOCK_REALTIME), now_ms(CLOCK_MONOTONIC)};
    if (!PROBES[i].measure(at)) log_line("cannot measure %s: a file in /proc or /sys is missing or malformed", PROBES[i].name);
  }
  if (is_due(CONSTANTS_EVERY, 0)) report_constants();
}

void print_once(void) {
  measure_due();
  poll(NULL, 0, 1000);
  is_printing = true;
  measure_due();
}

_Noreturn void run_rounds(const struct settings *new_settings) {
  settings = new_settings;
  double started_s = (double)(now_ms(CLOCK_REALTIME) / 1000);
  for (;; round_number++) {
    int64_t left_ms = get_round_delay_ms();
    for (; left_ms > HEARTBEAT_EVERY_MS * 3 / 2; left_ms -= HEARTBEAT_EVERY_MS) {
      serve_requests_for(HEARTBEAT_EVERY_MS);
      report_number(HEARTBEAT, started_s);
      exchange_datagrams();
    }
    serve_requests_for(left_ms);
    report_number(HEARTBEAT, started_s);
    packets_since_pause = 0;
    age_own_values();
    measure_due();
    // This metric announces the sensor. A collector that has just started responds by requesting all other metrics.
    report_text(GRATE_SENSOR, SENSOR_VERSION);
    exchange_datagrams();
    reap_retries();
  }
}
