/**
 * sandbox-calls WRITABLE_FOLDER: enters the sensor's sandbox, tries allowed and forbidden calls, and prints one line
 * for each.
 */
#define _GNU_SOURCE
#include "sandbox.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>

/** Prints the outcome of a call. `result` is negative if the call failed. */
static void print(const char *what, long result) {
  printf("%s: %s\n", what, result >= 0 ? "works" : errno == EPERM ? "denied" : strerror(errno));
  fflush(stdout);
}

static int run_child(void) {
  int status;
  pid_t child = fork();
  if (child == 0) _exit(7);
  return child > 0 && waitpid(child, &status, 0) == child && WEXITSTATUS(status) == 7 ? 0 : -1;
}

static int kill_child(void) {
  int status;
  pid_t child = fork();
  if (child == 0) pause();
  return child > 0 && kill(child, SIGKILL) == 0 && waitpid(child, &status, 0) == child && WIFSIGNALED(status) ? 0 : -1;
}

int main(int count, char **arguments) {
  if (count != 2 || chdir(arguments[1]) < 0) return 2;
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  struct sockaddr_in other = address;
  other.sin_port = htons(9);
  socklen_t size = sizeof address;
  // The socket sends to itself.
  int fd = socket(AF_INET, SOCK_DGRAM, 0);
  if (bind(fd, (struct sockaddr *)&address, size) < 0 || getsockname(fd, (struct sockaddr *)&address, &size) < 0) return 2;
  if (connect(fd, (struct sockaddr *)&address, size) < 0) return 2;
  if (!enter_sandbox()) return 2;

  char byte;
  struct statfs space;
  struct pollfd readable = {fd, POLLIN, 0};
  print("open for reading", open("old", O_RDONLY));
  print("list a directory", opendir("/proc") == NULL ? -1 : 0);
  print("statfs", statfs("/", &space));
  print("send", send(fd, "x", 1, 0));
  print("poll", poll(&readable, 1, 1000));
  print("recv", recv(fd, &byte, 1, 0));
  print("child", run_child());
  print("kill a child", kill_child());

  print("open for writing", open("old", O_WRONLY));
  print("open for reading and writing", open("old", O_RDWR));
  print("openat for writing", openat(AT_FDCWD, "old", O_WRONLY));
  print("create", open("new", O_RDONLY | O_CREAT, 0644));
  print("truncate on opening", open("old", O_RDONLY | O_TRUNC));
  print("truncate", truncate("old", 0));
  print("remove", unlink("old"));
  print("rename", rename("old", "new"));
  print("create a directory", mkdir("new", 0755));
  print("change the mode", chmod("old", 0600));
  print("new socket", socket(AF_INET, SOCK_DGRAM, 0));
  print("new local socket", socket(AF_UNIX, SOCK_STREAM, 0));
  print("connect elsewhere", connect(fd, (struct sockaddr *)&other, sizeof other));
  print("send elsewhere", sendto(fd, "x", 1, 0, (struct sockaddr *)&other, sizeof other));
  // Use the raw system call, because the libc wrapper returns different errors.
  print("executable memory", syscall(SYS_mmap, NULL, 4096, PROT_READ | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  print("trace a process", ptrace(PTRACE_TRACEME, 0, 0, 0));
  print("new namespace", unshare(CLONE_NEWUSER));
  print("child in a new namespace", syscall(SYS_clone, CLONE_NEWUSER | SIGCHLD, 0, 0, 0, 0));
  print("become root", setuid(0));
  print("start a program", execl("/bin/true", "true", NULL));
  return 0;
}
