/*
 * Loads the shared libraries that are embedded in the program, without a writable or executable
 * directory. The linker sends the program's calls of dlopen here. `embed` writes the table.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <unistd.h>

enum { PAGE = 4096, LARGE = 1 << 20, NO_EXEC_SEAL = 8 /* MFD_NOEXEC_SEAL, since Linux 6.3 */ };

struct library {
  const char *name;
  const char *bytes;
  void *handle;
};

extern struct library __start_keelson_libraries[], __stop_keelson_libraries[];
extern const Elf64_Ehdr __ehdr_start;
void *__real_dlopen(const char *path, int flags);

static const Elf64_Phdr *segments(const Elf64_Ehdr *file) { return (const void *) ((const char *) file + file->e_phoff); }

static off_t offset_in_program(const char *bytes) {
  const Elf64_Phdr *segment = segments(&__ehdr_start);
  while (segment->p_type != PT_LOAD || (size_t) bytes - segment->p_vaddr >= segment->p_filesz) segment++;
  return segment->p_offset + ((size_t) bytes - segment->p_vaddr);
}

/* The symbol table follows the segments, and is not needed. */
static size_t loaded_size(const Elf64_Ehdr *file) {
  const Elf64_Phdr *last = segments(file) + file->e_phnum - 1;
  while (last->p_type != PT_LOAD) last--;
  return last->p_offset + last->p_filesz;
}

static void fail(const struct library *library, const char *reason) {
  fprintf(stderr, "keelson: cannot load the embedded %s: %s. The program needs libstdc++, /proc and memfd_create\n",
          library->name, reason);
  _exit(1);
}

/* Pages of the program's file are shared between processes and can be reclaimed, unlike the copy. */
static void map_from_program(const struct library *library, const struct link_map *loaded, int program, int copy) {
  const Elf64_Ehdr *file = (const void *) library->bytes;
  for (const Elf64_Phdr *segment = segments(file); segment < segments(file) + file->e_phnum; segment++) {
    if (segment->p_type != PT_LOAD) continue;
    off_t end = (segment->p_offset + segment->p_filesz + PAGE - 1) & -PAGE;
    off_t first = (segment->p_offset + PAGE - 1) & -PAGE;
    off_t length = end - PAGE - first; /* a partial page can also belong to another segment */
    if (segment->p_flags & PF_W || length <= 0) continue;
    void *address = (void *) (loaded->l_addr + segment->p_vaddr + first - segment->p_offset);
    if (mmap(address, length, PROT_READ | (segment->p_flags & PF_X ? PROT_EXEC : 0), MAP_PRIVATE | MAP_FIXED, program,
             offset_in_program(library->bytes) + first) == MAP_FAILED) {
      fail(library, strerror(errno));
    }
    fallocate(copy, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, first, length);
  }
}

static void load(struct library *library, int flags) {
  int program = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
  if (program < 0) fail(library, strerror(errno));
  /* The seal forbids only execve, and hardened systems require it. */
  int copy = memfd_create(library->name, MFD_CLOEXEC | NO_EXEC_SEAL);
  if (copy < 0) copy = memfd_create(library->name, MFD_CLOEXEC);
  if (copy < 0) fail(library, strerror(errno));
  size_t size = loaded_size((const void *) library->bytes);
  off_t next = offset_in_program(library->bytes), end = next + size;
  while (next < end) {
    ssize_t sent = sendfile(copy, program, &next, end - next);
    if (sent == 0 || (sent < 0 && errno != EINTR)) fail(library, strerror(errno));
  }
  /* dlopen identifies a library by its path, and descriptors are reused. */
  char path[128] = "/proc/self/fd/";
  for (const struct library *other = __start_keelson_libraries; other < library; other++) strcat(path, "./");
  sprintf(path + strlen(path), "%d", copy);
  library->handle = __real_dlopen(path, flags | RTLD_NODELETE);
  struct link_map *loaded = NULL;
  if (!library->handle || dlinfo(library->handle, RTLD_DI_LINKMAP, &loaded)) fail(library, dlerror());
  loaded->l_name = strdup(library->name); /* Netty's libraries check their own file names */
  if (size > LARGE) map_from_program(library, loaded, program, copy);
  close(copy);
  close(program);
}

void *__wrap_dlopen(const char *path, int flags) {
  static pthread_mutex_t loading = PTHREAD_MUTEX_INITIALIZER;
  for (struct library *library = __start_keelson_libraries; path && library < __stop_keelson_libraries; library++) {
    if (strcmp(basename(path), library->name) == 0) {
      pthread_mutex_lock(&loading);
      if (!library->handle) load(library, flags);
      pthread_mutex_unlock(&loading);
      return library->handle;
    }
  }
  return __real_dlopen(path, flags);
}
