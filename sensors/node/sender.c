#include "sender.h"

#include <arpa/inet.h>
#include <errno.h>
#include <net/if.h>
#include <netdb.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "bpf.h"
#include "log.h"
#include "sandbox.h"

struct destination destinations[DESTINATIONS_MAX];
unsigned destination_count;

/** Destinations that could not be resolved or reached at startup. */
static const char *late_names[DESTINATIONS_MAX];
static unsigned late_count;
/** PIDs of the child processes that retry the late destinations and the `hear` group; 0 after they have exited. */
static pid_t retry_pids[2];
static unsigned retry_count;

/** Splits an address such as "head1:8649", "10.0.0.1", "[fe80::1]:8649" or "fe80::1" into host and port. */
static void split_address(const char *text, int default_port, char host[SETTING_BYTES], char port[8]) {
  snprintf(port, 8, "%d", default_port);
  const char *colon = strrchr(text, ':');
  bool has_brackets = *text == '[';
  bool has_port = colon != NULL && (has_brackets ? colon[-1] == ']' : strchr(text, ':') == colon);
  size_t length = has_port ? (size_t)(colon - text) : strlen(text);
  if (has_port) snprintf(port, 8, "%s", colon + 1);
  snprintf(host, SETTING_BYTES, "%.*s", (int)(has_brackets ? length - 2 : length), has_brackets ? text + 1 : text);
}

bool is_multicast(const struct sockaddr *address) {
  if (address->sa_family == AF_INET6) {
    return IN6_IS_ADDR_MULTICAST(&((const struct sockaddr_in6 *)address)->sin6_addr);
  }
  return IN_MULTICAST(ntohl(((const struct sockaddr_in *)address)->sin_addr.s_addr));
}

bool configure_multicast(int socket, int family, const char *interface_name, int ttl) {
  unsigned interface = if_nametoindex(interface_name);
  if (interface == 0 && *interface_name != '\0') {
    errno = ENODEV;
    return false;
  }
  if (family == AF_INET6) {
    setsockopt(socket, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &ttl, sizeof ttl);
    if (interface != 0) setsockopt(socket, IPPROTO_IPV6, IPV6_MULTICAST_IF, &interface, sizeof interface);
  } else {
    struct ip_mreqn request = {.imr_ifindex = (int)interface};
    setsockopt(socket, IPPROTO_IP, IP_MULTICAST_TTL, &ttl, sizeof ttl);
    if (interface != 0) setsockopt(socket, IPPROTO_IP, IP_MULTICAST_IF, &request, sizeof request);
  }
  return true;
}

const char *describe_port_error(void) {
  return errno == EADDRINUSE ? "another grate-sensor is running, or another program is using the port (check with ss -ulnp)" : strerror(errno);
}

/** The first socket is bound without SO_REUSEADDR, so that binding fails if another sensor is running. */
bool bind_port(int socket, int family) {
  static bool is_shared;
  const int on = 1;
  struct sockaddr_in6 any6 = {.sin6_family = AF_INET6, .sin6_port = htons(SENSOR_PORT)};
  struct sockaddr_in any4 = {.sin_family = AF_INET, .sin_port = htons(SENSOR_PORT)};
  if (family == AF_INET6) setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof on);
  if (is_shared) setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  is_shared = true;
  const struct sockaddr *address = family == AF_INET6 ? (struct sockaddr *)&any6 : (struct sockaddr *)&any4;
  if (bind(socket, address, family == AF_INET6 ? sizeof any6 : sizeof any4) < 0) return false;
  return setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0;
}

/** Prefers IPv4 if a name has both IPv4 and IPv6 addresses, because Ganglia uses IPv4 by default. */
int resolve(const char *name, int default_port, struct addrinfo **found) {
  char host[SETTING_BYTES], port[8];
  split_address(name, default_port, host, port);
  // Check the range, because glibc would truncate a larger port number to 16 bits.
  if (atoi(port) < 1 || atoi(port) > 65535) return EAI_SERVICE;
  struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_DGRAM, .ai_flags = AI_NUMERICSERV};
  int error = getaddrinfo(host, port, &hints, found);
  // If the name server did not respond, a second attempt would only time out again.
  if (error == 0 || error == EAI_AGAIN) return error;
  hints.ai_family = AF_INET6;
  return getaddrinfo(host, port, &hints, found);
}

/** Opens a UDP socket with a minimal receive buffer. Requests are rare, and the kernel drops any that do not fit. */
static int open_socket(int family) {
  const int receive_bytes = 0;
  int fd = socket(family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &receive_bytes, sizeof receive_bytes);
  return fd;
}

static bool connect_to(int fd, const struct addrinfo *found, const struct settings *settings, const char *name) {
  bool is_ready = !is_multicast(found->ai_addr) || configure_multicast(fd, found->ai_family, settings->interface, (int)settings->ttl);
  if (fd >= 0 && is_ready && connect(fd, found->ai_addr, found->ai_addrlen) == 0) return true;
  log_line("cannot send to %s (%s)", name, strerror(errno));
  return false;
}

