package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A preloaded library that refuses threads or system calls. Environment variables select the limit:
 *
 * <ul>
 *   <li>{@code NO_THREADS=FILE}: no thread starts while the file exists.
 *   <li>{@code REFUSED_THREAD=N REFUSAL=FILE}: the Nth thread does not start, which creates the
 *       file.
 *   <li>{@code LIKE_GVISOR}: {@code sync_file_range} refuses the same flags as in gVisor.
 *   <li>{@code REFUSE_OPTIONAL_CALLS}: optional system calls and socket options fail.
 *   <li>{@code NO_DIRECTORY_SYNC}: {@code fsync} refuses directories.
 *   <li>{@code FAILING_DIRECTORY_SYNC}: {@code fsync} of a directory fails with an I/O error.
 * </ul>
 */
final class LimitedHost {
  private static final String SOURCE =
      """
      #define _GNU_SOURCE
      #include <dlfcn.h>
      #include <errno.h>
      #include <fcntl.h>
      #include <linux/filter.h>
      #include <linux/seccomp.h>
      #include <stdlib.h>
      #include <sys/prctl.h>
      #include <sys/stat.h>
      #include <sys/syscall.h>
      #include <unistd.h>

      int pthread_create(void *thread, void *attributes, void *start, void *argument) {
        static _Atomic int count;
        int (*real)(void *, void *, void *, void *) = dlsym(RTLD_NEXT, "pthread_create");
        if (getenv("REFUSED_THREAD") && ++count == atoi(getenv("REFUSED_THREAD"))) {
          close(creat(getenv("REFUSAL"), 0600));
          return ENOMEM; /* the JVM would retry after EAGAIN */
        }
        if (getenv("NO_THREADS") && !access(getenv("NO_THREADS"), F_OK)) return EAGAIN;
        return real(thread, attributes, start, argument);
      }

      int sync_file_range(int file, off64_t offset, off64_t bytes, unsigned flags) {
        int waits = flags & (SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WAIT_AFTER);
        if (getenv("LIKE_GVISOR") && waits == SYNC_FILE_RANGE_WAIT_BEFORE)
          return errno = ENOSYS, -1;
        return syscall(SYS_sync_file_range, file, offset, bytes, flags);
      }

      int setsockopt(int socket, int level, int name, void *value, unsigned bytes) {
        /* TCP_NODELAY and SO_KEEPALIVE */
        int optional = (level == 6 && name == 1) || (level == 1 && name == 9);
        if (getenv("REFUSE_OPTIONAL_CALLS") && optional) return errno = EOPNOTSUPP, -1;
        return syscall(SYS_setsockopt, socket, level, name, value, bytes);
      }

      int fsync(int file) {
        struct stat status;
        int is_directory = !fstat(file, &status) && S_ISDIR(status.st_mode);
        if (getenv("NO_DIRECTORY_SYNC") && is_directory) return errno = EINVAL, -1;
        if (getenv("FAILING_DIRECTORY_SYNC") && is_directory) return errno = EIO, -1;
        return syscall(SYS_fsync, file);
      }

      #define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)
      #define IF(number) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1)
      #define REFUSE(name) IF(SYS_##name), RETURN(SECCOMP_RET_ERRNO | EPERM)

      __attribute__((constructor)) static void refuse_optional_calls(void) {
        struct sock_filter rules[] = {
          BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0), /* the call's number */
          REFUSE(sync_file_range), REFUSE(fallocate), REFUSE(fadvise64), REFUSE(readahead),
          REFUSE(madvise), REFUSE(mlock), REFUSE(membarrier), REFUSE(ioprio_set),
          REFUSE(setpriority), REFUSE(sched_setaffinity), REFUSE(prctl), REFUSE(linkat),
          REFUSE(fgetxattr), REFUSE(fsetxattr), REFUSE(fchmodat),
      #ifdef SYS_link
          REFUSE(link), REFUSE(chmod),
      #endif
          RETURN(SECCOMP_RET_ALLOW)};
        struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
        if (getenv("REFUSE_OPTIONAL_CALLS")) {
          prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
          prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter);
        }
      }
      """;

  private final Path library;

  LimitedHost(Path directory) throws IOException, InterruptedException {
    library = directory.resolve("host.so");
    Files.writeString(directory.resolve("host.c"), SOURCE);
    var compiler = new ProcessBuilder("cc", "-w", "-shared", "-fPIC", "-o", "host.so", "host.c");
    assertThat(compiler.directory(directory.toFile()).start().waitFor()).isZero();
  }

  Path library() {
    return library;
  }

  /** Keelson with these variables, such as {@code LIKE_GVISOR=1}. */
  Program.Keelson program(String variables) {
    return Programs.after("export LD_PRELOAD=%s %s".formatted(library, variables));
  }
}
