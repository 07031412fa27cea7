/**
 * Environment for child processes, which tunes glibc's allocator. By default, it has an arena for each thread and keeps freed
 * memory, in time even large blocks. With the buffers and threads of a spill, that took 15 MB at 1,000 hosts. Other allocators
 * ignore these variables.
 */
export const ALLOCATOR_ENVIRONMENT = Object.freeze({ MALLOC_ARENA_MAX: "2", MALLOC_MMAP_THRESHOLD_: "131072" });
