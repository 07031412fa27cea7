#include "hear.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <net/if.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "bpf.h"
#include "files.h"
#include "log.h"
#include "nodes.h"
#include "rounds.h"
#include "sender.h"

/** Recommended maximum number of nodes. Beyond it, each node receives over 100 datagrams per second. */
enum { RECOMMENDED_NODES = 2000 };

/**
 * Requested receive buffer size, which the kernel caps at net.core.rmem_max and then doubles. Datagrams are queued in
 * the kernel until the sensor next wakes up, and each takes up to 4 kB. Datagrams that do not fit are lost.
 */
enum { RECEIVE_BYTES = NODES_MAX * 2048 };

/** Maximum number of datagrams read per round. During a flood, the rest wait for the next round. */
enum { READS_MAX = 4 * NODES_MAX };

/**
 * Number of this node's own datagrams that may be missed in a row before a warning is logged. Multicast datagrams loop
 * back to the sender, so the sensor can detect loss.
 */
enum { OWN_MISSES_MAX = 3 };

/** Number of rounds for which a value stays valid. The memory and GPU probes only run every other round. */
enum { VALID_ROUNDS = 3 };

static int send_socket = -1, receive_socket = -1;
static char own_name[SETTING_BYTES];
static struct {
  double number;
  /** Rounds until the value goes stale, for example after nvidia-smi has failed. */
  unsigned rounds_left;
} own[FREE_GPUS + 1];

/** The memory-mapped lines of the file, after its header. */
static char (*lines)[NODE_LINE_BYTES];
/** An index of the lines, so that a search does not touch the file. */
static struct {
  /** The hash of the name; 0 if the line is unused. */
  uint32_t key;
  uint32_t last_seen_s;
} entries[NODES_MAX];

