/**
 * Peer-to-peer mode (`hear`): each node announces its free capacity to a multicast group and records what the others
 * announce.
 */
#ifndef HEAR_H
#define HEAR_H

#include <netinet/in.h>

#include "sensor.h"
#include "settings.h"

/** Size of a datagram buffer. The longest valid datagram is 75 bytes. */
enum { DATAGRAM_BYTES = 96 };

/**
 * Opens the sockets and the file, which requires root. If the group cannot be joined yet, a child process keeps trying.
 * Prints an error and returns false if `hear` cannot work at all.
 */
bool start_listening(const struct settings *settings);
/** Checks that this machine could join the group now. Prints an error and returns false otherwise. */
bool check_group(const struct settings *settings);
/** Stores the value if it is one of the metrics that this node announces to its peers. */
void record_own_value(const char *name, const struct value *value);
/** Ages this node's values, so that a value expires if it is no longer being measured. Call before each round. */
void age_own_values(void);
/** Sends this node's datagram and reads those that have arrived. Never blocks. Does nothing unless `hear` is set. */
void exchange_datagrams(void);

/** Maps the nodes file, keeping the valid lines from an earlier run. On failure, returns false and sets errno. */
bool open_nodes(void);
/** Stores a datagram in the file, modifying `text`. Returns the node's name, or NULL if the datagram is malformed. */
const char *store_datagram(char *text, size_t length, struct in_addr sender, uint32_t now_s);

#endif
