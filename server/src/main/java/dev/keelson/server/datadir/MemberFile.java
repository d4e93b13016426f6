package dev.keelson.server.datadir;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.storage.wal.WalIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Names the member of a data directory. It is written before the store and the WAL, so that a
 * directory with data but without it is not Keelson's. Only the name in it ever changes.
 */
public record MemberFile(ServerIdentity identity, String name) {
  private static final String MAGIC = "keelson-member ";
  private static final int VERSION = 1;

  /** The file was written by another program or by a newer version. */
  public static final class UnknownFormatException extends IOException {
    private static final long serialVersionUID = 1;

    UnknownFormatException(String message) {
      super(message);
    }
  }

  static boolean isNewer(String text) {
    return text.matches("(?s)" + MAGIC + "(?!" + VERSION + "\n)\\d+\n.*");
  }

  static MemberFile read(Disk disk, Path home) throws IOException {
    Path path = MarkerFile.MEMBER.in(home);
    var lines = MarkerFile.MEMBER.read(disk, home).orElse(List.of());
    if (lines.isEmpty() || !lines.getFirst().startsWith(MAGIC)) {
      throw new UnknownFormatException(path + " was not written by Keelson");
    }
    if (!lines.getFirst().equals(MAGIC + VERSION)) {
      throw new UnknownFormatException(
          "%s has data format '%s', but this version reads format %d; use the version that wrote it"
              .formatted(path, lines.getFirst(), VERSION));
    }
    try {
      // The earliest builds wrote no incarnation.
      long incarnation = lines.size() > 4 ? Long.parseUnsignedLong(lines.get(4), 16) : 0;
      long cluster = Long.parseUnsignedLong(lines.get(1), 16);
      long member = Long.parseUnsignedLong(lines.get(2), 16);
      return new MemberFile(new ServerIdentity(cluster, member, incarnation), lines.get(3));
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw new CorruptFileException(path);
    }
  }

  public void write(Disk disk, Path home) throws IOException {
    var lines =
        List.of(
            MAGIC + VERSION,
            Long.toHexString(identity.clusterId()),
            Long.toHexString(identity.memberId()),
            name,
            Long.toHexString(identity.incarnation()));
    MarkerFile.MEMBER.write(disk, home, lines);
  }

  public WalIdentity walIdentity() {
    return new WalIdentity(identity.clusterId(), identity.memberId());
  }
}
