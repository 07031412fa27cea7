/**
 * `grate-sensor pick`: finds hosts with free capacity, using a collector or else the peers this node has heard from.
 */
#ifndef PICK_H
#define PICK_H

#include "nodes.h"

/** Runs the command and returns the exit code. `arguments` are those after "pick". */
int pick(int count, char **arguments);

/**
 * Parses a collector's response to "grate:2/pick", which has a fixed layout with one host per line. `nodes` and
 * `summary` point into `response`, which is modified.
 * @returns the number of hosts, or -1 if the response is incomplete or malformed
 */
int parse_picked(char *response, struct node nodes[NODES_MAX], const char **summary);

#endif
