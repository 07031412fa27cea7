/** Checks whether any destination is receiving the sensor's packets. */
#ifndef RESPONSES_H
#define RESPONSES_H

#include "settings.h"

/**
 * Sends a greeting to all destinations, waits up to 5 s for their responses, and prints a one-line summary.
 * @returns false if no destination responds; gmonds and channels never respond, so they are treated as successful
 */
bool check_responses(const struct settings *settings);

#endif
