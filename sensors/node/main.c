/** grate-sensor: measures a compute node and sends the values to collectors, as gmond does. */
#include <string.h>
#include <unistd.h>

#include "gpu.h"
#include "hear.h"
#include "install.h"
#include "log.h"
#include "nodes.h"
#include "page.h"
#include "pick.h"
#include "probes.h"
#include "rounds.h"
#include "sandbox.h"
#include "sender.h"

static const char HELP[] =
    "usage: grate-sensor install HOST ...\n"
    "       grate-sensor nodes | pick [OPTION ...]\n"
    "       grate-sensor [-c FILE] [--KEYWORD VALUE ...]\n"
    "\n"
    "Measures this machine and sends the values to collectors, gmonds or a multicast channel.\n"
    "\"nodes\" lists the nodes that it has heard from; \"pick\" prints one with free capacity.\n"
    "\n"
    "  -c FILE              settings: lines such as \"every 20s\" (" SETTINGS_FILE ")\n"
    "\n"
    "Each keyword in the file is also available as an option:\n"
    "  --send \"HOST ...\"    names or addresses, with \":port\" if not 8649; a group address is a channel\n"
    "  --hear GROUP         exchange load and free capacity with other nodes on a group such as 239.2.11.72\n"
    "  --name NAME          the host name that collectors show, instead of resolving the address\n"
    "  --every 20s          how often to measure: 1s to 5m\n"
    "  --interface NAME     the network interface for the channel and the group\n"
    "  --ttl 1              how many routers a packet to the channel may cross\n"
    "  --files FOLDER       custom metrics (/run/grate/metrics): files with lines \"NAME VALUE [UNITS]\"\n"
    "  --requests yes|no    whether collectors may request lists of processes and users (yes)\n"
    "\n"
    "  --once               print what this machine reports, and exit\n"
    "\n"
    "examples:\n"
    "  grate-sensor install head1 head2    (see grate-sensor install --help)\n"
    "  grate-sensor --once\n"
    "  grate-sensor --send head1\n"
    "  grate-sensor --send \"head1 head2:8649\" --every 10s\n";

struct roots roots = {"/proc", "/sys", "/run"};

/** Reads the settings file and the command line. On error, prints a message and returns false. */
static bool read_options(struct settings *settings, bool *is_once, int count, char **arguments) {
  const char *file = access(SETTINGS_FILE, F_OK) == 0 ? SETTINGS_FILE : NULL;
  for (int i = 1; i + 1 < count; i++) {
    if (strcmp(arguments[i], "-c") == 0) file = arguments[i + 1];
  }
  if (file != NULL && !read_settings(settings, file)) return false;
  for (int i = 1; i < count; i += 2) {
    if (strcmp(arguments[i], "-c") == 0 && i + 1 < count) continue;
    if (strcmp(arguments[i], "--once") == 0) {
      *is_once = true;
      // This option does not take a value.
      i--;
      continue;
    }
    const char *error = strncmp(arguments[i], "--", 2) != 0 ? "is not a valid option"
                        : i + 1 == count                    ? "requires a value"
                                                            : set_setting(settings, arguments[i] + 2, arguments[i + 1]);
    if (error == NULL) continue;
    log_line("%s %s; see grate-sensor --help", arguments[i], error);
    return false;
  }
  return true;
}

int main(int count, char **arguments) {
  if (!protect_relocations()) log_line("cannot make the relocations read-only");
  if (count > 1 && strcmp(arguments[1], "install") == 0) return install(count - 2, arguments + 2);
  if (count > 1 && strcmp(arguments[1], "uninstall") == 0) return uninstall(count - 2, arguments + 2);
  // This is run by the service that "install --gpu" sets up.
  if (count == 2 && strcmp(arguments[1], "gpu") == 0) return run_gpu();
  // This is run by the service that "install --page" sets up.
  if (count == 2 && strcmp(arguments[1], "page") == 0) return serve_page();
  if (count == 2 && strcmp(arguments[1], "nodes") == 0) return enter_sandbox() ? list_nodes() : 1;
  if (count > 1 && strcmp(arguments[1], "pick") == 0) return pick(count - 2, arguments + 2);
  static struct settings settings;
  if (has_help_option(count, arguments)) {
    fputs(HELP, stdout);
    return 0;
  }
  bool is_once = false;
  set_defaults(&settings);
  if (!read_options(&settings, &is_once, count, arguments)) return EXIT_USAGE;
  if (!is_once) {
    if (!open_destinations(&settings)) return 1;
    // A sensor that has collectors is useful without the group.
    if (*settings.hear != '\0' && !start_listening(&settings) && settings.send_count == 0) return 1;
    if (settings.has_custom_name && destination_count > 0) add_own_address(&settings);
    retry_destinations(&settings);
  }
  metrics_folder = settings.files;
  if (!enter_sandbox()) return 1;
  if (!is_once) run_rounds(&settings);
  print_once();
  return 0;
}
