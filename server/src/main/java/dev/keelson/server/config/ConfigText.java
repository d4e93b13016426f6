package dev.keelson.server.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Decodes a file in UTF-8, or in UTF-16 with a byte order mark as Windows writes it. */
final class ConfigText {
  /** The byte order mark; some editors put it before UTF-8 as well. */
  private static final String MARK = "\uFEFF";

  private ConfigText() {}

  static String read(Path file) throws IOException {
    return decode(Files.readAllBytes(file));
  }

  static String decode(byte[] bytes) throws IOException {
    boolean wide = startsWith(bytes, 0xFF, 0xFE) || startsWith(bytes, 0xFE, 0xFF);
    Charset charset = wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    var decoder = charset.newDecoder();
    var rest = ByteBuffer.wrap(bytes);
    try {
      String text = decoder.decode(rest).toString();
      return text.startsWith(MARK) ? text.substring(MARK.length()) : text;
    } catch (CharacterCodingException e) {
      long line = 1 + lineEnds(bytes, rest.position());
      throw new IOException(
          "line " + line + " is not valid " + charset + "; save the file as UTF-8");
    }
  }

  private static boolean startsWith(byte[] bytes, int first, int second) {
    return bytes.length >= 2 && (bytes[0] & 0xFF) == first && (bytes[1] & 0xFF) == second;
  }

  private static long lineEnds(byte[] bytes, int end) {
    long count = 0;
    for (int i = 0; i < end; i++) {
      count += bytes[i] == '\n' ? 1 : 0;
    }
    return count;
  }
}
