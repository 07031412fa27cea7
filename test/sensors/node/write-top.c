/**
 * Prints the response to "grate1 top 10" for each directory in the arguments, one second apart. Each directory contains
 * proc and run.
 */
#include <stdio.h>

#include "requests.h"
#include "sensor.h"

int main(int count, char **folders) {
  for (int i = 1; i < count; i++) {
    char procfs[256], run[256], response[RESPONSE_BYTES];
    snprintf(procfs, sizeof procfs, "%s/proc", folders[i]);
    snprintf(run, sizeof run, "%s/run", folders[i]);
    roots = (struct roots){procfs, "", run};
    fwrite(response, 1, write_top(response, i * 1000), stdout);
  }
}
