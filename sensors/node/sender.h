/** Packet destinations and their sockets. */
#ifndef SENDER_H
#define SENDER_H

#include <netdb.h>
#include <sys/socket.h>

#include "packets.h"
#include "settings.h"

/**
 * SENSOR_PORT is privileged, so that collectors can tell the sensor from a user's process. It is below 512 because RPC
 * services such as ypbind and rpc.statd take any port from 512 to 1023.
 */
enum { SENSOR_PORT = 349, COLLECTOR_PORT = 8649 };

struct destination {
  /** A connected socket, so that the kernel drops datagrams from anyone else. */
  int socket;
  /** The name as written in the settings. */
  const char *name;
};
extern struct destination destinations[DESTINATIONS_MAX];
extern unsigned destination_count;

bool is_multicast(const struct sockaddr *address);
/** Resolves a name such as "head1" or "head1:8649". Returns 0, or an error code from getaddrinfo. */
int resolve(const char *name, int default_port, struct addrinfo **found);
/** Binds the socket to SENSOR_PORT. On failure, returns false and sets errno. */
bool bind_port(int socket, int family);
/** Returns the error message for errno, including a hint if the port is already in use. */
const char *describe_port_error(void);
/**
 * Sets the outgoing interface and the TTL of multicast datagrams. `interface_name` is "" for the default. Returns false
 * and sets errno if there is no such interface.
 */
bool configure_multicast(int socket, int family, const char *interface_name, int ttl);
/**
 * Makes a single attempt to resolve the names and open the sockets, and prints any errors. Returns false if there is no
 * way to send packets, even through the `hear` group.
 */
bool open_destinations(const struct settings *settings);
/**
 * Adds the destinations that open_destinations could not resolve or reach. The sandbox forbids retrying, so a child
 * process running as nobody retries at increasing intervals and exits once it has succeeded. Supports IPv4 only.
 */
void retry_destinations(const struct settings *settings);
/** Makes the kernel drop all packets for the socket, until the filter is replaced or removed. */
void drop_incoming(int socket);
/** Starts a child process that shares the sensor's sockets, runs as nobody and dies with the sensor. Returns true in it. */
bool fork_retry_process(void);
/** Reaps the retry processes that have exited. */
void reap_retries(void);
/** Prefixes the configured name with this host's address, as Ganglia's packet format requires for a custom name. */
void add_own_address(struct settings *settings);
/** Sends a packet to all destinations without blocking. A packet that cannot be sent immediately is lost. */
void send_packet(const struct packet *packet);

#endif
