// For strcasestr.
#define _GNU_SOURCE
#include "page.h"

#include <arpa/inet.h>
#include <math.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "files.h"
#include "nodes.h"
#include "rounds.h"
#include "sandbox.h"
#include "services.h"

/** Time limit for the request and the response together, after which the alarm kills the process. */
enum { TIMEOUT_S = 10 };

static void print_headers(const char *status, const char *type) {
  printf("HTTP/1.1 %s\r\nContent-Type: text/%s; charset=utf-8\r\nAllow: GET, HEAD\r\nCache-Control: no-store\r\nConnection: close\r\n"
         "Content-Security-Policy: default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; connect-src 'self'\r\n\r\n",
         status, type);
}

/**
 * Whether the Host header can be trusted. A page on another site can point its own domain name at this host and then
 * read our page (DNS rebinding). Addresses and names without a domain cannot be abused this way.
 * @param host the value of the Host header
 */
static bool is_known_host(char *host, const char *own_name) {
  struct in_addr address;
  struct lines file;
  host[strcspn(host, ":")] = '\0';
  if (strchr(host, '.') == NULL || inet_pton(AF_INET, host, &address) == 1 || strcasecmp(host, own_name) == 0) return true;
  bool is_known = false;
  open_lines(&file, "/etc/hosts");
  for (char *line; (line = next_line(&file)) != NULL;) {
    for (char *word; (word = next_word(&line)) != NULL && *word != '#';) is_known |= strcasecmp(word, host) == 0;
  }
  return is_known;
}

/** Returns NULL if this is a valid request for the page. Otherwise returns the HTTP status and may set `advice`. */
static const char *validate_request(char *request, const char *own_name, const char **advice) {
  char *host = strcasestr(request, "\nHost:");
  if (host != NULL) host += strlen("\nHost:");
  char *rest = request;
  const char *method = next_word(&rest), *path = next_word(&rest);
  if (path == NULL || strncmp(rest, "HTTP/1.", 7) != 0) return "400 Bad Request";
  if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0) return "405 Method Not Allowed";
  if (*path != '/' || (path[1] != '\0' && path[1] != '?')) return "404 Not Found";
  if (host == NULL || (host = next_word(&host)) == NULL || is_known_host(host, own_name)) return NULL;
  *advice = "Use this host's address, its name without the domain, or a name from its /etc/hosts.";
  return "403 Forbidden";
}

void handle_http_request(char *request) {
  struct node_list list;
  static struct settings settings;
  set_defaults(&settings);
  bool has_body = strncmp(request, "HEAD ", 5) != 0;
  const char *advice = "", *error = validate_request(request, settings.name, &advice);
  int count = error == NULL ? read_nodes(&list) : 0;
  if (count < 0) {
    error = "503 Service Unavailable";
    advice = describe_nodes_error();
  }
  print_headers(error == NULL ? "200 OK" : error, error == NULL ? "html" : "plain");
  if (!has_body) return;
  if (error != NULL) {
    printf("%s\n%s\n", error, advice);
    return;
  }
  // The page's script builds a table from these lines; sending the table itself would double the size. Names do not
  // need escaping.
  static const char page[] = PAGE_HTML;
  const char *gap = strstr(page, "</pre>");
  int64_t now_s = now_ms(CLOCK_REALTIME) / 1000;
  printf("%.*s%s\n", (int)(gap - page), page, is_safe_name(settings.name) ? settings.name : "this host");
  for (const struct node *node = list.nodes; node < list.nodes + count; node++) {
    printf("%s\t%.1f\t%.0f\t%.0f\t%.0f", node->name, node->load, node->cores, fmax(node->free_mb, -1), fmax(node->free_gpus, -1));
    if (is_silent(node, now_s)) printf("\tsilent\t%.0f", fmax(1, floor(((double)now_s - node->last_seen_s) / 60)));
    putchar('\n');
  }
  fputs(gap, stdout);
}

int serve_page(void) {
  static char request[REQUEST_BYTES + 1];
  alarm(TIMEOUT_S);
  if (!enter_sandbox()) return 1;
  size_t length = 0;
  // All headers are read, because closing a connection with unread data would reset it.
  while (strstr(request, "\n\r\n") == NULL && strstr(request, "\n\n") == NULL) {
    ssize_t count = read(STDIN_FILENO, request + length, REQUEST_BYTES - length);
    if (count <= 0) {
      print_headers(length == REQUEST_BYTES ? "431 Request Header Fields Too Large" : "400 Bad Request", "plain");
      return 0;
    }
    length += (size_t)count;
  }
  handle_http_request(request);
  return 0;
}
