#include <math.h>
#include <stdio.h>
#include <string.h>

#include "../files.h"
#include "../probes.h"
#include "../rates.h"

enum { PORTS_MAX = 32, PORT_NAME_BYTES = 24, FOLDER_BYTES = 64, WORD_BYTES = 64 };

/** Interval between port scans. Ports rarely change. */
enum { RESCAN_MS = 5 * 60000 };

/** Maximum plausible speed. Some drivers report 4,294,967,295 Mbit/s if the speed is unknown. */
enum { SPEED_MAX_GBIT = 10000 };

static struct port {
  /** The port's name, such as "eno1" or "mlx5_0/1". */
  char name[PORT_NAME_BYTES];
  /** The port's directory, relative to /sys. */
  char folder[FOLDER_BYTES];
  bool is_infiniband;
} ports[PORTS_MAX];
static unsigned port_count;

/** Inserts a port, keeping the table sorted by name. If the table is full, the last port is dropped. */
static void add_port(const struct port *port) {
  unsigned position = 0;
  while (position < port_count && strcmp(ports[position].name, port->name) < 0) position++;
  if (position == PORTS_MAX) return;
  if (port_count < PORTS_MAX) port_count++;
  memmove(&ports[position + 1], &ports[position], (port_count - position - 1) * sizeof *ports);
  ports[position] = *port;
}

/**
 * Whether the directory belongs to a physical card. Bridges, bonds and container interfaces have no device, and the USB
 * adapters of management controllers have no PCI vendor. A virtual function shares the port of its card.
 */
static bool is_physical_card(const char *folder) {
  char vendor[WORD_BYTES];
  return read_sys(vendor, sizeof vendor, "%s/device/vendor", folder) &&
         !read_sys(vendor, sizeof vendor, "%s/device/physfn/vendor", folder);
}

static void find_ethernet(void) {
  struct folder interfaces;
  if (!open_sys_folder(&interfaces, "class/net")) return;
  for (const char *name; (name = next_name(&interfaces)) != NULL;) {
    struct port port = {.is_infiniband = false};
    char type[WORD_BYTES];
    if (strlen(name) >= sizeof port.name) continue;
    strcpy(port.name, name);
    snprintf(port.folder, sizeof port.folder, "class/net/%s", port.name);
    read_sys(type, sizeof type, "%s/type", port.folder);
    if (strcmp(type, "1") == 0 && is_physical_card(port.folder)) add_port(&port);
  }
}

static void find_infiniband_ports(const char *device) {
  char folder[PATH_BYTES];
  snprintf(folder, sizeof folder, "class/infiniband/%s", device);
  if (!is_physical_card(folder)) return;
  struct folder numbers;
  snprintf(folder, sizeof folder, "class/infiniband/%s/ports", device);
  if (!open_sys_folder(&numbers, folder)) return;
  for (const char *number; (number = next_name(&numbers)) != NULL;) {
    struct port port = {.is_infiniband = true};
    char layer[WORD_BYTES];
    if (strlen(device) + 1 + strlen(number) >= sizeof port.name) continue;
    snprintf(port.name, sizeof port.name, "%s/%s", device, number);
    snprintf(port.folder, sizeof port.folder, "class/infiniband/%s/ports/%s", device, number);
    read_sys(layer, sizeof layer, "%s/link_layer", port.folder);
    // With RDMA over Ethernet, the port is also listed as an Ethernet port.
    if (strcmp(layer, "Ethernet") != 0) add_port(&port);
  }
}

static void find_ports(void) {
  port_count = 0;
  find_ethernet();
  struct folder devices;
  if (!open_sys_folder(&devices, "class/infiniband")) return;
  for (const char *device; (device = next_name(&devices)) != NULL;) find_infiniband_ports(device);
}

/** Returns the port's speed in Gbit/s, or 0 if it has no link. */
static double read_speed(const struct port *port) {
  char text[WORD_BYTES];
  double speed;
  if (port->is_infiniband) {
    // The state must be "4: ACTIVE", because even a port without a cable has a rate: "10 Gb/sec (4X SDR)".
    read_sys(text, sizeof text, "%s/state", port->folder);
    if (strncmp(text, "4:", 2) != 0) return 0;
    read_sys(text, sizeof text, "%s/rate", port->folder);
    char *rest = text;
    speed = parse_decimal(next_word(&rest));
  } else {
    read_sys(text, sizeof text, "%s/carrier", port->folder);
    if (strcmp(text, "1") != 0) return 0;
    read_sys(text, sizeof text, "%s/speed", port->folder);
    speed = parse_count(text) / 1000;
  }
  return speed > 0 && speed <= SPEED_MAX_GBIT ? speed : 0;
}

/** Returns the number of errors since the port came up, or NaN if it is unknown. */
static double read_errors(const struct port *port) {
  char symbols[WORD_BYTES], packets[WORD_BYTES];
  if (!port->is_infiniband) {
    read_sys(packets, sizeof packets, "%s/statistics/rx_crc_errors", port->folder);
    return parse_count(packets);
  }
  read_sys(symbols, sizeof symbols, "%s/counters/symbol_error", port->folder);
  read_sys(packets, sizeof packets, "%s/counters/port_rcv_errors", port->folder);
  return parse_count(symbols) + parse_count(packets);
}

/** Returns how often the link went down since boot, or 0 if that is unknown, as with Ethernet before Linux 4.16. */
static double read_link_downs(const struct port *port) {
  char text[WORD_BYTES];
  read_sys(text, sizeof text, "%s/%s", port->folder, port->is_infiniband ? "counters/link_downed" : "carrier_down_count");
  double lost = parse_count(text);
  return isnan(lost) ? 0 : lost;
}

static void count_errors(struct rates *rates, const struct port *port) {
  double errors = read_errors(port);
  size_t length = strlen(port->name);
  // Long names are truncated at the front, because the end is more distinctive.
  const char *name = port->name + (length < DEVICE_NAME_BYTES ? 0 : length - DEVICE_NAME_BYTES + 1);
  if (!isnan(errors)) count_device(rates, name, (double[COUNTERS_MAX]){errors});
}

bool measure_links(struct instant at) {
  static const enum metric METRICS[] = {NET_ERRORS};
  static struct rates rates;
  static int64_t next_scan_ms;
  if (at.monotonic_ms >= next_scan_ms) {
    find_ports();
    next_scan_ms = at.monotonic_ms + RESCAN_MS;
  }
  char names[PORTS_MAX * PORT_NAME_BYTES] = "";
  double speed = 0, lost = 0;
  begin_rates(&rates);
  for (unsigned i = 0; i < port_count; i++) {
    if (i > 0) strcat(names, " ");
    strcat(names, ports[i].name);
    speed += read_speed(&ports[i]);
    lost += read_link_downs(&ports[i]);
    count_errors(&rates, &ports[i]);
  }
  // Virtual machines do not know the speed of their ports.
  if (speed == 0) return true;
  report_text(NET_PORTS, names);
  report_number(NET_SPEED, speed);
  report_number(NET_LOST, lost);
  report_rates(&rates, at, METRICS, 1);
  return true;
}
