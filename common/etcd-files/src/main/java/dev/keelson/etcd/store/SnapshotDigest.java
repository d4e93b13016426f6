package dev.keelson.etcd.store;

import dev.keelson.etcd.bolt.BoltException;
import dev.keelson.etcd.bolt.OpenFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/** The SHA-256 that ends a snapshot file, over all bytes before it. */
public final class SnapshotDigest {
  public static final int BYTES = 32;

  /** Databases are a multiple of this long, so a file with a digest is not. */
  private static final int SECTOR = 512;

  private static final int BUFFER = 1 << 20;

  private SnapshotDigest() {}

  /** Whether a file of this length ends with a digest. A database copied from a member has none. */
  public static boolean isPresent(long fileBytes) {
    return fileBytes % SECTOR == BYTES;
  }

  /** Reads the whole file; a {@link BoltException} tells if it is not what the digest says. */
  public static void check(Path file) throws IOException {
    try (var opened = OpenFile.of(file)) {
      check(opened, opened.content());
    }
  }

  /** The same for a reader that follows what is read of the file. */
  public static void check(OpenFile opened, InputStream in) throws IOException {
    Path file = opened.name();
    long data = opened.size() - BYTES;
    MessageDigest digest = sha256();
    var buffer = new byte[BUFFER];
    for (long left = data; left > 0; ) {
      int read = in.readNBytes(buffer, 0, (int) Math.min(left, BUFFER));
      if (read == 0) {
        throw new BoltException(file, "end", "the file was truncated while it was read");
      }
      digest.update(buffer, 0, read);
      left -= read;
    }
    byte[] expected = in.readNBytes(BYTES);
    byte[] found = digest.digest();
    if (!Arrays.equals(expected, found)) {
      throw new BoltException(
          file,
          "digest",
          "expected sha256 " + hex(expected) + ", got " + hex(found) + ": the file is corrupt");
    }
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  /** A new digest, to write a snapshot with. */
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every JDK has it
    }
  }
}
