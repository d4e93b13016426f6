/*
 * A libjvm.so with the functions that the JDK's shared libraries call in HotSpot. The program
 * replaces nearly all callers. The build appends MISSING(name) for each function that is not here.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <sched.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define MISSING(name) \
  void name(void) { \
    fputs("keelson: internal error: the native program lacks " #name "\n", stderr); \
    abort(); \
  }

static const long NANOS_PER_SECOND = 1000000000;

static long nanos(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * NANOS_PER_SECOND + now.tv_nsec;
}

long JVM_NanoTime(void) { return nanos(CLOCK_MONOTONIC); }
long JVM_CurrentTimeMillis(void) { return nanos(CLOCK_REALTIME) / 1000000; }

/* Nanoseconds since the given second, or -1 if that is too far away. */
long JVM_GetNanoTimeAdjustment(void *env, void *type, long second) {
  long now = nanos(CLOCK_REALTIME);
  long seconds = now / NANOS_PER_SECOND - second;
  return labs(seconds) >= 1L << 32 ? -1 : seconds * NANOS_PER_SECOND + now % NANOS_PER_SECOND;
}

int JVM_ActiveProcessorCount(void) {
  cpu_set_t allowed;
  return sched_getaffinity(0, sizeof allowed, &allowed) ? sysconf(_SC_NPROCESSORS_ONLN) : CPU_COUNT(&allowed);
}

void *JVM_FindLibraryEntry(void *library, const char *name) { return dlsym(library, name); }
char *JVM_NativePath(char *path) { return path; }
int JVM_IsUseContainerSupport(void) { return 0; }
int JVM_IsContainerized(void) { return 0; }
void JVM_BeforeHalt(void) {}

/* Runs no C++ destructors, because RocksDB's threads may still use their objects. */
void JVM_Halt(int code) { _exit(code); }

int jio_vfprintf(FILE *file, const char *format, va_list list) { return vfprintf(file, format, list); }

int jio_vsnprintf(char *to, size_t size, const char *format, va_list list) {
  int length = vsnprintf(to, size, format, list);
  return (size_t) length < size ? length : -1;
}