/** Opens a socket to the destination, or queues it for a retry. Returns false if the sensor must not start. */
static bool open_destination(const struct settings *settings, const char *name) {
  struct addrinfo *found;
  int error = resolve(name, COLLECTOR_PORT, &found);
  if (error != 0) {
    log_line("cannot resolve %s (%s)", name, gai_strerror(error));
    late_names[late_count++] = name;
    return true;
  }
  int fd = open_socket(found->ai_family);
  // Tolerate EACCES, so that an unprivileged user can try out the sensor. Collectors that require the privileged source
  // port will ignore the packets.
  if (fd >= 0 && !bind_port(fd, found->ai_family) && errno != EACCES) {
    log_line("cannot use UDP port %d: %s", SENSOR_PORT, describe_port_error());
    return false;
  }
  if (connect_to(fd, found, settings, name)) {
    destinations[destination_count++] = (struct destination){fd, name};
  } else {
    close(fd);
    late_names[late_count++] = name;
  }
  // The result is not freed: without free(), musl links an allocator that is 7 kB smaller.
  return true;
}

bool open_destinations(const struct settings *settings) {
  if (settings->send_count == 0 && *settings->hear == '\0') {
    log_line("no collectors: list them after \"send\" in " SETTINGS_FILE);
    return false;
  }
  // Only multicast needs the interface, which may still appear.
  if (*settings->interface != '\0' && if_nametoindex(settings->interface) == 0) log_line("no such interface: %s", settings->interface);
  for (unsigned i = 0; i < settings->send_count; i++) {
    if (!open_destination(settings, settings->send[i])) return false;
  }
  return destination_count > 0 || *settings->hear != '\0';
}

void drop_incoming(int socket) {
  static const struct instruction DROP = {RETURN, 0, 0, 0};
  const struct program drop_all = {1, &DROP};
  setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &drop_all, sizeof drop_all);
}

bool fork_retry_process(void) {
  pid_t sensor = getpid(), child = fork();
  if (child > 0) retry_pids[retry_count++] = child;
  if (child != 0) return false;
  if (!become_nobody() || prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 || getppid() != sensor) _exit(1);
  return true;
}

/**
 * Connects the late destinations. Runs in a child process that shares its sockets with the sensor, so the sensor can
 * use each socket as soon as it is connected.
 */
static _Noreturn void connect_late_destinations(const struct settings *settings) {
  enum { PAUSE_S_MAX = 300 };
  struct destination *late = destinations + destination_count - late_count;
  for (unsigned left = late_count, pause_s = 1; left > 0; pause_s += pause_s < PAUSE_S_MAX ? pause_s / 2 + 1 : 0) {
    sleep(pause_s);
    for (struct destination *destination = late; destination < late + late_count; destination++) {
      struct addrinfo *found;
      if (destination->socket < 0 || resolve(destination->name, COLLECTOR_PORT, &found) != 0) continue;
      if (!connect_to(destination->socket, found, settings, destination->name)) continue;
      setsockopt(destination->socket, SOL_SOCKET, SO_DETACH_FILTER, &left, sizeof left);
      log_line("now sending to %s", destination->name);
      destination->socket = -1;
      left--;
    }
  }
  _exit(0);
}

void retry_destinations(const struct settings *settings) {
  for (unsigned i = 0; i < late_count; i++) {
    int fd = open_socket(AF_INET);
    // Drop all incoming packets until the socket is connected, because anyone could send requests to it.
    drop_incoming(fd);
    bind_port(fd, AF_INET);
    destinations[destination_count++] = (struct destination){fd, late_names[i]};
  }
  if (late_count > 0 && fork_retry_process()) connect_late_destinations(settings);
}

void reap_retries(void) {
  for (unsigned i = 0; i < retry_count; i++) {
    if (retry_pids[i] > 0 && waitpid(retry_pids[i], NULL, WNOHANG) != 0) retry_pids[i] = 0;
  }
}

void add_own_address(struct settings *settings) {
  struct sockaddr_in address;
  socklen_t size = sizeof address;
  char text[INET_ADDRSTRLEN], name[SETTING_BYTES];
  strcpy(name, settings->name);
  if (getsockname(destinations[0].socket, (struct sockaddr *)&address, &size) < 0 || address.sin_family != AF_INET) {
    log_line("ignoring the name %s: Ganglia packets can carry a name only with an IPv4 address", name);
    return;
  }
  inet_ntop(AF_INET, &address.sin_addr, text, sizeof text);
  snprintf(settings->name, sizeof settings->name, "%s:%s", text, name);
}

void send_packet(const struct packet *packet) {
  if (packet->length == 0) return;
  for (unsigned i = 0; i < destination_count; i++) {
    // Retry once if the collector was down, because the first send() only returns the socket's pending error.
    if (send(destinations[i].socket, packet->bytes, packet->length, 0) < 0 && errno == ECONNREFUSED) {
      send(destinations[i].socket, packet->bytes, packet->length, 0);
    }
  }
}
