/** Ganglia's packets, in the format of core/wire/ganglia/packets/current.ts. */
#ifndef PACKETS_H
#define PACKETS_H

#include "sensor.h"

enum { NAME_BYTES = 256, TEXT_BYTES_MAX = 800, PACKET_BYTES = 1472 };

struct packet {
  /** Length in bytes; 0 if the packet would exceed PACKET_BYTES. */
  size_t length;
  uint8_t bytes[PACKET_BYTES];
};

/** Formats the metric's name: the name in its spec, with the part in place of the asterisk. */
void format_metric_name(const struct value *value, char name[NAME_BYTES]);
/**
 * Encodes the metadata packet of a metric. gmond ignores the values of metrics that it has no metadata for.
 * @param host the host name, or "10.0.0.5:name" to make collectors use this name instead of resolving the address
 * @param every_s the measuring interval, which is a lower bound for TMAX
 */
void write_metadata(struct packet *packet, const char *host, const struct value *value, uint32_t every_s);
/** Encodes the value packet of a metric. `host` is as for write_metadata. */
void write_value(struct packet *packet, const char *host, const struct value *value);

#endif
