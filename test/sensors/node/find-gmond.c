/** find-gmond PROC: looks for gmond among the processes in PROC and prints how to stop it. */
#include "gmond.h"
#include "sensor.h"

int main(int count, char **arguments) {
  if (count != 2) return 2;
  roots.procfs = arguments[1];
  report_running_gmond();
}
