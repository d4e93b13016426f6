/*
 * Maps the pages of a new heap chunk in one call, which costs less than a page fault for each. The
 * linker sends the program's calls of mmap here, and the runtime commits chunks at fixed addresses.
 */
#define _GNU_SOURCE
#include <sys/mman.h>

/* A garbage collection must wait for the call, so larger mappings are not populated. */
enum { MAX_POPULATED_BYTES = 4 << 20, CHUNK_FLAGS = MAP_ANONYMOUS | MAP_FIXED };

void *__real_mmap(void *address, size_t bytes, int access, int flags, int file, off_t offset);

void *__wrap_mmap(void *address, size_t bytes, int access, int flags, int file, off_t offset) {
  if ((flags & CHUNK_FLAGS) == CHUNK_FLAGS && access & PROT_WRITE && bytes <= MAX_POPULATED_BYTES) flags |= MAP_POPULATE;
  return __real_mmap(address, bytes, access, flags, file, offset);
}
