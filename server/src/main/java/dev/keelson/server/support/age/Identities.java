package dev.keelson.server.support.age;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The private keys with which encrypted data is read. */
public final class Identities {
  public static final Identities NONE = new Identities(List.of(), List.of());

  static final String PREFIX = "AGE-SECRET-KEY-";

  private static final String MAGIC = "age-encryption.org/v1\n";
  private static final Pattern KEY = Pattern.compile(PREFIX + "1\\w*");
  private static final int MAX_FILE_BYTES = 1 << 20;

  private final List<Path> files;
  private final List<RecipientStanzaReader> keys;

  private Identities(List<Path> files, List<RecipientStanzaReader> keys) {
    this.files = files;
    this.keys = keys;
  }

  /** Reads files as age-keygen writes them. Errors never quote their content. */
  public static Identities read(List<Path> files) throws IOException {
    var keys = new ArrayList<RecipientStanzaReader>();
    for (Path file : files) {
      try (var in = Files.newInputStream(file)) {
        keys.addAll(parse(new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1)));
      } catch (NoSuchFileException e) {
        throw new IOException("--identity " + file + ": no such file", e);
      } catch (AccessDeniedException e) {
        throw new IOException("--identity " + file + ": permission denied", e);
      } catch (IOException e) {
        throw new IOException("--identity " + file + ": " + e.getMessage(), e);
      }
    }
    return new Identities(List.copyOf(files), keys);
  }

  private static List<RecipientStanzaReader> parse(String text) throws IOException {
    // Without its zero bytes, UTF-16 from PowerShell reads like ASCII.
    var found = KEY.matcher(text.replace("\0", "").replaceAll("#[^\r\n]*", ""));
    var keys = new ArrayList<RecipientStanzaReader>();
    while (found.find()) {
      try {
        keys.add(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(found.group()));
      } catch (GeneralSecurityException | RuntimeException ignored) {
        throw new IOException("private key " + (keys.size() + 1) + " is incomplete or mistyped");
      }
    }
    if (keys.isEmpty()) {
      throw new IOException(
          text.startsWith(MAGIC) || text.contains("BEGIN AGE ENCRYPTED FILE")
              ? "the file is encrypted; pass --identity <(age --decrypt FILE) instead"
              : "expected a private key from age-keygen, which starts with " + PREFIX + "1");
    }
    return keys;
  }

  /** Whether a regular file starts as age files do. */
  public static boolean isEncrypted(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (var in = Files.newInputStream(file)) {
      return new String(in.readNBytes(MAGIC.length()), StandardCharsets.US_ASCII).equals(MAGIC);
    }
  }

  /**
   * Returns the plain text, whose reads fail if the data was modified. The caller closes {@code
   * encrypted}.
   *
   * @param name of the data, for messages
   * @throws IdentityException if none of the keys fits
   */
  public InputStream decrypt(String name, InputStream encrypted) throws IOException {
    if (keys.isEmpty()) {
      throw new IdentityException(
          name + " is encrypted: pass its private key with --identity FILE");
    }
    try {
      return Channels.newInputStream(
          new StandardDecryptingChannelFactory().newDecryptingChannel(filling(encrypted), keys));
    } catch (UnsupportedRecipientStanzaException ignored) {
      throw new IdentityException(
          "%s was not encrypted to any key in %s"
              .formatted(name, String.join(" or ", files.stream().map(Path::toString).toList())));
    } catch (GeneralSecurityException | IllegalArgumentException | BufferUnderflowException e) {
      throw new IOException("its age header is corrupt", e);
    }
  }

  /** Jagged expects one read to return the whole header, which a download does not promise. */
  private static ReadableByteChannel filling(InputStream in) {
    return new ReadableByteChannel() {
      @Override
      public int read(ByteBuffer target) throws IOException {
        byte[] bytes = in.readNBytes(target.remaining());
        target.put(bytes);
        return bytes.length == 0 && target.hasRemaining() ? -1 : bytes.length;
      }

      @Override
      public boolean isOpen() {
        return true;
      }

      @Override
      public void close() {}
    };
  }
}
