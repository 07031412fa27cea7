/** The sensor's settings, which come from its configuration file and command-line options. */
#ifndef SETTINGS_H
#define SETTINGS_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>

#define SETTINGS_FILE "/etc/grate/sensor.conf"

enum { DESTINATIONS_MAX = 8, SETTING_BYTES = 256 };

/** The exit code for invalid settings or options. */
enum { EXIT_USAGE = 2 };

struct settings {
  /** Destinations such as "head1" or "head1:8649". */
  char send[DESTINATIONS_MAX][SETTING_BYTES];
  unsigned send_count;
  /** This host's name. */
  char name[SETTING_BYTES];
  /** Whether collectors should show `name` instead of resolving the host's address. */
  bool has_custom_name;
  unsigned every_s;
  /** The interface for multicast; "" for the default. */
  char interface[SETTING_BYTES];
  unsigned ttl;
  /** The directory of custom metrics. */
  char files[SETTING_BYTES];
  bool accepts_requests;
  /** The multicast group on which nodes exchange their capacity, as written in the settings; "" for none. */
  char hear[SETTING_BYTES];
  struct sockaddr_in group;
};

/** Returns whether any of the arguments is "--help". */
bool has_help_option(int count, char **arguments);
void set_defaults(struct settings *settings);
/**
 * Applies one setting, such as the keyword "every" with the value "20s". Returns an error message, or NULL on success.
 */
const char *set_setting(struct settings *settings, const char *keyword, char *value);
/**
 * Reads a file of "keyword value" lines. Stops at the first error, prints it with the file name and line number, and
 * returns false.
 */
bool read_settings(struct settings *settings, const char *path);

#endif
