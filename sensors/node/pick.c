#include "pick.h"

#include <ctype.h>
#include <math.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "files.h"
#include "log.h"
#include "rounds.h"
#include "sandbox.h"
#include "sender.h"

static const char HELP[] =
    "usage: grate-sensor pick [HOST ...] [OPTION ...]\n"
    "\n"
    "Prints hosts with free capacity. Queries the collectors; if none responds, chooses among the nodes that this one has heard from.\n"
    "\n"
    "  -n 4                  number of hosts (1)\n"
    "  --cores 8, --memory 64G, --gpus 1   free resources required on each host\n"
    "  --by cores|memory|random\n"
    "  --where CONDITION     PromQL; requires a collector\n"
    "  --format names|addresses|mpi|hostfile\n"
    "  --collector HOST:PORT collector to query (default: the \"send\" hosts, port 8662)\n"
    "  -v                    print a table, and why other hosts were ruled out\n"
    "\n"
    "Exit code 1: too few hosts; 2: invalid arguments; 3: no collector responded and no node was heard from.\n"
    "\n"
    "examples:\n"
    "  ssh $(grate-sensor pick --gpus 1)\n"
    "  mpirun --host $(grate-sensor pick 'lab*' -n 4 --cores 8 --format mpi) ./model\n";

enum { EXIT_TOO_FEW = 1, EXIT_NO_RESPONSE = 3 };
/** The exit code of a child process whose destination is a multicast channel. */
enum { EXIT_NO_COLLECTOR = 4 };
enum { QUERY_PORT = 8662, CONNECT_MS = 1000, RESPONSE_MS = 5000, TEXT_CHARS_MAX = 1024 };

/** The command-line options. Those from COUNT to WHERE are also sent to the collector as request parameters. */
enum option { COUNT, NEEDED_CORES, MEMORY, GPUS, BY, WHERE, FORMAT, COLLECTOR, OPTION_COUNT };
static const struct {
  const char *name;
  /** The range of a numeric option; both are 0 for a string option. */
  uint32_t min, max;
  /** Describes the expected value in error messages. For a string option, it also lists the allowed values, if any. */
  const char *expected;
} OPTIONS[OPTION_COUNT] = {
    {"count", 1, 1000, "1 to 1000"},
    {"cores", 1, 100000, "1 to 100000"},
    {"memory", 1, 1 << 30, "a size such as 512M, 64G or 1T"},
    {"gpus", 1, 1000, "1 to 1000"},
    {"by", 0, 0, "cores|memory|random"},
    {"where", 0, 0, NULL},
    {"format", 0, 0, "names|addresses|mpi|hostfile"},
    {"collector", 0, 0, NULL},
};

/** The parsed command line. */
static struct {
  /** The value of each option as a string; NULL if the option was not given. */
  const char *texts[OPTION_COUNT];
  /** The value of each option as a number; 0 if the option was not given. Memory is in MB. */
  double numbers[OPTION_COUNT];
  /** Comma-separated host name patterns; "" matches all hosts. */
  char hosts[TEXT_CHARS_MAX + 1];
  bool is_verbose;
} criteria;

static bool is_set(enum option option, const char *value) {
  return criteria.texts[option] != NULL && strcmp(criteria.texts[option], value) == 0;
}

/** Parses a size such as "1.5G" into whole MB. Returns NaN if it is malformed. */
static double parse_size(char *text) {
  static const char UNITS[] = "MGT";
  char *end = text + strspn(text, "0123456789.");
  const char *unit = *end == '\0' || end[1] != '\0' ? NULL : strchr(UNITS, toupper((uint8_t)*end));
  if (unit == NULL) return NAN;
  *end = '\0';
  return -floor(-parse_decimal(text) * (1 << 10 * (unit - UNITS)));
}

