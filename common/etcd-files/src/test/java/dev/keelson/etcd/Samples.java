package dev.keelson.etcd;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;

/** The files of etcd among the test resources, whose README tells how they were made. */
public final class Samples {
  public static final List<String> SNAPSHOTS =
      List.of(
          "bumped-3.7.1",
          "empty-3.7.1",
          "full-3.4.16",
          "full-3.5.33",
          "full-3.6.14",
          "full-3.7.1",
          "tail-3.4.16",
          "tail-3.7.1",
          "tiny");

  public static final List<String> DIRECTORIES =
      List.of(
          "dir-clean-3.4.16",
          "dir-clean-3.6.14",
          "dir-crash-3.4.16",
          "dir-crash-3.7.1",
          "dir-restored-3.7.1",
          "dir-segments-3.7.1",
          "dir-snapfiles-3.7.1");

  private static final int BLOCK = 512;
  private static final int NAME_BYTES = 100;
  private static final int SIZE_AT = 124;
  private static final int SIZE_BYTES = 11;
  private static final int TYPE_AT = 156;

  private Samples() {}

  private static InputStream open(String name) throws IOException {
    InputStream resource = Samples.class.getResourceAsStream("/etcd/" + name);
    return new BufferedInputStream(Objects.requireNonNull(resource, name));
  }

  /** The expected rows, or the status. */
  public static List<String> lines(String name) throws IOException {
    try (InputStream in = open(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  public static byte[] snapshot(String name) throws IOException {
    try (var in = new GZIPInputStream(open(name + ".db.gz"))) {
      return in.readAllBytes();
    }
  }

  /** Writes a snapshot file into a folder. */
  public static Path snapshot(String name, Path folder) throws IOException {
    return Files.write(folder.resolve(name + ".db"), snapshot(name));
  }

  /** Unpacks a data directory into a folder. */
  public static Path directory(String name, Path folder) throws IOException {
    try (var in = new GZIPInputStream(open(name + ".tar.gz"))) {
      byte[] header = in.readNBytes(BLOCK);
      while (header.length == BLOCK && header[0] != 0) {
        unpack(header, in, folder);
        header = in.readNBytes(BLOCK);
      }
    }
    return folder.resolve(name);
  }

  private static void unpack(byte[] header, InputStream in, Path folder) throws IOException {
    Path target = folder.resolve(text(header, 0, NAME_BYTES));
    if (header[TYPE_AT] == '5') {
      Files.createDirectories(target);
      return;
    }
    long size = Long.parseLong(text(header, SIZE_AT, SIZE_BYTES), 8);
    try (OutputStream out = Files.newOutputStream(target)) {
      for (long left = size; left > 0; ) {
        byte[] part = in.readNBytes((int) Math.min(left, 1 << 20));
        out.write(part);
        left -= part.length;
      }
    }
    in.skipNBytes((BLOCK - size % BLOCK) % BLOCK);
  }

  private static String text(byte[] header, int at, int bytes) {
    String text = new String(header, at, bytes, StandardCharsets.US_ASCII);
    int end = text.indexOf('\0');
    return end < 0 ? text : text.substring(0, end);
  }
}
