/*
 * Makes calls fail that open, stat, list or read files below READ_FAULTS_ROOT, and replaces the
 * texts of all errors, as a translated C library does.
 *
 * access("/read-faults/ERRNO/SKIP/COUNT") lets SKIP such calls pass, and fails the next COUNT. It
 * succeeds if the previous plan has failed a call.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name)) dlsym(RTLD_NEXT, #name))

static atomic_int number, skip, count, failed;

static int fails_fd(int fd);

static int fails(const char *path) {
  int fd;
  if (count <= 0) return 0;
  if (sscanf(path, "/proc/self/fd/%d", &fd) == 1) return fails_fd(fd);
  const char *root = getenv("READ_FAULTS_ROOT");
  if (strncmp(path, root, strlen(root)) != 0 || skip-- > 0) return 0;
  count--;
  failed = 1;
  errno = number;
  return 1;
}

static int fails_fd(int fd) {
  char link[32], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return count > 0 && (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY &&
         readlink(link, path, sizeof path - 1) > 0 && fails(path);
}

int access(const char *path, int mode) {
  int n, s, c;
  if (sscanf(path, "/read-faults/%d/%d/%d", &n, &s, &c) == 3) {
    number = n, skip = s, count = c;
    return atomic_exchange(&failed, 0) ? 0 : (errno = ENOENT, -1);
  }
  return fails(path) ? -1 : REAL(access)(path, mode);
}

/* A directory is opened to be synced, which is a write. */
#define OPEN(name)                                                                      \
  int name(const char *path, int flags, ...) {                                          \
    va_list rest;                                                                       \
    va_start(rest, flags);                                                              \
    int mode = va_arg(rest, int);                                                       \
    va_end(rest);                                                                       \
    int reads = (flags & O_ACCMODE) == O_RDONLY && faccessat(AT_FDCWD, path, X_OK, 0); \
    return reads && fails(path) ? -1 : REAL(name)(path, flags, mode);                   \
  }
OPEN(open)
OPEN(open64)

#define FAULTY(type, name, parameters, arguments, test, failure) \
  type name parameters { return test ? failure : REAL(name) arguments; }
int __xstat(int, const char *, void *), __xstat64(int, const char *, void *);
FAULTY(int, __xstat, (int v, const char *p, void *s), (v, p, s), fails(p), -1)
FAULTY(int, __xstat64, (int v, const char *p, void *s), (v, p, s), fails(p), -1)
FAULTY(int, stat, (const char *p, struct stat *s), (p, s), fails(p), -1)
FAULTY(int, stat64, (const char *p, struct stat64 *s), (p, s), fails(p), -1)
FAULTY(int, statx, (int d, const char *p, int f, unsigned m, struct statx *s), (d, p, f, m, s),
       fails(p), -1)
FAULTY(DIR *, opendir, (const char *p), (p), fails(p), NULL)
FAULTY(struct dirent *, readdir, (DIR * d), (d), fails_fd(dirfd(d)), NULL)
FAULTY(struct dirent64 *, readdir64, (DIR * d), (d), fails_fd(dirfd(d)), NULL)
FAULTY(ssize_t, read, (int f, void *b, size_t n), (f, b, n), fails_fd(f), -1)
FAULTY(ssize_t, pread, (int f, void *b, size_t n, off_t o), (f, b, n, o), fails_fd(f), -1)
FAULTY(ssize_t, pread64, (int f, void *b, size_t n, off64_t o), (f, b, n, o), fails_fd(f), -1)

/* The C library's own reads cannot be intercepted. */
#undef fread_unlocked
size_t fread_unlocked(void *target, size_t size, size_t items, FILE *file) {
  if (fails_fd(fileno(file))) {
    file->_flags |= _IO_ERR_SEEN;
    return 0;
  }
  return REAL(fread_unlocked)(target, size, items, file);
}

/* As on a file system without hard links. */
int link(const char *existing, const char *added) {
  errno = strstr(added, "no-links") ? EPERM : 0;
  return errno ? -1 : REAL(link)(existing, added);
}

char *strerror_r(int error, char *text, size_t size) {
  snprintf(text, size, "Fehler %d", error);
  return text;
}

int __xpg_strerror_r(int error, char *text, size_t size) {
  strerror_r(error, text, size);
  return 0;
}

char *strerror(int error) {
  static _Thread_local char text[32];
  return strerror_r(error, text, sizeof text);
}
