/**
 * Environment variables that tune glibc's allocator in child processes. By default, the allocator uses one arena per
 * thread and retains freed memory, eventually even large blocks. With the buffers and threads used by a spill, that
 * cost 15 MB at 1,000 hosts. Other allocators ignore these variables.
 */
export const ALLOCATOR_ENVIRONMENT = Object.freeze({ MALLOC_ARENA_MAX: "2", MALLOC_MMAP_THRESHOLD_: "131072" });