static bool set_option(enum option option, char *value) {
  criteria.texts[option] = value;
  if (OPTIONS[option].max > 0) {
    double number = criteria.numbers[option] = option == MEMORY ? parse_size(value) : parse_count(value);
    return number >= OPTIONS[option].min && number <= OPTIONS[option].max;
  }
  size_t length = strlen(value);
  for (const char *word = OPTIONS[option].expected; word != NULL; word = strchr(word, '|')) {
    word += *word == '|';
    if (strcspn(word, "|") == length && strncmp(word, value, length) == 0) return true;
  }
  return OPTIONS[option].expected == NULL && length <= TEXT_CHARS_MAX;
}

/** Parses the command line into `criteria`. On error, prints a message and returns false. */
static bool parse_arguments(int count, char **arguments) {
  memset(&criteria, 0, sizeof criteria);
  criteria.numbers[COUNT] = 1;
  for (int i = 0; i < count; i++) {
    const char *word = arguments[i], *error = NULL, *expected = "";
    const char *name = strcmp(word, "-n") == 0 ? "count" : strncmp(word, "--", 2) == 0 ? word + 2 : "";
    enum option option = 0;
    while (option < OPTION_COUNT && strcmp(name, OPTIONS[option].name) != 0) option++;
    if (strcmp(word, "-v") == 0) {
      criteria.is_verbose = true;
    } else if (*word != '-') {
      if (strlen(criteria.hosts) + strlen(word) >= TEXT_CHARS_MAX) error = "is too long";
      else strcat(strcat(criteria.hosts, *criteria.hosts == '\0' ? "" : ","), word);
    } else if (option == OPTION_COUNT) {
      error = "is not a valid option";
    } else if (++i == count) {
      error = "requires a value";
    } else if (!set_option(option, arguments[i])) {
      error = "must be ";
      expected = OPTIONS[option].expected != NULL ? OPTIONS[option].expected : "shorter";
    }
    if (error == NULL) continue;
    log_line("%.40s %s%s; see grate-sensor pick --help", word, error, expected);
    return false;
  }
  return true;
}

/** Appends "name=value&" and returns the new end of the string. */
static char *add_parameter(char *end, const char *name, const char *value) {
  end += sprintf(end, "%s=", name);
  for (; *value != '\0'; value++) end += sprintf(end, isalnum((uint8_t)*value) ? "%c" : "%%%02X", (uint8_t)*value);
  *end++ = '&';
  return end;
}

static const char *write_request(void) {
  // The request contains two long strings, and escaping may triple their length.
  static char request[2 * 3 * TEXT_CHARS_MAX + 200];
  char *end = request + sprintf(request, "grate:2/pick?");
  for (enum option i = COUNT; i <= WHERE; i++) {
    if (criteria.numbers[i] > 0) end += sprintf(end, "%s=%.0f&", OPTIONS[i].name, criteria.numbers[i]);
    else if (criteria.texts[i] != NULL) end = add_parameter(end, OPTIONS[i].name, criteria.texts[i]);
  }
  if (*criteria.hosts != '\0') end = add_parameter(end, "hosts", criteria.hosts);
  bool takes_all_cores = criteria.texts[NEEDED_CORES] == NULL && (is_set(FORMAT, "mpi") || is_set(FORMAT, "hostfile"));
  if (takes_all_cores) end = add_parameter(end, "whole", "yes");
  end[-1] = '\n';
  return request;
}

/**
 * Sends the request and returns what the collector sent within the time limits, which may be empty or incomplete.
 * Returns NULL if the destination is a multicast channel. Enters the sandbox before it reads anything.
 */
