/** The peers that this node has heard from: the file in which hear.c stores them, and `grate-sensor nodes`. */
#ifndef NODES_H
#define NODES_H

#include <stdbool.h>
#include <stdint.h>

/**
 * The file has a header and NODES_MAX lines of NODE_LINE_BYTES each, so that any line can be rewritten in place. Unused
 * lines are blank.
 */
enum { NODES_MAX = 4096, NODE_LINE_BYTES = 96, NODES_FILE_BYTES = (1 + NODES_MAX) * NODE_LINE_BYTES };

/** The columns of a line. A datagram contains the columns up to FREE_GPUS. */
enum column { NAME, LOAD_AVERAGE, CORES, FREE_MB, FREE_GPUS, ADDRESS, LAST_SEEN_S, COLUMN_COUNT };
enum { NODE_NAME_CHARS = 41 };

enum { SILENT_AFTER_S = 80, FORGET_AFTER_S = 10 * 86400 };

struct node {
  const char *name;
  const char *address;
  double load;
  double cores;
  /** Free memory in MB; NaN if unknown. */
  double free_mb;
  /** Number of free GPUs; NaN if the node does not report any GPUs. */
  double free_gpus;
  /** When the node's last datagram was read, in Unix seconds. */
  double last_seen_s;
  /** Number of processes that `pick` would start on this node. */
  double slots;
};

/**
 * A list of nodes and the buffer that holds their strings. This struct is too large for a static variable, because on
 * aarch64 all static data must fit in 1 MB.
 */
struct node_list {
  struct node nodes[NODES_MAX];
  /** The contents of the file, or a collector's response. */
  char text[1 << 20];
};

/** Returns the path of the nodes file. */
const char *get_nodes_path(void);
/** Whether the name is safe to use in a terminal, in HTML and as an argument to ssh. IP addresses are also accepted. */
bool is_safe_name(const char *name);
/**
 * Splits a datagram (without "grate1") or a line of the file into `count` words, and validates them. `node` points into
 * `text`. Returns false if the text is malformed.
 */
bool parse_node(char *text, unsigned count, const char *words[COLUMN_COUNT], struct node *node);
/** Formats a line of the file. `words` must fit their columns, as those from parse_node do. */
void write_node(char line[NODE_LINE_BYTES], const char *const words[COLUMN_COUNT]);

/**
 * Reads the nodes from the file and sorts them by name. Returns the node count, or -1 with errno set if the file cannot
 * be read.
 */
int read_nodes(struct node_list *list);
bool is_silent(const struct node *node, int64_t now_s);
/** Prints the nodes as a table for a terminal. If `now_s` is 0, their state is omitted. */
void print_nodes(const struct node *nodes, int count, int64_t now_s);

/** Explains, based on errno, why the file cannot be read. */
const char *describe_nodes_error(void);
/** Runs `grate-sensor nodes` and returns the exit code. */
int list_nodes(void);

#endif
