/**
 * Mounts two file systems that only this process can see: one that responds, and one that never does. Prints the state
 * that the node sensor reports for them in three rounds, and how many processes it leaves behind.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "probes.h"

struct roots roots = {"/proc", "/sys", "/run"};

void report(const struct value *value) {
  if (value->text != NULL) {
    printf("%s %s\n", value->spec->name, value->text);
  } else {
    printf("%s %g\n", value->spec->name, value->number);
  }
}

static void require(int result, const char *what) {
  if (result >= 0) return;
  perror(what);
  exit(1);
}

/** Mounts a FUSE file system, and returns the device from which the kernel's requests can be read. */
static int mount_shared(const char *name) {
  char options[100];
  int device = open("/dev/fuse", O_RDWR | O_CLOEXEC);
  require(device, "/dev/fuse");
  require(mkdir(name, 0755), name);
  snprintf(options, sizeof options, "fd=%d,rootmode=40000,user_id=0,group_id=0", device);
  require(mount("server:/", name, "fuse.glusterfs", 0, options), "mount");
  return device;
}

/** Responds to statfs and rejects all other requests. */
static void serve(int device) {
  static char request[FUSE_MIN_READ_BUFFER * 32];
  while (read(device, request, sizeof request) > 0) {
    const struct fuse_in_header *incoming = (const void *)request;
    struct {
      struct fuse_out_header header;
      union {
        struct fuse_init_out init;
        struct fuse_statfs_out statfs;
      } body;
    } response = {.header = {.unique = incoming->unique, .len = sizeof response.header}};
    if (incoming->opcode == FUSE_INIT) {
      response.body.init = (struct fuse_init_out){.major = FUSE_KERNEL_VERSION, .minor = FUSE_KERNEL_MINOR_VERSION, .max_write = 4096};
      response.header.len += sizeof response.body.init;
    } else if (incoming->opcode == FUSE_STATFS) {
      response.header.len += sizeof response.body.statfs;
    } else {
      response.header.error = -ENOSYS;
    }
    require((int)write(device, &response, response.header.len), "response");
  }
}

int main(int count, char **words) {
  require(count == 2 ? chdir(words[1]) : -1, "folder");
  require(unshare(CLONE_NEWNS), "unshare");
  require(mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL), "private mounts");
  int good = mount_shared("good");
  mount_shared("silent");
  pid_t server = fork();
  if (server == 0) serve(good);
  for (int round = 0; round < 3; round++) {
    measure_responses((struct instant){0, 0});
    // Wait for the process that queries the responsive file system to exit.
    siginfo_t ended;
    require(waitid(P_ALL, 0, &ended, WEXITED | WNOWAIT), "waitid");
  }
  while (waitpid(-1, NULL, WNOHANG) > 0) {
  }
  int left = 0;
  FILE *children = fopen("/proc/thread-self/children", "r");
  for (int child; fscanf(children, "%d", &child) == 1;) left += child != server;
  printf("processes %d\n", left);
  fflush(stdout);
  kill(server, SIGKILL);
}
