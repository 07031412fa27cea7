#include "gmond.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "files.h"
#include "sender.h"

/** Maximum number of files to read, which stops the recursion if a file includes itself. */
enum { FILES_MAX = 100 };

struct token {
  /** One of "{}()=,"; 0 for a word. */
  char symbol;
  /** The text of a word, truncated if it is too long. */
  char text[SETTING_BYTES];
};

/** The options of a udp_send_channel; unset options are "". */
struct channel {
  char host[SETTING_BYTES];
  char mcast_join[SETTING_BYTES];
  char mcast_if[SETTING_BYTES];
  char port[SETTING_BYTES];
  char ttl[SETTING_BYTES];
};

static const char *skip_spaces_and_comments(const char *at) {
  for (;;) {
    at += strspn(at, " \t\r\n\v\f");
    if (*at == '#' || strncmp(at, "//", 2) == 0) {
      at += strcspn(at, "\n");
    } else if (strncmp(at, "/*", 2) == 0) {
      for (at += 2; *at != '\0' && strncmp(at, "*/", 2) != 0; at++) continue;
      if (*at != '\0') at += 2;
    } else {
      return at;
    }
  }
}

/** Reads the next token. Returns false at the end of the text. */
static bool next_token(const char **rest, struct token *token) {
  const char *at = skip_spaces_and_comments(*rest);
  *token = (struct token){0};
  if (*at == '"' || *at == '\'') {
    size_t length = 0;
    char quote = *at++;
    for (; *at != '\0' && *at != quote; at++) {
      if (*at == '\\' && at[1] != '\0') at++;
      if (length < sizeof token->text - 1) token->text[length++] = *at;
    }
    *rest = *at == '\0' ? at : at + 1;
    return true;
  }
  size_t length = strcspn(at, " \t\r\n\v\f{}()=,\"'#");
  if (length == 0) token->symbol = *at;
  snprintf(token->text, sizeof token->text, "%.*s", (int)length, at);
  *rest = length == 0 && *at != '\0' ? at + 1 : at + length;
  return length > 0 || token->symbol != 0;
}

static void set_option(struct channel *channel, const char *name, const char *value) {
  const struct {
    const char *name;
    char *text;
  } options[] = {{"host", channel->host}, {"mcast_join", channel->mcast_join}, {"mcast_if", channel->mcast_if},
                 {"port", channel->port}, {"ttl", channel->ttl}};
  for (size_t i = 0; i < sizeof options / sizeof *options; i++) {
    if (strcasecmp(name, options[i].name) == 0) strcpy(options[i].text, value);
  }
}

/** Adds the channel to the destinations. Returns an error message, or NULL on success. */
static const char *add_channel(struct settings *settings, struct channel *channel) {
  bool is_group = *channel->mcast_join != '\0';
  const char *host = is_group ? channel->mcast_join : channel->host;
  if (*host == '\0') return "has a udp_send_channel without a host";
  if (settings->send_count == DESTINATIONS_MAX) return "has more than 8 destinations";
  char *name = settings->send[settings->send_count++];
  bool has_default_port = *channel->port == '\0' || atoi(channel->port) == COLLECTOR_PORT;
  const char *format = has_default_port ? "%s" : strchr(host, ':') == NULL ? "%s:%s" : "[%s]:%s";
  if (snprintf(name, SETTING_BYTES, format, host, channel->port) >= SETTING_BYTES) return "has a host name that is too long";
  if (!is_group) return NULL;
  if (*channel->mcast_if != '\0') set_setting(settings, "interface", channel->mcast_if);
  return *channel->ttl == '\0' ? NULL : set_setting(settings, "ttl", channel->ttl);
}

/**
 * Returns the file's contents, or NULL. The memory is never freed: `install` reads at most FILES_MAX files and exits.
 */
static char *read_whole_file(const char *path) {
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  char *text = fd < 0 ? NULL : calloc(1, FILE_BYTES_MAX);
  if (text != NULL && read(fd, text, FILE_BYTES_MAX - 1) < 0) *text = '\0';
  if (fd >= 0) close(fd);
  return text;
}

static bool read_files(struct settings *settings, const char *pattern, unsigned *files);

