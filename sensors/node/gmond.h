/** Migration from this machine's gmond, which the sensor replaces. */
#ifndef GMOND_H
#define GMOND_H

#include "settings.h"

/**
 * Imports the udp_send_channels from a gmond.conf and the files it includes. Prints an error and returns false if the
 * channels are invalid or missing.
 */
bool read_gmond_conf(struct settings *settings, const char *path);
/** If gmond is running on this machine, prints how to stop it. */
void report_running_gmond(void);

#endif
