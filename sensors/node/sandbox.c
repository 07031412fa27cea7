// For the clone flags.
#define _GNU_SOURCE
#include "sandbox.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <sched.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "bpf.h"
#include "log.h"

#if defined __x86_64__
#define ARCHITECTURE 0xC000003E
#elif defined __aarch64__
#define ARCHITECTURE 0xC00000B7
#endif

#ifdef ARCHITECTURE

enum { RESULT_ALLOW = 0x7FFF0000, RESULT_ERROR = 0x00050000, MODE_FILTER = 2 };

/** Offsets in the kernel's struct seccomp_data that the filter can load. */
enum { CALL_NUMBER = 0, CALL_ARCHITECTURE = 4, ARGUMENTS = 16, ARGUMENT_BYTES = 8 };

static const uint16_t ALLOWED[] = {
    // Reading files
    SYS_openat, SYS_read, SYS_readv, SYS_pread64, SYS_lseek, SYS_close, SYS_fcntl, SYS_fstat, SYS_newfstatat, SYS_statx,
    SYS_getdents64, SYS_readlinkat, SYS_faccessat, SYS_statfs, SYS_fstatfs,
    // Sockets, and messages on stderr
    SYS_sendto, SYS_recvfrom, SYS_ppoll, SYS_write, SYS_writev,
    // Time and memory
    SYS_clock_gettime, SYS_gettimeofday, SYS_nanosleep, SYS_clock_nanosleep, SYS_restart_syscall, SYS_brk, SYS_mmap,
    SYS_munmap, SYS_mremap, SYS_madvise,
    // Child processes, which query file systems that could hang. Children inherit the sandbox.
    SYS_clone, SYS_wait4, SYS_kill, SYS_getpid, SYS_getppid, SYS_gettid, SYS_set_tid_address, SYS_set_robust_list,
    SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_futex, SYS_exit, SYS_exit_group, SYS_uname, SYS_getrandom,
#ifdef __x86_64__
    // Legacy variants of the calls above, which newer architectures lack
    SYS_open, SYS_stat, SYS_lstat, SYS_access, SYS_readlink, SYS_poll, SYS_fork, SYS_time,
#endif
};

enum { WRITING = O_WRONLY | O_RDWR | O_CREAT | O_TRUNC, ALL_BITS = -1 };
enum { NEW_NAMESPACES = CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET };

/** Allowed system calls that are rejected if any of these bits is set in an argument. */
static const struct {
  uint16_t call;
  uint8_t argument;
  /** Whether to test the upper 32 bits of the argument. */
  bool is_upper;
  uint32_t bits;
} FORBIDDEN[] = {
    {SYS_openat, 2, false, WRITING},
#ifdef __x86_64__
    {SYS_open, 1, false, WRITING},
#endif
    {SYS_mmap, 2, false, PROT_EXEC},
    {SYS_clone, 0, false, (uint32_t)NEW_NAMESPACES},
    // No destination address is allowed: the sockets are connected, and nothing may be sent anywhere else.
    {SYS_sendto, 4, false, (uint32_t)ALL_BITS},
    {SYS_sendto, 4, true, (uint32_t)ALL_BITS},
};

enum { ALLOWED_COUNT = sizeof ALLOWED / sizeof *ALLOWED, FORBIDDEN_COUNT = sizeof FORBIDDEN / sizeof *FORBIDDEN };

static bool restrict_calls(void) {
  static const struct instruction ALLOW = {RETURN, 0, 0, RESULT_ALLOW}, DENY = {RETURN, 0, 0, RESULT_ERROR | EPERM};
  struct instruction filter[5 + 5 * FORBIDDEN_COUNT + 2 * ALLOWED_COUNT];
  struct instruction *next = filter;
  *next++ = (struct instruction){LOAD, 0, 0, CALL_ARCHITECTURE};
  *next++ = (struct instruction){IF_EQUAL, 1, 0, ARCHITECTURE};
  *next++ = DENY;
  *next++ = (struct instruction){LOAD, 0, 0, CALL_NUMBER};
  for (size_t i = 0; i < FORBIDDEN_COUNT; i++) {
    uint32_t argument = ARGUMENTS + FORBIDDEN[i].argument * ARGUMENT_BYTES + (FORBIDDEN[i].is_upper ? 4 : 0);
    *next++ = (struct instruction){IF_EQUAL, 0, 4, FORBIDDEN[i].call};
    *next++ = (struct instruction){LOAD, 0, 0, argument};
    *next++ = (struct instruction){IF_ANY_BIT, 0, 1, FORBIDDEN[i].bits};
    *next++ = DENY;
    *next++ = (struct instruction){LOAD, 0, 0, CALL_NUMBER};
  }
  for (size_t i = 0; i < ALLOWED_COUNT; i++) {
    *next++ = (struct instruction){IF_EQUAL, 0, 1, ALLOWED[i]};
    *next++ = ALLOW;
  }
  *next++ = DENY;
  struct program program = {(uint16_t)(next - filter), filter};
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_SECCOMP, MODE_FILTER, &program) == 0;
}

#else

static bool restrict_calls(void) {
  return false;
}

#endif

bool protect_relocations(void) {
  // The linker defines this symbol. In a position-independent program, all addresses are relative to it.
  extern const ElfW(Ehdr) __ehdr_start __attribute__((visibility("hidden")));
  uintptr_t base = (uintptr_t)&__ehdr_start, page_mask = ~(uintptr_t)(getauxval(AT_PAGESZ) - 1);
  const ElfW(Phdr) *segments = (const ElfW(Phdr) *)(base + __ehdr_start.e_phoff);
  for (unsigned i = 0; i < __ehdr_start.e_phnum && __ehdr_start.e_type == ET_DYN; i++) {
    if (segments[i].p_type != PT_GNU_RELRO) continue;
    uintptr_t start = base + segments[i].p_vaddr, end = (start + segments[i].p_memsz) & page_mask;
    start &= page_mask;
    if (end > start && mprotect((void *)start, end - start, PROT_READ) != 0) return false;
  }
  return true;
}

bool become_nobody(void) {
  // The kernel's overflow ID ("nobody"), regardless of its name in /etc/passwd.
  enum { NOBODY = 65534 };
  // Use raw system calls: the libc wrappers add 2 kB of code to update all threads, and there is only one thread.
  return geteuid() != 0 || (syscall(SYS_setgroups, 0, NULL) == 0 && syscall(SYS_setresgid, NOBODY, NOBODY, NOBODY) == 0 &&
                            syscall(SYS_setresuid, NOBODY, NOBODY, NOBODY) == 0);
}

bool enter_sandbox(void) {
  if (!become_nobody()) {
    log_line("cannot switch to user nobody: %s", strerror(errno));
    return false;
  }
  if (!restrict_calls()) log_line("running without a system call filter, which requires seccomp on x86-64 or ARM64");
  return true;
}
