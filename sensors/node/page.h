/**
 * `grate-sensor page`: a web page that lists the peers this node has heard from. systemd starts it for each connection.
 */
#ifndef PAGE_H
#define PAGE_H

/** Maximum request size, including any cookies set by other services on this host. Longer requests are rejected. */
enum { REQUEST_BYTES = 16384 };

/** Enters the sandbox, reads one HTTP request from stdin and responds on stdout. Returns the exit code. */
int serve_page(void);
/** Prints the response. `request` contains the request line and headers, and is modified. */
void handle_http_request(char *request);

#endif
