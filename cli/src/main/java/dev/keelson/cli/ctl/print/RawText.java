package dev.keelson.cli.ctl.print;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Converts between bytes and strings without loss, because arguments and input need not be UTF-8. A
 * byte that is not valid UTF-8 becomes an unpaired surrogate from U+DC80 to U+DCFF, which valid
 * text never contains.
 */
public final class RawText {
  private static final int ESCAPE = 0xdc00;

  private RawText() {}

  public static String of(byte[] bytes) {
    var decoder = UTF_8.newDecoder();
    var in = ByteBuffer.wrap(bytes);
    var text = CharBuffer.allocate(bytes.length);
    while (decoder.decode(in, text, true).isError()) {
      text.put((char) (ESCAPE + Byte.toUnsignedInt(in.get())));
    }
    return text.flip().toString();
  }

  public static String of(ByteString bytes) {
    return of(bytes.toByteArray());
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFrom(array(text));
  }

  public static byte[] array(String text) {
    int escape = nextEscape(text, 0);
    if (escape == text.length()) {
      return text.getBytes(UTF_8);
    }
    var bytes = new ByteArrayOutputStream();
    int from = 0;
    while (escape < text.length()) {
      bytes.writeBytes(text.substring(from, escape).getBytes(UTF_8));
      bytes.write(text.charAt(escape) - ESCAPE);
      from = escape + 1;
      escape = nextEscape(text, from);
    }
    bytes.writeBytes(text.substring(from).getBytes(UTF_8));
    return bytes.toByteArray();
  }

  public static boolean isUtf8(String text) {
    return nextEscape(text, 0) == text.length();
  }

  public static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= 0x80) {
        return false;
      }
    }
    return true;
  }

  private static int nextEscape(String text, int from) {
    for (int i = from; i < text.length(); i++) {
      if (Character.isLowSurrogate(text.charAt(i))
          && (i == 0 || !Character.isHighSurrogate(text.charAt(i - 1)))) {
        return i;
      }
    }
    return text.length();
  }

  /** The file with exactly these bytes as its name. Only a URI bypasses the locale's charset. */
  public static Path path(String name) {
    if (isAscii(name)) {
      return Path.of(name);
    }
    Path path = Path.of(name.startsWith("/") ? "/" : "");
    for (String part : name.split("/", -1)) {
      if (!part.isEmpty()) {
        String escaped = HexFormat.of().withPrefix("%").formatHex(array(part));
        path = path.resolve(Path.of(URI.create("file:///" + escaped)).getFileName());
      }
    }
    return path;
  }
}