static bool parse_config(struct settings *settings, const char *path, const char *text, unsigned *files) {
  struct token name = {0}, token;
  struct channel channel;
  bool is_channel = false;
  for (unsigned depth = 0; next_token(&text, &token);) {
    if (token.symbol == 0) {
      name = token;
    } else if (token.symbol == '{') {
      if (depth++ > 0) continue;
      is_channel = strcasecmp(name.text, "udp_send_channel") == 0;
      channel = (struct channel){0};
    } else if (token.symbol == '}' && depth > 0 && --depth == 0 && is_channel) {
      const char *error = add_channel(settings, &channel);
      if (error == NULL) continue;
      fprintf(stderr, "grate-sensor: %s %s\n", path, error);
      return false;
    } else if (token.symbol == '=' && next_token(&text, &token)) {
      if (depth == 1 && is_channel) set_option(&channel, name.text, token.text);
      if (token.symbol == '{') {
        while (next_token(&text, &token) && token.symbol != '}') continue;
      }
    } else if (token.symbol == '(' && strcasecmp(name.text, "include") == 0 && next_token(&text, &token)) {
      if (!read_files(settings, token.text, files)) return false;
    }
  }
  return true;
}

static bool read_file(struct settings *settings, const char *path, unsigned *files) {
  char *text = (*files)++ < FILES_MAX ? read_whole_file(path) : NULL;
  return text == NULL || parse_config(settings, path, text, files);
}

/**
 * Reads the files that match `pattern`, which may contain one asterisk. As in gmond, missing files are not an error.
 */
static bool read_files(struct settings *settings, const char *pattern, unsigned *files) {
  const char *star = strchr(pattern, '*'), *name = strrchr(pattern, '/');
  if (star == NULL || name == NULL || star < name) return read_file(settings, pattern, files);
  char path[PATH_BYTES];
  size_t before = (size_t)(star - name - 1), after = strlen(star + 1);
  snprintf(path, sizeof path, "%.*s", (int)(name - pattern), pattern);
  struct folder folder;
  open_folder(&folder, path);
  bool is_ok = true;
  for (const char *file; is_ok && (file = next_name(&folder)) != NULL;) {
    size_t length = strlen(file);
    if (length < before + after || strncmp(file, name + 1, before) != 0 || strcmp(file + length - after, star + 1) != 0) continue;
    snprintf(path, sizeof path, "%.*s/%s", (int)(name - pattern), pattern, file);
    is_ok = read_file(settings, path, files);
  }
  close_folder(&folder);
  return is_ok;
}

bool read_gmond_conf(struct settings *settings, const char *path) {
  char *text = read_whole_file(path);
  if (text == NULL) {
    fprintf(stderr, "grate-sensor: cannot read %s: %s\n", path, strerror(errno));
    return false;
  }
  unsigned files = 1;
  bool is_ok = parse_config(settings, path, text, &files);
  if (is_ok && settings->send_count == 0) fprintf(stderr, "grate-sensor: %s has no udp_send_channel\n", path);
  return is_ok && settings->send_count > 0;
}

/** Finds the systemd service that a process belongs to. Returns false if systemd did not start the process. */
static bool find_service(const char *pid, char service[SETTING_BYTES]) {
  struct lines file;
  char path[PATH_BYTES];
  bool is_found = false;
  snprintf(path, sizeof path, "%s/cgroup", pid);
  if (!open_proc(&file, path)) return false;
  static const char ALLOWED[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789@:_.-";
  // A line looks like "0::/system.slice/ganglia-monitor.service". The name is validated because users can create
  // control groups, and the name ends up in a command that root is advised to run.
  for (char *line; !is_found && (line = next_line(&file)) != NULL;) {
    const char *name = strrchr(line, '/'), *end = strrchr(line, '.');
    is_found = name != NULL && end != NULL && strcmp(end, ".service") == 0 && name[1 + strspn(name + 1, ALLOWED)] == '\0';
    if (is_found) snprintf(service, SETTING_BYTES, "%s", name + 1);
  }
  close_lines(&file);
  return is_found;
}

void report_running_gmond(void) {
  struct folder processes;
  open_folder(&processes, roots.procfs);
  for (const char *process; (process = next_name(&processes)) != NULL;) {
    char path[PATH_BYTES], name[16], service[SETTING_BYTES];
    snprintf(path, sizeof path, "%s/%s/comm", roots.procfs, process);
    if (!read_text(path, name, sizeof name) || strcmp(name, "gmond") != 0) continue;
    printf("gmond is also running on this machine and sends the same metrics. To stop it: ");
    if (find_service(process, service)) printf("systemctl disable --now %s\n", service);
    else printf("kill %s, and prevent it from starting at boot\n", process);
    break;
  }
  close_folder(&processes);
}
