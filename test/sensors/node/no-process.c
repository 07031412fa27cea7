/**
 * no-process PROC: checks shared file systems for three rounds while fork() is failing, and prints whether they
 * respond.
 */
#include <stdio.h>
#include <unistd.h>

#include "probes.h"

pid_t fork(void) {
  return -1;
}

void report(const struct value *value) {
  puts(value->spec->name);
}

int main(int count, char **arguments) {
  if (count != 2) return 2;
  roots.procfs = arguments[1];
  for (int round = 0; round < 3; round++) measure_responses((struct instant){0, round * 20000});
}
