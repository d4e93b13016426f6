/* Receives the signals that request dumps, and samples the running function of every thread. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <fcntl.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <time.h>
#include <ucontext.h>
#include <unistd.h>

enum { MAX_SAMPLES = 1 << 16, INTERVAL_MICROS = 10000 };

static sem_t requested;
static int wants_heap, wants_profile;
static unsigned taken;
static struct sample {
  size_t address;
  char thread[16];
} samples[MAX_SAMPLES];

static void on_signal(int number, siginfo_t *info, void *context) {
  if (number == SIGPROF) {
    unsigned next = __atomic_fetch_add(&taken, 1, __ATOMIC_SEQ_CST);
    if (next >= MAX_SAMPLES) return;
    samples[next].address = ((ucontext_t *) context)->uc_mcontext.gregs[REG_RIP];
    prctl(PR_GET_NAME, samples[next].thread);
  } else if (!__atomic_exchange_n(number == SIGUSR1 ? &wants_heap : &wants_profile, 1, __ATOMIC_SEQ_CST)) {
    sem_post(&requested);
  }
}

void keelson_handle_dump_signals(void) {
  struct sigaction action = {.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO | SA_RESTART};
  sem_init(&requested, 0, 0);
  sigaction(SIGUSR1, &action, NULL);
  sigaction(SIGUSR2, &action, NULL);
  sigaction(SIGPROF, &action, NULL);
}

/* Returns 1 for a heap dump, and 0 for a profile. */
int keelson_await_dump_request(void) {
  while (sem_wait(&requested)) continue;
  if (__atomic_exchange_n(&wants_heap, 0, __ATOMIC_SEQ_CST)) return 1;
  __atomic_store_n(&wants_profile, 0, __ATOMIC_SEQ_CST);
  return 0;
}

static int by_address(const void *one, const void *other) {
  size_t a = ((const struct sample *) one)->address, b = ((const struct sample *) other)->address;
  return (a > b) - (a < b);
}

/* Names the sorted samples that are in functions of the program itself. */
static void find_names(const char *program, unsigned count, const char **names) {
  const Elf64_Ehdr *file = (const void *) program;
  const Elf64_Shdr *sections = (const void *) (program + file->e_shoff);
  for (const Elf64_Shdr *table = sections; table < sections + file->e_shnum; table++) {
    const Elf64_Sym *symbol = (const void *) (program + table->sh_offset);
    for (size_t left = table->sh_type == SHT_SYMTAB ? table->sh_size / sizeof *symbol : 0; left > 0; left--, symbol++) {
      unsigned low = 0, high = count;
      if (ELF64_ST_TYPE(symbol->st_info) != STT_FUNC) continue;
      while (low < high) {
        unsigned middle = (low + high) / 2;
        if (samples[middle].address < symbol->st_value) low = middle + 1; else high = middle;
      }
      for (; low < count && samples[low].address < symbol->st_value + symbol->st_size; low++) {
        names[low] = program + sections[table->sh_link].sh_offset + symbol->st_name;
      }
    }
  }
}

/* Samples for this time, and writes the line THREAD;FUNCTION for each sample. Returns 0 on success. */
int keelson_profile(int seconds, const char *path) {
  struct timespec left = {seconds, 0};
  taken = 0;
  setitimer(ITIMER_PROF, &(struct itimerval){{0, INTERVAL_MICROS}, {0, INTERVAL_MICROS}}, NULL);
  while (nanosleep(&left, &left)) continue;
  setitimer(ITIMER_PROF, &(struct itimerval){0}, NULL);
  unsigned count = __atomic_exchange_n(&taken, MAX_SAMPLES, __ATOMIC_SEQ_CST);
  if (count > MAX_SAMPLES) count = MAX_SAMPLES;
  qsort(samples, count, sizeof *samples, by_address);

  int descriptor = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
  size_t size = lseek(descriptor, 0, SEEK_END);
  char *program = mmap(NULL, size, PROT_READ, MAP_PRIVATE, descriptor, 0);
  close(descriptor);
  if (program == MAP_FAILED) return -1;
  const char **names = calloc(count + 1, sizeof *names);
  FILE *out = names ? fopen(path, "we") : NULL;
  if (out) find_names(program, count, names);
  for (unsigned i = 0; out && i < count; i++) {
    Dl_info found;
    if (!names[i] && dladdr((void *) samples[i].address, &found)) names[i] = found.dli_sname ?: found.dli_fname;
    fprintf(out, "%s;%s\n", samples[i].thread, names[i] ? names[i] : "[unknown]");
  }
  free(names);
  munmap(program, size);
  int failed = !out || ferror(out);
  return (out && fclose(out)) || failed;
}
