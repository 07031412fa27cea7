/**
 * Kernel packet filters (BPF), for system calls and datagrams. They are declared here because musl's packages lack the
 * kernel headers.
 */
#ifndef BPF_H
#define BPF_H

#include <stdint.h>

struct instruction {
  uint16_t code;
  uint8_t skip_if_true;
  uint8_t skip_if_false;
  uint32_t operand;
};
enum { LOAD = 0x20, LOAD_HALF = 0x28, AND = 0x54, IF_EQUAL = 0x15, IF_GREATER = 0x25, IF_ANY_BIT = 0x45, RETURN = 0x06 };

struct program {
  uint16_t length;
  const struct instruction *instructions;
};

#endif
