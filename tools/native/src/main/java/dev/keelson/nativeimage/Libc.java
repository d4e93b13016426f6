package dev.keelson.nativeimage;

import org.graalvm.nativeimage.c.function.CFunction;
import org.graalvm.nativeimage.c.type.CCharPointer;
import org.graalvm.nativeimage.c.type.CTypeConversion;

/** Calls of the C library that a JVM makes with the foreign function API or a child process. */
final class Libc {
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;
  private static final int PRIO_PROCESS = 0;
  private static final long SIG_DFL = 0;
  private static final int NICENESS = 10;

  private Libc() {}

  /** Sends one datagram to a {@code sockaddr_un}, and returns whether it was sent. */
  static boolean sendDatagram(byte[] address, byte[] message) {
    int descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0) {
      return false;
    }
    try (var to = CTypeConversion.toCBytes(address);
        var text = CTypeConversion.toCBytes(message)) {
      return sendto(descriptor, text.get(), message.length, MSG_NOSIGNAL, to.get(), address.length)
          == message.length;
    } finally {
      close(descriptor);
    }
  }

  static void restoreDefaultAction(int number) {
    signal(number, SIG_DFL);
  }

  /** Lowers the priority of a thread and of the threads that it starts; 0 is the calling thread. */
  static void lowerPriority(int thread) {
    setpriority(PRIO_PROCESS, thread, NICENESS);
  }

  @CFunction("malloc_trim")
  static native void trimHeap(long bytesToKeep);

  @CFunction
  static native void mallopt(int option, int value);

  @CFunction
  static native void raise(int number);

  @CFunction
  private static native void signal(int number, long handler);

  @CFunction
  private static native void setpriority(int which, int who, int niceness);

  @CFunction
  private static native int socket(int domain, int type, int protocol);

  @CFunction
  private static native long sendto(
      int socket, CCharPointer bytes, long length, int flags, CCharPointer to, int toLength);

  @CFunction
  private static native void close(int descriptor);
}
