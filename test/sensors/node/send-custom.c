/** send-custom FOLDER: reads custom metrics once, and writes each packet to stdout with a four-byte length prefix. */
#include <time.h>
#include <unistd.h>

#include "packets.h"
#include "probes.h"

static void write_packet(const struct packet *packet) {
  uint32_t length = (uint32_t)packet->length;
  if (write(1, &length, sizeof length) != sizeof length || write(1, packet->bytes, length) != length) _exit(1);
}

void report(const struct value *value) {
  struct packet packet;
  write_metadata(&packet, "node1", value, 20);
  write_packet(&packet);
  write_value(&packet, "node1", value);
  write_packet(&packet);
}

int main(int count, char **arguments) {
  if (count != 2) return 2;
  metrics_folder = arguments[1];
  return measure_custom((struct instant){(int64_t)time(NULL) * 1000, 0}) ? 0 : 1;
}
