package dev.keelson.cli.service;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Sends one datagram to a Unix socket. The JDK has no Unix datagram sockets, so this calls the C
 * library, with the constants of Linux, where systemd runs.
 */
final class NotifySocket {
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;

  /** The path's offset in {@code sockaddr_un}, after the address family. */
  private static final int PATH_OFFSET = 2;

  private static final int PATH_BYTES = 108;

  private NotifySocket() {}

  /**
   * @param address a path, or a name in the abstract namespace after an "@"
   * @return whether it was sent
   */
  static boolean send(String address, String message) {
    byte[] path = address.getBytes(StandardCharsets.UTF_8);
    boolean isAbstract = address.startsWith("@");
    if (path.length >= PATH_BYTES || !(isAbstract || address.startsWith("/"))) {
      return false;
    }
    // A path ends with a zero byte; the length of an abstract name is that of the address.
    var to = ByteBuffer.allocate(PATH_OFFSET + path.length + (isAbstract ? 0 : 1));
    to.order(ByteOrder.nativeOrder()).putShort(AF_UNIX).put(path);
    if (isAbstract) {
      to.put(PATH_OFFSET, (byte) 0);
    }
    return sendDatagram(to.array(), message.getBytes(StandardCharsets.UTF_8));
  }

  @SuppressWarnings("IllegalCatch") // a method handle declares it
  private static boolean sendDatagram(byte[] address, byte[] message) {
    MethodHandle socket = function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
    MethodHandle sendTo =
        function("sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT);
    MethodHandle close = function("close", JAVA_INT, JAVA_INT);
    try (var arena = Arena.ofConfined()) {
      MemorySegment to = arena.allocateFrom(JAVA_BYTE, address);
      MemorySegment text = arena.allocateFrom(JAVA_BYTE, message);
      long textBytes = message.length;
      int descriptor = (int) socket.invokeExact((int) AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
      if (descriptor < 0) {
        return false;
      }
      long sent =
          (long) sendTo.invokeExact(descriptor, text, textBytes, MSG_NOSIGNAL, to, address.length);
      int closed = (int) close.invokeExact(descriptor);
      return sent == textBytes && closed == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("unexpected failure of a native call", e);
    }
  }

  @SuppressWarnings("restricted") // Members are started with --enable-native-access.
  static MethodHandle function(String name, MemoryLayout result, MemoryLayout... parameters) {
    var linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, parameters));
  }
}
