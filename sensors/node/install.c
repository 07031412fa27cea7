#include "install.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "files.h"
#include "gmond.h"
#include "hear.h"
#include "responses.h"
#include "services.h"

static const char HELP[] =
    "usage: grate-sensor install [HOST ...] [OPTION ...]\n"
    "       grate-sensor uninstall [--root FOLDER]\n"
    "\n"
    "Installs this program as a service that measures the machine and sends the values to the hosts.\n"
    "\n"
    "  --like FILE    send to the same hosts as the gmond with this configuration\n"
    "  --gpu          also measure NVIDIA GPUs, in a separate service\n"
    "  --hear GROUP   exchange load and free capacity with the other nodes, on this multicast group\n"
    "  --page NETWORK serve a node status page on port 8664 to this network\n"
    "  --root FOLDER  install into an image for diskless nodes\n"
    "\n"
    "examples:\n"
    "  grate-sensor install head1 head2\n"
    "  grate-sensor install --like /etc/ganglia/gmond.conf\n"
    "  grate-sensor install --hear 239.2.11.72 --page 10.0.0.0/24\n"
    "  grate-sensor install head1 --root /srv/images/compute\n";

#define UNITS "/etc/systemd/system/"
#define WANTS_DIR UNITS "multi-user.target.wants"

static const char PROGRAM[] = "/usr/sbin/grate-sensor";

static const struct service {
  const char *name;
  const char *unit;
  /** The symlink that makes systemd start the unit at boot; NULL if a socket starts it. */
  const char *link;
  const char *text;
} SENSOR = {"grate-sensor", UNITS "grate-sensor.service", WANTS_DIR "/grate-sensor.service", GRATE_SENSOR_SERVICE},
  GPU = {"grate-sensor-gpu", UNITS "grate-sensor-gpu.service", WANTS_DIR "/grate-sensor-gpu.service",
         GRATE_SENSOR_GPU_SERVICE},
  PAGE = {"grate-sensor-page.socket", UNITS "grate-sensor-page.socket", WANTS_DIR "/grate-sensor-page.socket",
          GRATE_SENSOR_PAGE_SOCKET},
  PAGE_REQUEST = {NULL, UNITS "grate-sensor-page@.service", NULL, GRATE_SENSOR_PAGE_SERVICE};

/** Directory for a systemd drop-in, which preserves the allowed network when the socket unit is replaced. */
#define PAGE_SETTINGS UNITS "grate-sensor-page.socket.d"
#define PAGE_NETWORK PAGE_SETTINGS "/network.conf"

/** The parsed command line. */
struct options {
  /** The settings from the command line; the destination list is empty if none were given. */
  struct settings settings;
  /** The image to install into; NULL for this machine. */
  const char *root;
  bool has_gpu;
  /** The network that may access the page; NULL if --page is not given. */
  const char *network;
};

static bool exists(const char *path) {
  return access(path, F_OK) == 0;
}

static bool fail(const char *action, const char *path) {
  fprintf(stderr, "grate-sensor: cannot %s %s: %s\n", action, path, strerror(errno));
  return false;
}

/** Parses the command line. Returns an exit code, or -1 to continue. */
static int parse_options(struct options *options, int count, char **arguments) {
  static char hosts[DESTINATIONS_MAX * SETTING_BYTES];
  const char *error = NULL;
  set_defaults(&options->settings);
  for (int i = 0; i < count && error == NULL; i++) {
    const char *word = arguments[i];
    bool is_hear = strcmp(word, "--hear") == 0, is_page = strcmp(word, "--page") == 0;
    bool takes_value = is_hear || is_page || strcmp(word, "--root") == 0 || strcmp(word, "--like") == 0;
    if (strcmp(word, "--help") == 0) {
      fputs(HELP, stdout);
      return 0;
    }
    if (strcmp(word, "--gpu") == 0) {
      options->has_gpu = true;
    } else if (takes_value && ++i == count) {
      error = "the last option requires a value";
    } else if (is_hear) {
      if (set_setting(&options->settings, "hear", arguments[i]) != NULL) error = "--hear requires an IPv4 multicast group";
    } else if (is_page) {
      options->network = arguments[i];
      size_t length = strspn(options->network, "0123456789abcdefABCDEF.:/ ");
      if (length == 0 || length >= SETTING_BYTES || options->network[length] != '\0') error = "--page requires a network such as 10.0.0.0/24";
    } else if (strcmp(word, "--root") == 0) {
      options->root = arguments[i];
    } else if (strcmp(word, "--like") == 0) {
      if (!read_gmond_conf(&options->settings, arguments[i])) return EXIT_USAGE;
    } else if (*word == '-') {
      error = "unknown option";
    } else if (strlen(hosts) + strlen(word) + 2 > sizeof hosts) {
      error = "too many hosts";
    } else {
      strcat(strcat(hosts, " "), word);
    }
  }
  if (error == NULL && *hosts != '\0') error = set_setting(&options->settings, "send", hosts);
  if (error == NULL) return -1;
  fprintf(stderr, "grate-sensor: %s\n%s", error, HELP);
  return EXIT_USAGE;
}

