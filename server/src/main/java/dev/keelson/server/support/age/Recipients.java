package dev.keelson.server.support.age;

import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The public keys to which data is encrypted. Any one of their identities decrypts it.
 *
 * @param keys sorted; empty if nothing is encrypted
 */
public record Recipients(List<String> keys) {
  public static final Recipients NONE = new Recipients(List.of());

  /** Writes the plain text. */
  @FunctionalInterface
  public interface Content {
    void write(OutputStream out) throws IOException;
  }

  /**
   * Parses keys that are separated by commas or white space.
   *
   * @throws IllegalArgumentException with a reason that does not quote the text
   */
  public static Recipients parse(String text) {
    if (text.toUpperCase(Locale.ROOT).contains(Identities.PREFIX)) {
      throw new IllegalArgumentException(
          "contains a private key; pass its public key, which `age-keygen -y FILE` prints");
    }
    var keys = Pattern.compile("[,\\s]+").splitAsStream(text).filter(key -> !key.isEmpty());
    var recipients = new Recipients(keys.distinct().sorted().toList());
    try {
      if (recipients.isEmpty()) {
        throw new IOException("no key");
      }
      // Also rejects keys that parse, but with which no secret can be agreed.
      recipients.write(OutputStream.nullOutputStream(), unused -> {});
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException(
          "must be public keys from age-keygen (62 characters, starting with age1), separated by"
              + " commas; SSH, plugin and post-quantum keys are not supported",
          e);
    }
    return recipients;
  }

  public boolean isEmpty() {
    return keys.isEmpty();
  }

  /** Writes the content, encrypted unless there are no recipients. Does not close the stream. */
  public void write(OutputStream out, Content content) throws IOException {
    if (isEmpty()) {
      content.write(out);
      return;
    }
    try {
      var writers = new ArrayList<RecipientStanzaWriter>();
      for (String key : keys) {
        writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key));
      }
      var channel =
          new StandardEncryptingChannelFactory()
              .newEncryptingChannel(Channels.newChannel(new Unclosed(out)), writers);
      content.write(Channels.newOutputStream(channel));
      // Not after a failure: closing writes the chunk that marks the file as complete.
      channel.close();
    } catch (GeneralSecurityException e) {
      throw new IOException("failed to encrypt: " + e.getMessage(), e);
    }
  }

  /** An upper limit of the bytes that {@link #write} writes. */
  public long maxBytes(long contentBytes) {
    return isEmpty()
        ? contentBytes
        : contentBytes + contentBytes / 4_000 + 256L * (1 + keys.size());
  }

  /** A keyed hash, which only those who know the recipients can compute. */
  public HashCode hash(byte[] bytes) {
    return Hashing.hmacSha256(keys.toString().getBytes(StandardCharsets.UTF_8)).hashBytes(bytes);
  }

  private static final class Unclosed extends FilterOutputStream {
    Unclosed(OutputStream out) {
      super(out);
    }

    @Override
    public void write(byte[] source, int from, int length) throws IOException {
      out.write(source, from, length);
    }

    @Override
    public void close() {}
  }
}