static char *query_collector(const char *collector, unsigned port, const char *request, struct node_list *list) {
  char *response = list->text;
  struct addrinfo *found;
  *response = '\0';
  if (resolve(collector, QUERY_PORT, &found) != 0) return response;
  if (is_multicast(found->ai_addr)) return NULL;
  // The port is at the same offset in IPv4 and IPv6 addresses.
  if (port != 0) ((struct sockaddr_in *)found->ai_addr)->sin_port = htons((uint16_t)port);
  struct pollfd connection = {socket(found->ai_family, SOCK_STREAM | SOCK_NONBLOCK, 0), POLLOUT, 0};
  connect(connection.fd, found->ai_addr, found->ai_addrlen);
  if (!enter_sandbox()) return response;
  if (poll(&connection, 1, CONNECT_MS) == 1 && send(connection.fd, request, strlen(request), MSG_NOSIGNAL) > 0) {
    connection.events = POLLIN;
    int64_t end_ms = now_ms(CLOCK_MONOTONIC) + RESPONSE_MS, left_ms;
    for (size_t length = 0; (left_ms = end_ms - now_ms(CLOCK_MONOTONIC)) > 0 && poll(&connection, 1, (int)left_ms) == 1;) {
      ssize_t count = read(connection.fd, response + length, sizeof list->text - 1 - length);
      if (count <= 0) break;
      length += (size_t)count;
      response[length] = '\0';
    }
  }
  close(connection.fd);
  return response;
}

/** Extracts the next string with this key from `*rest` and removes its backslashes. Returns NULL if there is none. */
static char *next_string(char **rest, const char *key) {
  char *from = strstr(*rest, key);
  if (from == NULL) return NULL;
  char *text = from += strlen(key), *to = text;
  for (; *from != '"'; from++) {
    from += *from == '\\';
    if (*from == '\0') return NULL;
    *to++ = *from >= ' ' && *from <= '~' ? *from : '?';
  }
  *to = '\0';
  *rest = from + 1;
  return text;
}

/** Returns the number that follows the key, or NaN if the line does not contain the key. */
static double find_number(const char *line, const char *key) {
  char text[24];
  const char *found = strstr(line, key);
  if (found == NULL) return NAN;
  found += strlen(key);
  snprintf(text, sizeof text, "%.*s", (int)strspn(found, "0123456789."), found);
  return parse_decimal(text);
}

int parse_picked(char *response, struct node nodes[NODES_MAX], const char **summary) {
  size_t length = strlen(response);
  if (length < 2 || strcmp(response + length - 2, "}\n") != 0) return -1;
  int count = 0;
  for (char *line; count < NODES_MAX && (line = strsep(&response, "\n")) != NULL;) {
    if ((*summary = next_string(&line, "\"summary\":\"")) != NULL) return count;
    const char *name = next_string(&line, "{\"name\":\""), *address = next_string(&line, "\"address\":\"");
    if (name == NULL) continue;
    struct node *node = &nodes[count++];
    *node = (struct node){name, address, find_number(line, "\"load\":"), find_number(line, "\"cores\":"),
                          find_number(line, "\"freeMemoryMb\":"), find_number(line, "\"freeGpus\":"), 0, find_number(line, "\"slots\":")};
    if (!is_safe_name(name) || address == NULL || !is_safe_name(address) || !(node->slots >= 1)) break;
  }
  return -1;
}

/** Matches a name against the first pattern of a list such as "lab*,gpu[01-04,07]". */
static bool matches(const char *pattern, const char *name) {
  if (*pattern == '\0' || *pattern == ',') return *name == '\0';
  if (*pattern == '*') return matches(pattern + 1, name) || (*name != '\0' && matches(pattern, name + 1));
  const char *end = strchr(pattern, ']');
  if (*pattern != '[' || end == NULL) return *name != '\0' && (*pattern == '?' || *pattern == *name) && matches(pattern + 1, name + 1);
  unsigned number, first, last;
  const char *rest = parse_prefixed_number(name, "", &number);
  while (rest != NULL && pattern < end) {
    const char *range = pattern + 1;
    if ((pattern = parse_prefixed_number(range, "", &first)) == NULL) return false;
    // Numbers are zero-padded to the length of the range's first number.
    bool is_padded = *name == '0' ? rest - name == pattern - range : rest - name >= pattern - range;
    const char *after = parse_prefixed_number(pattern, "-", &last);
    if (after != NULL) pattern = after;
    if (is_padded && number >= first && number <= (after != NULL ? last : first)) return matches(end + 1, rest);
  }
  return false;
}