bool open_nodes(void) {
  static const char *const HEADER[COLUMN_COUNT] = {"name", "load", "cores", "free_MB", "GPU", "address", "heard"};
  int fd = open(get_nodes_path(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);
  if (fd < 0 || fchmod(fd, 0644) < 0) return false;
  // Writing every line also reserves the disk space. Otherwise, a write to the mapping on a full disk would kill the
  // sensor.
  for (int i = -1; i < NODES_MAX; i++) {
    char line[NODE_LINE_BYTES], old[NODE_LINE_BYTES] = "";
    const char *words[COLUMN_COUNT];
    struct node node;
    bool is_kept = pread(fd, old, sizeof old - 1, (i + 1) * NODE_LINE_BYTES) > 0 && parse_node(old, COLUMN_COUNT, words, &node);
    write_node(line, i < 0 ? HEADER : is_kept ? words : NULL);
    if (write(fd, line, sizeof line) != sizeof line) return false;
    if (i < 0) continue;
    entries[i].key = is_kept ? hash(node.name) | 1 : 0;
    entries[i].last_seen_s = is_kept ? (uint32_t)(int64_t)node.last_seen_s : 0;
  }
  char(*file)[NODE_LINE_BYTES] = mmap(NULL, NODES_FILE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  // Close the descriptor, so that the sandboxed sensor cannot grow the file.
  close(fd);
  if (file == MAP_FAILED) return false;
  lines = file + 1;
  return true;
}

/**
 * Returns the index of the node's line, or of the first unused line if it has none, or NODES_MAX if the file is full.
 */
static unsigned find_line(const char *name, uint32_t key) {
  // Nodes send in the same order in every interval, so the search usually succeeds on the first try.
  static unsigned last;
  size_t length = strlen(name);
  for (unsigned i = 0; i < NODES_MAX; i++) {
    last = (last + 1) % NODES_MAX;
    if (entries[last].key == key && memcmp(lines[last], name, length) == 0 && lines[last][length] == ' ') return last;
  }
  unsigned unused = 0;
  while (unused < NODES_MAX && entries[unused].key != 0) unused++;
  return unused;
}

const char *store_datagram(char *text, size_t length, struct in_addr sender, uint32_t now_s) {
  static const char PREFIX[] = "grate1 ";
  char address[INET_ADDRSTRLEN], last_seen[11], line[NODE_LINE_BYTES];
  const char *words[COLUMN_COUNT] = {[ADDRESS] = address, [LAST_SEEN_S] = last_seen};
  struct node node;
  if (strlen(text) != length || strncmp(text, PREFIX, strlen(PREFIX)) != 0) return NULL;
  if (text[length - 1] == '\n') text[length - 1] = '\0';
  if (!parse_node(text + strlen(PREFIX), FREE_GPUS + 1, words, &node)) return NULL;
  uint32_t key = hash(node.name) | 1;
  unsigned index = find_line(node.name, key);
  if (index == NODES_MAX) return node.name;
  inet_ntop(AF_INET, &sender, address, sizeof address);
  snprintf(last_seen, sizeof last_seen, "%u", now_s);
  // The line is copied in one step, because other processes may be reading the file.
  write_node(line, words);
  memcpy(lines[index], line, sizeof line);
  entries[index].key = key;
  entries[index].last_seen_s = now_s;
  return node.name;
}

/** Removes nodes that have been silent for too long. Returns how many remain. */
static unsigned forget_old_nodes(int64_t now_s) {
  unsigned count = 0;
  for (unsigned i = 0; i < NODES_MAX; i++) {
    if (entries[i].key != 0 && now_s - entries[i].last_seen_s > FORGET_AFTER_S) {
      entries[i].key = 0;
      write_node(lines[i], NULL);
    }
    count += entries[i].key != 0;
  }
  return count;
}

/** Returns the netmask of one of this machine's addresses, or a single-host mask if the address is not found. */
static uint32_t find_netmask(struct in_addr address) {
  struct ifreq interfaces[128];
  struct ifconf list = {.ifc_len = sizeof interfaces, .ifc_req = interfaces};
  if (ioctl(send_socket, SIOCGIFCONF, &list) < 0) return UINT32_MAX;
  for (struct ifreq *interface = interfaces; interface < interfaces + list.ifc_len / sizeof *interfaces; interface++) {
    // The second call replaces the address with its netmask.
    struct sockaddr_in *in = (struct sockaddr_in *)&interface->ifr_addr;
    if (in->sin_addr.s_addr == address.s_addr && ioctl(send_socket, SIOCGIFNETMASK, interface) == 0) return ntohl(in->sin_addr.s_addr);
  }
  return UINT32_MAX;
}

/**
 * Installs a kernel filter that drops datagrams that are too long or come from an unprivileged port or another subnet.
 * Without the filter, any user could flood the receive buffer and make all nodes look silent.
 */
static bool filter_senders(struct in_addr own_address) {
  // A filter's offsets are relative to the UDP header; the IP header is accessed through special offsets.
  enum { SOURCE_PORT = 0, LENGTH = 4, HEADER_BYTES = 8, SOURCE_ADDRESS = -0x100000 + 12, LAST_PRIVILEGED_PORT = 1023 };
  uint32_t netmask = find_netmask(own_address);
  const struct instruction filter[] = {
      {LOAD_HALF, 0, 0, SOURCE_PORT},
      {IF_GREATER, 6, 0, LAST_PRIVILEGED_PORT},
      {LOAD_HALF, 0, 0, LENGTH},
      {IF_GREATER, 4, 0, HEADER_BYTES + DATAGRAM_BYTES},
      {LOAD, 0, 0, (uint32_t)SOURCE_ADDRESS},
      {AND, 0, 0, netmask},
      {IF_EQUAL, 0, 1, ntohl(own_address.s_addr) & netmask},
      {RETURN, 0, 0, UINT32_MAX},
      {RETURN, 0, 0, 0},
  };
  const struct program program = {sizeof filter / sizeof *filter, filter};
  return setsockopt(receive_socket, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) == 0;
}

/** Opens both sockets, which requires root but no network. On failure, returns false and sets errno. */
static bool open_sockets(const struct settings *settings) {
  const int on = 1, off = 0, receive_bytes = RECEIVE_BYTES;
  send_socket = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  drop_incoming(send_socket);
  if (!bind_port(send_socket, AF_INET)) return false;

  receive_socket = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  drop_incoming(receive_socket);
  setsockopt(receive_socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  setsockopt(receive_socket, SOL_SOCKET, SO_RCVBUF, &receive_bytes, sizeof receive_bytes);
  // Disable IP_MULTICAST_ALL. Otherwise, this socket would also receive from any interface on which another process
  // joins the group.
  setsockopt(receive_socket, IPPROTO_IP, IP_MULTICAST_ALL, &off, sizeof off);
  return bind(receive_socket, (const struct sockaddr *)&settings->group, sizeof settings->group) == 0;
}

static bool connect_to_group(int socket, const struct settings *settings) {
  return configure_multicast(socket, AF_INET, settings->interface, 1) &&
         connect(socket, (const struct sockaddr *)&settings->group, sizeof settings->group) == 0;
}

/** Joins the multicast group, which requires a route to it but not root. On failure, returns false and sets errno. */
static bool join_group(const struct settings *settings) {
  struct sockaddr_in own_address;
  socklen_t size = sizeof own_address;
  if (!connect_to_group(send_socket, settings) || getsockname(send_socket, (struct sockaddr *)&own_address, &size) < 0) return false;
  struct ip_mreq member = {settings->group.sin_addr, own_address.sin_addr};
  return filter_senders(own_address.sin_addr) && setsockopt(receive_socket, IPPROTO_IP, IP_ADD_MEMBERSHIP, &member, sizeof member) == 0;
}

static void report_join_error(const struct settings *settings) {
  const char *reason = errno == ENETUNREACH ? "there is no route to it; set \"interface\"" : strerror(errno);
  log_line("cannot join group %s: %s (the sensor keeps trying)", settings->hear, reason);
}

/** Joins the group as soon as that is possible. Runs in a child process, because the sandbox forbids it. */
static _Noreturn void join_group_later(const struct settings *settings) {
  enum { PAUSE_S_MAX = 20 };
  for (unsigned pause_s = 1;; pause_s += pause_s < PAUSE_S_MAX) {
    sleep(pause_s);
    if (join_group(settings)) break;
    report_join_error(settings);
  }
  log_line("joined group %s", settings->hear);
  _exit(0);
}

static bool choose_own_name(const struct settings *settings) {
  strcpy(own_name, settings->name);
  if (strlen(own_name) > NODE_NAME_CHARS) own_name[strcspn(own_name, ".")] = '\0';
  if (strlen(own_name) <= NODE_NAME_CHARS && is_safe_name(own_name)) return true;
  log_line("\"hear\" requires a host name of at most %d characters, got \"%s\"; set \"name\"", NODE_NAME_CHARS, own_name);
  return false;
}

bool check_group(const struct settings *settings) {
  if (!choose_own_name(settings)) return false;
  int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  bool has_route = connect_to_group(fd, settings);
  if (!has_route) report_join_error(settings);
  close(fd);
  return has_route;
}

/** Opens the sockets and the file. On failure, prints an error and returns false. */
static bool open_sockets_and_file(const struct settings *settings) {
  if (!open_sockets(settings)) {
    log_line("cannot join group %s: %s", settings->hear, describe_port_error());
    return false;
  }
  // Create the directory in case the sensor was started from rc.local rather than by systemd.
  mkdir("/run/grate", 0755);
  if (open_nodes()) return true;
  log_line("cannot write %s: %s", get_nodes_path(), strerror(errno));
  return false;
}

bool start_listening(const struct settings *settings) {
  if (!choose_own_name(settings) || !open_sockets_and_file(settings)) {
    close(send_socket);
    close(receive_socket);
    send_socket = -1;
    return false;
  }
  if (join_group(settings)) return true;
  report_join_error(settings);
  if (fork_retry_process()) join_group_later(settings);
  return true;
}

void record_own_value(const char *name, const struct value *value) {
  // The metrics are identified by name, because NVIDIA GPU metrics arrive as custom metrics.
  static const char *const METRICS[] = {[LOAD_AVERAGE] = "load_one", "cpu_num", "mem_available", "gpu_free"};
  for (unsigned i = LOAD_AVERAGE; i <= FREE_GPUS && send_socket >= 0; i++) {
    if (strcmp(name, METRICS[i]) != 0) continue;
    own[i].number = value->text == NULL ? value->number : parse_count(value->text);
    own[i].rounds_left = VALID_ROUNDS;
  }
}

void age_own_values(void) {
  for (unsigned i = LOAD_AVERAGE; i <= FREE_GPUS; i++) own[i].rounds_left -= own[i].rounds_left > 0;
}

/** Formats one of this node's values as an integer, or as "-" if it is unknown or stale. */
static const char *format_own_value(char text[12], enum column column, double divisor, double max) {
  if (own[column].rounds_left == 0 || isnan(own[column].number)) return "-";
  snprintf(text, 12, "%.0f", fmin(floor(own[column].number / divisor), max));
  return text;
}

void exchange_datagrams(void) {
  static unsigned own_misses;
  static bool has_warned;
  if (send_socket < 0) return;
  char text[DATAGRAM_BYTES + 1], free_mb[12], free_gpus[12];
  // The number of cores is rarely measured, and never goes stale.
  if (own[LOAD_AVERAGE].rounds_left > 0 && own[CORES].number > 0) {
    snprintf(text, sizeof text, "grate1 %s %.2f %.0f %s %s", own_name, fmin(own[LOAD_AVERAGE].number, 9999), own[CORES].number,
             format_own_value(free_mb, FREE_MB, 1024, 99999999), format_own_value(free_gpus, FREE_GPUS, 1, 999));
    // Until the group has been joined, the socket has no destination. That has already been reported.
    if (send(send_socket, text, strlen(text), 0) >= 0 || errno != EDESTADDRREQ) own_misses++;
  }
  int64_t now_s = now_ms(CLOCK_REALTIME) / 1000;
  for (unsigned i = 0; i < READS_MAX; i++) {
    struct sockaddr_in sender;
    socklen_t size = sizeof sender;
    ssize_t length = recvfrom(receive_socket, text, DATAGRAM_BYTES, 0, (struct sockaddr *)&sender, &size);
    if (length < 0) break;
    text[length] = '\0';
    const char *name = store_datagram(text, (size_t)length, sender.sin_addr, (uint32_t)now_s);
    if (name != NULL && strcmp(name, own_name) == 0) own_misses = 0;
  }
  if (own_misses >= OWN_MISSES_MAX) {
    log_line("datagrams for \"hear\" are being lost: check the network and the firewall, or set net.core.rmem_max to %d", RECEIVE_BYTES);
  }
  if (forget_old_nodes(now_s) > RECOMMENDED_NODES && !has_warned) {
    log_line("\"hear\" is designed for up to %d nodes and tracks at most %d: use collectors for this network", RECOMMENDED_NODES, NODES_MAX);
    has_warned = true;
  }
}
