package dev.keelson.server.support;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** The files of Unix sockets. The system neither replaces nor removes them. */
public final class SocketFiles {
  private SocketFiles() {}

  /**
   * Makes room for a listener: a member that was killed has left its file.
   *
   * @throws IOException if the path is something else, or another process listens there
   */
  public static void clear(Path path) throws IOException {
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    var found = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (!found.isOther()) {
      throw new IOException(path + " exists and is not a socket");
    }
    if (answers(path)) {
      throw new IOException("another process is listening on " + path);
    }
    Files.delete(path);
  }

  /** Removes the file of a listener that is closed. */
  public static void remove(Path path) throws IOException {
    Files.deleteIfExists(path);
  }

  private static boolean answers(Path path) {
    try (var socket = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