static bool is_wanted(const char *name) {
  char short_name[NODE_LINE_BYTES];
  snprintf(short_name, sizeof short_name, "%.*s", (int)strcspn(name, "."), name);
  bool is_in_brackets = false;
  for (const char *at = criteria.hosts; *at != '\0'; at++) {
    bool is_first = at == criteria.hosts || (at[-1] == ',' && !is_in_brackets);
    if (is_first && (matches(at, name) || matches(at, short_name))) return true;
    if (*at == '[' || *at == ']') is_in_brackets = *at == '[';
  }
  return *criteria.hosts == '\0';
}

static double count_free_cores(const struct node *node) {
  return floor(node->cores - node->load + 0.5);
}

/** Returns why the node is ruled out, as an index into REASONS in choose_peers, or -1 if it is suitable. */
static int find_exclusion_reason(const struct node *node, int64_t now_s) {
  bool needs_gpus = criteria.numbers[GPUS] > 0, needs_memory = criteria.numbers[MEMORY] > 0;
  if (is_silent(node, now_s)) return 0;
  if (needs_gpus && !(node->free_gpus >= criteria.numbers[GPUS])) return isnan(node->free_gpus) ? 1 : 2;
  if (needs_memory && !(node->free_mb >= criteria.numbers[MEMORY])) return isnan(node->free_mb) ? 3 : 4;
  return count_free_cores(node) < fmax(1, criteria.numbers[NEEDED_CORES]) ? 5 : -1;
}

/**
 * Moves the suitable nodes to the front. Unless --by is given, their order is random. Nodes do not coordinate their
 * recommendations, so a fixed order would send all concurrent users to the least loaded node.
 * @returns the number of suitable nodes, or -1 if no node has been heard from recently
 */
static int choose_peers(struct node_list *list, const char **summary) {
  static const char *const REASONS[] = {"silent",         "without GPU data", "with too few free GPUs", "without memory data",
                                        "with too little free memory", "with too few free cores"};
  enum { REASON_COUNT = sizeof REASONS / sizeof *REASONS };
  static char text[300];
  struct node *nodes = list->nodes;
  int count = read_nodes(list), wanted = 0, suitable = 0, ruled_out[REASON_COUNT] = {0};
  int64_t now_s = now_ms(CLOCK_REALTIME) / 1000;
  bool has_live_node = false;
  // Seed with the uptime and the process ID, so that concurrent users get different orders.
  srand((unsigned)now_ms(CLOCK_MONOTONIC) * 65599 + (unsigned)getpid());
  for (int i = 0; i < count; i++) {
    struct node node = nodes[i];
    has_live_node |= !is_silent(&node, now_s);
    if (!is_wanted(node.name)) continue;
    wanted++;
    int reason = find_exclusion_reason(&node, now_s);
    if (reason >= 0) {
      ruled_out[reason]++;
      continue;
    }
    node.slots = criteria.numbers[NEEDED_CORES] > 0 ? criteria.numbers[NEEDED_CORES] : count_free_cores(&node);
    int position = rand() % (suitable + 1);
    nodes[suitable++] = nodes[position];
    nodes[position] = node;
  }
  char *end = text + sprintf(text, "%d known", wanted);
  for (int i = 0; i < REASON_COUNT; i++) {
    if (ruled_out[i] > 0) end += sprintf(end, ", %d %s", ruled_out[i], REASONS[i]);
  }
  *summary = text;
  return has_live_node ? suitable : -1;
}

/** Returns the node's sort key; lower is better. */
static double get_sort_key(const struct node *node) {
  return is_set(BY, "memory") ? -fmax(node->free_mb, -1) : floor((node->load + node->slots * (criteria.numbers[NEEDED_CORES] > 0)) / node->cores * 20);
}

static int compare_ranks(const void *a, const void *b) {
  return (get_sort_key(a) > get_sort_key(b)) - (get_sort_key(a) < get_sort_key(b));
}

