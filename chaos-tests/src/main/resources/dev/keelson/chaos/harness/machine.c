/*
 * Stands between a member and the C library, and makes its disk slow and its clock wrong as a file
 * says that others write. Preloaded (LD_PRELOAD); the file is named by MACHINE_FILE.
 *
 * Only what asks clock_gettime for the time of day is told a wrong one: a JVM does. Time that only
 * goes forward stays what it is.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL
#define LOOK_AGAIN 5000000LL

/* In the order in which Machine.java reads and writes it. */
struct machine {
  volatile int64_t clock_shift_nanos;
  volatile int64_t sync_delay_nanos;
  int64_t wrong_times;
  int64_t slow_syncs;
  volatile int64_t wal_hangs;
};

static struct machine sound;
static struct machine *machine = &sound;
static int (*real_clock_gettime)(clockid_t, struct timespec *);
static int (*real_fsync)(int);
static int (*real_fdatasync)(int);

__attribute__((constructor)) static void open_machine(void) {
  real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  real_fsync = dlsym(RTLD_NEXT, "fsync");
  real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  const char *path = getenv("MACHINE_FILE");
  int file = path ? open(path, O_RDWR | O_CLOEXEC) : -1;
  if (file >= 0) {
    void *mapped = mmap(0, sizeof sound, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (mapped != MAP_FAILED) {
      machine = mapped;
    }
    close(file);
  }
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  if (!real_clock_gettime) {
    open_machine();
  }
  int result = real_clock_gettime(clock, time);
  int64_t shift = machine->clock_shift_nanos;
  if (shift != 0 && result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
    int64_t nanos = time->tv_sec * SECOND + time->tv_nsec + shift;
    time->tv_sec = nanos / SECOND;
    time->tv_nsec = nanos % SECOND;
    __atomic_fetch_add(&machine->wrong_times, 1, __ATOMIC_RELAXED);
  }
  return result;
}

static int64_t now(void) {
  struct timespec time;
  real_clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

static int is_wal_thread(void) {
  char name[16] = "";
  return prctl(PR_GET_NAME, name) == 0 && strcmp(name, "keelson-wal") == 0;
}

/* Ends sooner when the disk is sound again. */
static void be_slow(void) {
  struct timespec a_while = {0, LOOK_AGAIN};
  while (machine->wal_hangs && is_wal_thread()) {
    nanosleep(&a_while, 0);
  }
  if (machine->sync_delay_nanos == 0) {
    return;
  }
  __atomic_fetch_add(&machine->slow_syncs, 1, __ATOMIC_RELAXED);
  for (int64_t since = now(); now() - since < machine->sync_delay_nanos;) {
    nanosleep(&a_while, 0);
  }
}

/* In unsynced.c. */
int sync_and_forget(int file, int (*sync)(int));

int fsync(int file) {
  be_slow();
  return sync_and_forget(file, real_fsync);
}

int fdatasync(int file) {
  be_slow();
  return sync_and_forget(file, real_fdatasync);
}
