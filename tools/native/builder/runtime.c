/* The C functions that the program's runtime calls. GraalVM has them in liblibchelper.a. */
#define _GNU_SOURCE
#include <cpuid.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "amd64cpufeatures.h"

/* Processor features. Those that are not set here count as absent. */

void determineCPUFeatures(CPUFeatures *f) {
  unsigned unused, basic = 0, structured = 0, extended = 0;
  __get_cpuid(1, &unused, &unused, &basic, &unused);
  __get_cpuid_count(7, 0, &unused, &structured, &unused, &unused);
  __get_cpuid(0x80000001, &unused, &unused, &extended, &unused);
  /* Every x86-64 processor has these. */
  f->fCX8 = f->fCMOV = f->fFXSR = f->fMMX = f->fSSE = f->fSSE2 = f->fTSC = f->fFLUSH = 1;
  f->fSSE3 = !!(basic & bit_SSE3);
  f->fSSSE3 = !!(basic & bit_SSSE3);
  f->fSSE4_1 = !!(basic & bit_SSE4_1);
  f->fSSE4_2 = !!(basic & bit_SSE4_2);
  f->fPOPCNT = !!(basic & bit_POPCNT);
  f->fAES = !!(basic & bit_AES);
  f->fCLMUL = !!(basic & bit_PCLMUL);
  f->fLZCNT = !!(extended & bit_LZCNT);
  f->fBMI1 = !!(structured & bit_BMI);
  f->fBMI2 = !!(structured & bit_BMI2);
  f->fADX = !!(structured & bit_ADX);
  f->fSHA = !!(structured & bit_SHA);
  f->fERMS = !!(structured & 1 << 9);
  __builtin_cpu_init();
  if (__builtin_cpu_supports("avx")) { /* also checks that the kernel saves these registers */
    f->fAVX = 1;
    f->fAVX2 = !!(structured & bit_AVX2);
    f->fFMA = !!(basic & bit_FMA);
    f->fF16C = !!(basic & bit_F16C);
  }
}

/* The mask has one byte for each feature, which is 0xff unless the program needs the feature. */
int checkCPUFeatures(const unsigned char *mask) {
  CPUFeatures present = {0};
  determineCPUFeatures(&present);
  for (size_t i = 0; i < sizeof present; i++) {
    if (mask[i] != 0xff && !((char *) &present)[i]) return 1;
  }
  return 0;
}

int checkCPUFeaturesOrExit(const unsigned char *mask, const char *advice_for_developers) {
  if (checkCPUFeatures(mask)) {
    fputs("keelson: the native program needs an x86-64-v2 processor (SSSE3, SSE4.2 and POPCNT). In a virtual "
          "machine, choose a newer CPU model. Otherwise use the JVM package\n", stderr);
    exit(1);
  }
  return 0;
}

/* The process and its environment. */

char **getEnviron(void) { return environ; }
int getThreadId(void) { return gettid(); }
long getThreadUserTimeSlow(int thread) { return -1; /* unknown */ }
void codeSynchronization_clearCache(long start, long size) { /* not needed on x86-64 */ }

/* The name of the time zone. For a name that it does not know, Java asks libc for the offset. */
char *SVM_FindJavaTZmd(const char *mappings, int length) {
  char link[256] = "";
  const char *zone = getenv("TZ");
  if (zone && *zone) return strdup(zone + (*zone == ':'));
  zone = readlink("/etc/localtime", link, sizeof link - 1) > 0 ? strstr(link, "zoneinfo/") : NULL;
  return strdup(zone ? zone + strlen("zoneinfo/") : "unknown");
}

/* Functions with variable arguments, under names that show the arguments' types. */

int fprintfSD(FILE *file, const char *format, const char *text, int number) { return fprintf(file, format, text, number); }
int openSII(const char *path, int flags, int mode) { return open(path, flags, mode); }
int openatISII(int directory, const char *path, int flags, int mode) { return openat(directory, path, flags, mode); }
void *mremapP(void *old, size_t old_size, size_t size, int flags, void *to) { return mremap(old, old_size, size, flags, to); }

/* Signals. The handler counts them, and a Java thread waits for them and takes them. */

static sem_t arrived;
static int pending[NSIG];

static void count(int number) {
  int saved = errno;
  __atomic_add_fetch(&pending[number], 1, __ATOMIC_SEQ_CST);
  sem_post(&arrived);
  errno = saved;
}

int cSunMiscSignal_open(void) { return sem_init(&arrived, 0, 0); }
int cSunMiscSignal_close(void) { return 0; }
int cSunMiscSignal_signalSemaphore(void) { return sem_post(&arrived); }
int cSunMiscSignal_signalRangeCheck(int number) { return number >= 0 && number < NSIG; }
void *cSunMiscSignal_signalHandlerFunctionPointer(void) { return count; }

int cSunMiscSignal_awaitSemaphore(void) {
  return sem_wait(&arrived) == 0 || errno == EINTR ? 0 : -1;
}

int cSunMiscSignal_checkPendingSignal(void) {
  for (int number = 0; number < NSIG; number++) {
    if (__atomic_load_n(&pending[number], __ATOMIC_SEQ_CST)) {
      __atomic_sub_fetch(&pending[number], 1, __ATOMIC_SEQ_CST);
      return number;
    }
  }
  return -1;
}

/* The runtime expects the JDK's libraries to be static ones, whose entry points carry their names. */

enum { JNI_VERSION_1_8 = 0x10008 };

static int load(const char *file, void *vm) {
  int (*entry)(void *, void *) = dlsym(dlopen(file, RTLD_LAZY | RTLD_NOLOAD), "JNI_OnLoad");
  return entry(vm, NULL) < 0 ? -1 : JNI_VERSION_1_8;
}

int JNI_OnLoad_java(void *vm) { return load("libjava.so", vm); }
int JNI_OnLoad_net(void *vm) { return load("libnet.so", vm); }
int JNI_OnLoad_nio(void *vm) { return load("libnio.so", vm); }
int JNI_OnLoad_zip(void *vm) { return JNI_VERSION_1_8; }
int JNI_OnLoad_extnet(void *vm) { return JNI_VERSION_1_8; }
void initialize(void) { /* sets up GraalVM's libjvm.a; jvm.c needs nothing */ }