/** Calls chroot on the image, so that symlinks resolve within the image. This and all later steps require root. */
static bool enter_root(const char *root) {
  if (geteuid() != 0) {
    fprintf(stderr, "grate-sensor: only root can install or uninstall\n");
    return false;
  }
  if (root == NULL) return true;
  return (chroot(root) == 0 && chdir("/") == 0 && chdir("/usr/sbin") == 0) || fail("find an operating system in", root);
}

/** Writes a temporary file and renames it over the old one, so that a complete file exists at all times. */
static bool replace_file(const char *path, mode_t mode, const char *content, size_t size) {
  char temp_path[PATH_BYTES];
  snprintf(temp_path, sizeof temp_path, "%s.new", path);
  unlink(temp_path);
  int fd = open(temp_path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (fd < 0) return fail("write", path);
  ssize_t written = 0;
  while (size > 0 && (written = write(fd, content, size)) > 0) {
    content += written;
    size -= (size_t)written;
  }
  bool is_complete = size == 0 && fchmod(fd, mode) == 0 && fsync(fd) == 0;
  if (close(fd) == 0 && is_complete && rename(temp_path, path) == 0) return true;
  fail("write", path);
  unlink(temp_path);
  return false;
}

static bool make_folder(const char *path) {
  return mkdir(path, 0755) == 0 || errno == EEXIST || fail("create", path);
}

enum { SETTINGS_BYTES = (DESTINATIONS_MAX + 2) * SETTING_BYTES + 200 };

static void write_settings(char text[SETTINGS_BYTES], const struct settings *settings) {
  char *end = text + sprintf(text, "# The same on all nodes. \"grate-sensor --help\" lists the keywords.");
  for (unsigned i = 0; i < settings->send_count; i++) end += sprintf(end, "%s %s", i == 0 ? "\nsend" : "", settings->send[i]);
  end += sprintf(end, "\n");
  if (*settings->hear != '\0') end += sprintf(end, "hear %s\n", settings->hear);
  if (*settings->interface != '\0') end += sprintf(end, "interface %s\n", settings->interface);
  if (settings->ttl != 1) sprintf(end, "ttl %u\n", settings->ttl);
}

static bool has_same_destinations(const struct settings *a, const struct settings *b) {
  bool is_same = a->send_count == b->send_count;
  for (unsigned i = 0; i < a->send_count && is_same; i++) is_same = strcmp(a->send[i], b->send[i]) == 0;
  return is_same;
}

/** Writes the settings file unless it exists. Returns false on error; otherwise `settings` matches the file. */
static bool install_settings(struct settings *settings) {
  static struct settings existing;
  char text[SETTINGS_BYTES];
  if (!exists(SETTINGS_FILE)) {
    if (settings->send_count == 0 && *settings->hear == '\0') {
      fprintf(stderr, "grate-sensor: specify the hosts to send to: grate-sensor install head1 head2\n");
      return false;
    }
    write_settings(text, settings);
    return make_folder("/etc/grate") && replace_file(SETTINGS_FILE, 0644, text, strlen(text));
  }
  set_defaults(&existing);
  if (!read_settings(&existing, SETTINGS_FILE)) return false;
  if (settings->send_count > 0 && !has_same_destinations(settings, &existing)) {
    printf("Not changed: %s exists and sends to", SETTINGS_FILE);
    for (unsigned i = 0; i < existing.send_count; i++) printf(" %s", existing.send[i]);
    printf(".\n");
  }
  if (*settings->hear != '\0' && strcmp(settings->hear, existing.hear) != 0) {
    printf("Not changed: %s exists; add the line \"hear %s\" to it.\n", SETTINGS_FILE, settings->hear);
  }
  *settings = existing;
  return true;
}

/** Copies this executable into place. `program` is a file descriptor that is open for reading it. */
static bool install_program(int program) {
  struct stat info;
  if (program < 0 || fstat(program, &info) < 0) return fail("read", "this program");
  size_t size = (size_t)info.st_size;
  char *content = mmap(NULL, size, PROT_READ, MAP_PRIVATE, program, 0);
  return content == MAP_FAILED ? fail("read", "this program") : replace_file(PROGRAM, 0755, content, size);
}

/** Whether the file exists. Unlike `exists`, it does not follow links, whose targets may be missing in an image. */
static bool is_present(const char *path) {
  struct stat info;
  return lstat(path, &info) == 0;
}

/** Whether the unit's file is a link to /dev/null or is empty. */
static bool is_masked(const struct service *service) {
  char target[sizeof "/dev/null" + 1] = "";
  struct stat info;
  if (readlink(service->unit, target, sizeof target - 1) > 0 && strcmp(target, "/dev/null") == 0) return true;
  return stat(service->unit, &info) == 0 && info.st_size == 0;
}

/** Writes the unit, and enables it if it is new. A unit that the administrator has disabled or masked stays that way. */
static bool install_service(const struct service *service) {
  if (is_masked(service)) return true;
  // The link comes first, so that an interrupted installation is not mistaken for a disabled service.
  if (service->link != NULL && !exists(service->unit)) {
    if (!make_folder(WANTS_DIR)) return false;
    if (symlink(service->unit, service->link) < 0 && errno != EEXIST) return fail("create", service->link);
  }
  return replace_file(service->unit, 0644, service->text, strlen(service->text));
}

/** Installs the page's units. If `network` is NULL, the current network setting is kept. */
static bool install_page(const char *network) {
  char text[2 * SETTING_BYTES];
  if (!install_service(&PAGE_REQUEST) || !install_service(&PAGE)) return false;
  if (network == NULL) return true;
  snprintf(text, sizeof text, "[Socket]\nIPAddressAllow=%s\n", network);
  return make_folder(PAGE_SETTINGS) && replace_file(PAGE_NETWORK, 0644, text, strlen(text));
}

/** Runs systemctl with its standard output going to `output`, and returns whether it succeeded. */
static bool run_systemctl(const char *verb, const char *service, int output) {
  int status = -1;
  pid_t child = fork();
  if (child == 0) {
    dup2(output, STDOUT_FILENO);
    execlp("systemctl", "systemctl", verb, service, (char *)NULL);
    _exit(127);
  }
  if (child > 0) waitpid(child, &status, 0);
  return status == 0;
}

static bool systemctl(const char *verb, const char *service) {
  if (run_systemctl(verb, service, STDOUT_FILENO)) return true;
  fprintf(stderr, "grate-sensor: \"systemctl %s %s\" failed\n", verb, service == NULL ? "" : service);
  return false;
}

/** Whether the unit has been stopped or was never started. The exit code does not distinguish that from a failed unit. */
static bool is_stopped(const struct service *service) {
  char state[32] = "";
  int ends[2];
  if (pipe(ends) < 0) return false;
  run_systemctl("is-active", service->name, ends[1]);
  close(ends[1]);
  bool has_state = read(ends[0], state, sizeof state - 1) > 0;
  close(ends[0]);
  return has_state && (strcmp(state, "inactive\n") == 0 || strcmp(state, "unknown\n") == 0);
}

/**
 * Decides whether to start or restart a unit, and prints the reason if not. Call it before the unit is written.
 * In an image, the result says whether the unit starts at boot.
 */
static bool should_start(const struct service *service, bool is_image) {
  if (is_masked(service)) {
    printf("Not started: %s is masked.\n", service->name);
    return false;
  }
  if (!exists(service->unit)) return true;
  bool is_enabled = is_present(service->link);
  if (is_image ? is_enabled : !is_stopped(service)) return true;
  printf("Not started: %s is %s. To start it: systemctl %s %s\n", service->name, is_enabled ? "stopped" : "disabled",
         is_enabled ? "start" : "enable --now", service->name);
  return false;
}

/** Whether the service that has just been started keeps running. Prints an error if not. */
static bool keeps_running(const struct service *service) {
  // systemctl succeeds as soon as the process exists. A service that cannot work exits within milliseconds after that.
  enum { SETTLE_S = 2 };
  sleep(SETTLE_S);
  int output = open("/dev/null", O_WRONLY | O_CLOEXEC);
  bool is_active = run_systemctl("is-active", service->name, output);
  close(output);
  if (!is_active) fprintf(stderr, "grate-sensor: %s is not running; \"journalctl -u %s\" shows why\n", service->name, service->name);
  return is_active;
}

/** Whether systemd is running on this machine, or is installed in the image. */
static bool has_systemd(const struct options *options) {
  return exists(options->root == NULL ? "/run/systemd/system" : UNITS);
}

int install(int count, char **arguments) {
  static struct options options;
  int code = parse_options(&options, count, arguments);
  if (code >= 0) return code;
  int program = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
  if (!enter_root(options.root) || !install_settings(&options.settings) || !install_program(program)) return 1;
  bool is_update = exists(SENSOR.unit);
  bool has_gpu = options.has_gpu || exists(GPU.unit);
  bool has_page = options.network != NULL || exists(PAGE.unit);
  bool is_service = has_systemd(&options), is_image = options.root != NULL;
  bool starts_sensor = !is_service || should_start(&SENSOR, is_image);
  bool starts_gpu = is_service && has_gpu && should_start(&GPU, is_image);
  bool starts_page = is_service && has_page && should_start(&PAGE, is_image);
  if (!is_service) {
    printf("systemd was not found. To start the sensor at boot, add this line to /etc/rc.local:\n%s -c %s &\n", PROGRAM,
           SETTINGS_FILE);
    if (has_page) printf("The page requires systemd or inetd.\n");
  } else if (!install_service(&SENSOR) || (has_gpu && !install_service(&GPU)) || (has_page && !install_page(options.network))) {
    return 1;
  }
  if (is_image) {
    printf("Installed in %s.%s\n", options.root, starts_sensor ? " Nodes that boot from this image will run the sensor." : "");
    return 0;
  }
  if (is_service && !systemctl("daemon-reload", NULL)) return 1;
  bool has_companions = !starts_gpu || (systemctl("restart", GPU.name) && keeps_running(&GPU));
  if (starts_page && !systemctl("restart", PAGE.name)) has_companions = false;
  if (!starts_sensor) return has_companions ? 0 : 1;
  // Stop the service during the connectivity check, because the check needs to bind the service's port.
  if (is_service && is_update) systemctl("stop", SENSOR.name);
  bool has_response = options.settings.send_count > 0 && check_responses(&options.settings);
  if (is_service && !(systemctl("restart", SENSOR.name) && keeps_running(&SENSOR))) return 1;
  bool has_group = *options.settings.hear != '\0' && check_group(&options.settings);
  if (has_group) printf("In a minute, \"grate-sensor nodes\" will list the nodes on %s.\n", options.settings.hear);
  if (options.settings.send_count > 0) report_running_gmond();
  bool is_useful = options.settings.send_count > 0 ? has_response : has_group;
  return is_useful && has_companions ? 0 : 1;
}

static bool remove_file(const char *path) {
  return unlink(path) == 0 || errno == ENOENT || fail("remove", path);
}

/** Removes the settings file, unless it has been edited. */
static void remove_settings(void) {
  static struct settings settings;
  char text[SETTINGS_BYTES], content[SETTINGS_BYTES + 1] = "";
  if (!exists(SETTINGS_FILE)) return;
  set_defaults(&settings);
  int fd = open(SETTINGS_FILE, O_RDONLY | O_CLOEXEC);
  if (fd < 0 || !read_settings(&settings, SETTINGS_FILE) || read(fd, content, SETTINGS_BYTES) < 0) *content = '\0';
  close(fd);
  write_settings(text, &settings);
  if (strcmp(text, content) == 0) {
    remove_file(SETTINGS_FILE);
    rmdir("/etc/grate");
  } else {
    printf("%s was kept because it has been modified.\n", SETTINGS_FILE);
  }
}

static bool remove_service(const struct service *service, bool is_running) {
  if (!exists(service->unit)) return true;
  if (is_running) systemctl("stop", service->name);
  return remove_file(service->link) && remove_file(service->unit);
}

int uninstall(int count, char **arguments) {
  static struct options options;
  int code = parse_options(&options, count, arguments);
  if (code >= 0) return code;
  if (options.has_gpu || options.settings.send_count > 0 || *options.settings.hear != '\0' || options.network != NULL) {
    fprintf(stderr, "grate-sensor: uninstall removes everything and takes no hosts; to change the destinations, edit %s\n", SETTINGS_FILE);
    return EXIT_USAGE;
  }
  if (!enter_root(options.root)) return 1;
  bool is_running = options.root == NULL && has_systemd(&options);
  bool is_removed = remove_service(&PAGE, is_running) && remove_file(PAGE_REQUEST.unit) && remove_file(PAGE_NETWORK) &&
                    remove_service(&GPU, is_running) && remove_service(&SENSOR, is_running) && remove_file(PROGRAM);
  rmdir(PAGE_SETTINGS);
  if (is_running) systemctl("daemon-reload", NULL);
  remove_settings();
  return is_removed ? 0 : 1;
}
