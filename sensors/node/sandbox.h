/** Restricts what the sensor may do once its sockets are open. */
#ifndef SANDBOX_H
#define SANDBOX_H

#include <stdbool.h>

/**
 * Drops root privileges, then forbids everything except reading files and using the open sockets. If the kernel does
 * not support seccomp, it prints a warning and only drops root privileges.
 * @returns false, after printing an error, if the process is still root
 */
bool enter_sandbox(void);
/** Makes the relocated pointers read-only (RELRO), which musl does only for dynamically linked programs. */
bool protect_relocations(void);
/** Drops root privileges without entering the sandbox. On failure, returns false and sets errno. */
bool become_nobody(void);

#endif