/** Prints the chosen hosts in the requested format and returns the exit code. */
static int print_picked(const struct node *nodes, int count, const char *summary) {
  int wanted = (int)criteria.numbers[COUNT];
  if (count > wanted) count = wanted;
  if (criteria.is_verbose && count > 0) print_nodes(nodes, count, 0);
  for (int i = 0; i < count && !criteria.is_verbose; i++) {
    if (is_set(FORMAT, "mpi")) printf("%s:%.0f%c", nodes[i].name, nodes[i].slots, i + 1 < count ? ',' : '\n');
    else if (is_set(FORMAT, "hostfile")) printf("%s slots=%.0f\n", nodes[i].name, nodes[i].slots);
    else puts(is_set(FORMAT, "addresses") ? nodes[i].address : nodes[i].name);
  }
  fflush(stdout);
  if (count == 0) log_line("no suitable host");
  else if (count < wanted) log_line("only %d suitable host%s, %d requested", count, count == 1 ? "" : "s", wanted);
  if (count < wanted || criteria.is_verbose) fprintf(stderr, "%s\n", summary);
  return count < wanted ? EXIT_TOO_FEW : 0;
}

/** Queries one collector, prints its choice, and returns the exit code. */
static int pick_from_collector(const char *collector, unsigned port, struct node_list *list) {
  char *response = query_collector(collector, port, write_request(), list);
  if (response == NULL) return EXIT_NO_COLLECTOR;
  const char *summary, *error = next_string(&response, "\"code\":\"bad-request\",\"message\":\"");
  if (error != NULL) {
    log_line("%s", error);
    return EXIT_USAGE;
  }
  int picked = parse_picked(response, list->nodes, &summary);
  return picked < 0 ? EXIT_NO_RESPONSE : print_picked(list->nodes, picked, summary);
}

/** Runs pick_from_collector in a child process, because the sandbox forbids connecting to the next collector. */
static int pick_in_child(const char *collector, unsigned port, struct node_list *list) {
  // If the caller has left SIGCHLD ignored, the kernel would discard the exit code.
  signal(SIGCHLD, SIG_DFL);
  pid_t child = fork();
  if (child == 0) _exit(pick_from_collector(collector, port, list));
  int status;
  if (child < 0 || waitpid(child, &status, 0) != child) return EXIT_NO_RESPONSE;
  if (WIFEXITED(status)) return WEXITSTATUS(status);
  // A reader that has closed the pipe needs no second list.
  return WTERMSIG(status) == SIGPIPE ? 0 : EXIT_NO_RESPONSE;
}

int pick(int count, char **arguments) {
  static struct settings settings;
  struct node_list list;
  struct node *nodes = list.nodes;
  if (has_help_option(count, arguments)) {
    fputs(HELP, stdout);
    return 0;
  }
  if (!parse_arguments(count, arguments)) return EXIT_USAGE;
  const char *collector = criteria.texts[COLLECTOR], *summary;
  if (collector == NULL && access(SETTINGS_FILE, F_OK) == 0 && !read_settings(&settings, SETTINGS_FILE)) return EXIT_USAGE;
  bool has_collector = false;
  for (unsigned i = 0; i < (collector != NULL ? 1 : settings.send_count); i++) {
    // Ignore the ports in the "send" setting, which are UDP ports rather than query ports.
    int code = collector != NULL ? pick_in_child(collector, 0, &list) : pick_in_child(settings.send[i], QUERY_PORT, &list);
    if (code < EXIT_NO_RESPONSE) return code;
    has_collector |= code != EXIT_NO_COLLECTOR;
  }
  if (!enter_sandbox()) return EXIT_NO_RESPONSE;
  int suitable = criteria.texts[WHERE] == NULL ? choose_peers(&list, &summary) : -1;
  if (suitable < 0) {
    log_line("no collector responded, and %s", criteria.texts[WHERE] != NULL ? "--where requires a collector" : "no node has been heard from recently");
    return EXIT_NO_RESPONSE;
  }
  if (has_collector) log_line("no collector responded; choosing by load alone, ignoring jobs, drained hosts and alerts");
  if (is_set(BY, "cores") || is_set(BY, "memory")) qsort(nodes, (size_t)suitable, sizeof *nodes, compare_ranks);
  return print_picked(nodes, suitable, summary);
}
