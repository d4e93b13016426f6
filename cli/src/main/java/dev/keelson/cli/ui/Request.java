package dev.keelson.cli.ui;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The head of a browser's request. Its text has only printable ASCII characters, so it is safe to
 * forward.
 *
 * @param query without the question mark
 * @param headers by name in any case; repeated ones are joined with commas
 */
record Request(String method, String path, String query, Map<String, String> headers) {
  private static final int MAX_HEAD_BYTES = 64 << 10;
  private static final Pattern REQUEST_LINE =
      Pattern.compile("([A-Z]+) (/[!->@-~]*)(?:\\?([!-~]*))? HTTP/1\\.[01]");
  private static final Pattern HEADER = Pattern.compile("([\\w-]+):(.*)");
  private static final Pattern UNPRINTABLE = Pattern.compile("[^ -~]");

  /**
   * Reads up to the body.
   *
   * @throws ProtocolException if the head is malformed or too large
   */
  static Request read(InputStream in) throws IOException {
    var lines = head(in).split("\r\n", -1);
    var first = REQUEST_LINE.matcher(lines[0]);
    if (!first.matches()) {
      throw new ProtocolException("the request line is malformed");
    }
    var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
    for (int i = 1; i < lines.length; i++) {
      // Cookies of other programs on localhost may have any bytes.
      var header = HEADER.matcher(UNPRINTABLE.matcher(lines[i]).replaceAll("?"));
      if (!header.matches()) {
        throw new ProtocolException("a header is malformed");
      }
      headers.merge(header.group(1), header.group(2).strip(), (one, two) -> one + ", " + two);
    }
    return new Request(
        first.group(1), first.group(2), first.group(3) == null ? "" : first.group(3), headers);
  }

  /** Reads the head of a request or response, and returns it without its last two line ends. */
  static String head(InputStream in) throws IOException {
    var head = new ByteArrayOutputStream();
    int lastFour = 0;
    while (lastFour != 0x0d0a0d0a) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException("the connection was closed");
      }
      if (head.size() == MAX_HEAD_BYTES) {
        throw new ProtocolException("the headers exceed 64 KiB");
      }
      head.write(next);
      lastFour = lastFour << Byte.SIZE | next;
    }
    return head.toString(ISO_8859_1).substring(0, head.size() - Integer.BYTES);
  }

  /** Empty if the request does not have it. */
  String header(String name) {
    return headers.getOrDefault(name, "");
  }

  boolean isWebSocket() {
    return method.equals("GET") && header("Upgrade").equalsIgnoreCase("websocket");
  }
}
