#include "settings.h"

#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "files.h"
#include "log.h"
#include "sender.h"

enum { EVERY_S_MIN = 1, EVERY_S_MAX = 300, TTL_MAX = 255 };

bool has_help_option(int count, char **arguments) {
  while (count > 0 && strcmp(arguments[count - 1], "--help") != 0) count--;
  return count > 0;
}

void set_defaults(struct settings *settings) {
  *settings = (struct settings){.every_s = 20, .ttl = 1, .files = "/run/grate/metrics", .accepts_requests = true};
  gethostname(settings->name, sizeof settings->name - 1);
}

static const char *set_text(char text[SETTING_BYTES], const char *value) {
  if (strlen(value) >= SETTING_BYTES) return "is too long";
  strcpy(text, value);
  return NULL;
}

static const char *set_destinations(struct settings *settings, char *value) {
  settings->send_count = 0;
  for (char *word; (word = next_word(&value)) != NULL;) {
    if (settings->send_count == DESTINATIONS_MAX) return "has more than 8 destinations";
    const char *error = set_text(settings->send[settings->send_count++], word);
    if (error != NULL) return error;
  }
  return settings->send_count == 0 ? "requires at least one name or address" : NULL;
}

static const char *set_name(struct settings *settings, const char *value) {
  size_t valid_length = strspn(value, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.-_");
  if (*value == '\0' || value[valid_length] != '\0') return "must be a host name: letters, digits, \".\", \"-\" and \"_\"";
  settings->has_custom_name = true;
  return set_text(settings->name, value);
}

static const char *set_group(struct settings *settings, char *value) {
  const char *error = set_text(settings->hear, value), *address = strsep(&value, ":");
  double port = value == NULL ? SENSOR_PORT : parse_count(value);
  settings->group.sin_family = AF_INET;
  bool is_group = inet_pton(AF_INET, address, &settings->group.sin_addr) == 1 && is_multicast((struct sockaddr *)&settings->group);
  if (!is_group || !(port >= 1 && port <= UINT16_MAX)) return "must be an IPv4 multicast group such as 239.2.11.72 or 239.2.11.72:864";
  settings->group.sin_port = htons((uint16_t)port);
  return error;
}

const char *set_setting(struct settings *settings, const char *keyword, char *value) {
  if (strcmp(keyword, "send") == 0) return set_destinations(settings, value);
  if (strcmp(keyword, "hear") == 0) return set_group(settings, value);
  if (strcmp(keyword, "name") == 0) return set_name(settings, value);
  if (strcmp(keyword, "interface") == 0) return set_text(settings->interface, value);
  if (strcmp(keyword, "files") == 0) return set_text(settings->files, value);
  if (strcmp(keyword, "every") == 0) {
    double every_s = parse_duration(value);
    if (!(every_s >= EVERY_S_MIN && every_s <= EVERY_S_MAX)) return "must be between 1s and 5m";
    settings->every_s = (unsigned)every_s;
    return NULL;
  }
  if (strcmp(keyword, "ttl") == 0) {
    double ttl = parse_count(value);
    if (!(ttl >= 1 && ttl <= TTL_MAX)) return "must be between 1 and 255";
    settings->ttl = (unsigned)ttl;
    return NULL;
  }
  if (strcmp(keyword, "requests") == 0) {
    settings->accepts_requests = strcmp(value, "no") != 0;
    return settings->accepts_requests && strcmp(value, "yes") != 0 ? "must be yes or no" : NULL;
  }
  return "is unknown; expected send, hear, name, every, interface, ttl, files or requests";
}

bool read_settings(struct settings *settings, const char *path) {
  struct lines file;
  if (!open_lines(&file, path)) {
    log_line("cannot read %s: %s", path, strerror(errno));
    return false;
  }
  bool has_send = false;
  char *line;
  for (unsigned number = 1; (line = next_line(&file)) != NULL; number++) {
    line[strcspn(line, "#")] = '\0';
    char *keyword = next_word(&line);
    if (keyword == NULL) continue;
    while (*line == ' ' || *line == '\t') line++;
    for (size_t end = strlen(line); end > 0 && strchr(" \t\r", line[end - 1]) != NULL;) line[--end] = '\0';
    bool is_send = strcmp(keyword, "send") == 0;
    const char *error = is_send && has_send ? "appears more than once; list all collectors on one line" : set_setting(settings, keyword, line);
    has_send |= is_send;
    if (error == NULL) continue;
    log_line("%s:%u: \"%.40s\" %s", path, number, keyword, error);
    close_lines(&file);
    return false;
  }
  return true;
}
