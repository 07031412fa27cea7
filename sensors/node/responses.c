#include "responses.h"

#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "rounds.h"
#include "sender.h"

enum { ATTEMPTS = 5, ATTEMPT_MS = 1000 };

enum response { SILENT, REFUSED, GMOND, CHANNEL, RESPONDED };

/** Format strings for each outcome, which take the host name and the port. */
static const char *const MESSAGES[] = {
    [SILENT] = "%s is not responding (UDP port %u; blocked by a firewall?)",
    [REFUSED] = "%s is not responding (nothing is listening on UDP port %u)",
    [GMOND] = "%s is a gmond, which never responds",
    [CHANNEL] = "%s is a multicast channel, which never responds",
    [RESPONDED] = "%s is responding",
};

/**
 * Starts a TCP connection to detect a gmond, which uses the same port number for TCP and UDP. Returns the socket, or
 * -1.
 */
static int connect_as_client(const struct sockaddr *address, socklen_t length) {
  int fd = socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (fd >= 0) connect(fd, address, length);
  return fd;
}

/** Sends a greeting. Collectors respond if it comes from the sensor's port; gmond ignores it. */
static void send_hello(int socket) {
  static const char HELLO[] = "grate1 hello";
  send(socket, HELLO, sizeof HELLO - 1, 0);
}

static void read_response(int socket, enum response *response) {
  char datagram[1];
  if (recv(socket, datagram, sizeof datagram, 0) >= 0) *response = RESPONDED;
  else if (errno == ECONNREFUSED) *response = REFUSED;
}

static bool is_accepted(int socket) {
  int error = 0;
  socklen_t length = sizeof error;
  return getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &length) == 0 && error == 0;
}

/** Waits until all destinations have responded or the attempt times out. Finished connections are -1 in `clients`. */
static void wait_for_responses(enum response *responses, int *clients) {
  for (int64_t left_ms = ATTEMPT_MS, end_ms = now_ms(CLOCK_MONOTONIC) + ATTEMPT_MS; left_ms > 0; left_ms = end_ms - now_ms(CLOCK_MONOTONIC)) {
    struct pollfd polled[2 * DESTINATIONS_MAX];
    bool is_waiting = false;
    for (unsigned i = 0; i < destination_count; i++) {
      bool is_awaited = responses[i] == SILENT || responses[i] == GMOND;
      is_waiting |= is_awaited;
      polled[2 * i] = (struct pollfd){.fd = is_awaited ? destinations[i].socket : -1, .events = POLLIN};
      polled[2 * i + 1] = (struct pollfd){.fd = clients[i], .events = POLLOUT};
    }
    if (!is_waiting) return;
    poll(polled, 2 * destination_count, (int)left_ms);
    for (unsigned i = 0; i < destination_count; i++) {
      if (polled[2 * i + 1].revents != 0) {
        if (responses[i] == SILENT && is_accepted(clients[i])) responses[i] = GMOND;
        close(clients[i]);
        clients[i] = -1;
      }
      if (polled[2 * i].revents != 0) read_response(destinations[i].socket, &responses[i]);
    }
  }
}

bool check_responses(const struct settings *settings) {
  enum response responses[DESTINATIONS_MAX] = {SILENT};
  int clients[DESTINATIONS_MAX];
  unsigned ports[DESTINATIONS_MAX];
  if (!open_destinations(settings) || destination_count == 0) return false;
  for (unsigned i = 0; i < destination_count; i++) {
    union {
      struct sockaddr any;
      struct sockaddr_in v4;
      struct sockaddr_in6 v6;
    } address;
    socklen_t length = sizeof address;
    getpeername(destinations[i].socket, &address.any, &length);
    // The port is at the same offset in IPv4 and IPv6 addresses.
    ports[i] = ntohs(address.v4.sin_port);
    bool is_channel = is_multicast(&address.any);
    if (is_channel) responses[i] = CHANNEL;
    clients[i] = is_channel ? -1 : connect_as_client(&address.any, length);
  }
  // A destination that looks like a gmond is given one second to respond, in case it is a collector.
  for (unsigned attempt = 0, silent = destination_count; attempt < ATTEMPTS && silent > 0; attempt++) {
    for (unsigned i = 0; i < destination_count; i++) {
      if (responses[i] == SILENT) send_hello(destinations[i].socket);
    }
    wait_for_responses(responses, clients);
    silent = 0;
    for (unsigned i = 0; i < destination_count; i++) silent += responses[i] == SILENT;
  }
  bool is_ok = false;
  for (unsigned i = 0; i < destination_count; i++) {
    if (i > 0) printf(", ");
    printf(MESSAGES[responses[i]], destinations[i].name, ports[i]);
    is_ok |= responses[i] >= GMOND;
    close(destinations[i].socket);
    if (clients[i] >= 0) close(clients[i]);
  }
  printf("\n");
  return is_ok;
}
