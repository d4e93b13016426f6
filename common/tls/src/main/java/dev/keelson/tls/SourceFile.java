package dev.keelson.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/** A file with certificates, a key or a list, as it was read; names itself in faults. */
final class SourceFile {
  /** Beyond the largest revocation lists that are published. */
  static final int MAX_BYTES = 64 << 20;

  private final Path path;
  private final byte[] bytes;

  SourceFile(Path path, byte[] bytes) {
    this.path = path;
    this.bytes = bytes;
  }

  static SourceFile read(Path path) throws TlsException {
    try (var content = Files.newInputStream(path)) {
      byte[] bytes = content.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new TlsException(path + ": file exceeds the limit of " + (MAX_BYTES >> 20) + " MiB");
      }
      return new SourceFile(path, bytes);
    } catch (NoSuchFileException e) {
      throw new TlsException(path + ": no such file", e);
    } catch (AccessDeniedException e) {
      throw new TlsException(path + ": permission denied", e);
    } catch (IOException | UncheckedIOException e) {
      throw new TlsException(
          path + (Files.isDirectory(path) ? ": is a directory" : ": failed to read the file: " + e),
          e);
    }
  }

  Path path() {
    return path;
  }

  byte[] bytes() {
    return bytes;
  }

  boolean hasContentOf(SourceFile other) {
    return Arrays.equals(bytes, other.bytes);
  }

  TlsException fault(String what) {
    return new TlsException(path + ": " + what);
  }

  TlsException fault(String what, Throwable cause) {
    return new TlsException(path + ": " + what, cause);
  }
}
