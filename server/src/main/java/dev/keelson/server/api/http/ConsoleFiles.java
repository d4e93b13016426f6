package dev.keelson.server.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * The files of the web console, for members and for {@code keelson ui}. Each is read from the class
 * path at its first request. Thread-safe.
 */
public final class ConsoleFiles {
  /** The path of the first page, and the prefix of all other files. */
  public static final String PATH = "/ui/";

  private static final String FOLDER = "dev/keelson/console/";
  private static final String INDEX = "index.html";

  /** Maps further file names to resources in the jars of libraries. */
  private static final String LIBRARIES = "libraries.properties";

  /** No segment begins with a dot, so a name cannot leave the folder. */
  private static final Pattern NAME = Pattern.compile("(?:\\w[\\w.-]*+/)*+\\w[\\w.-]*+");

  private static final int MAX_NAME_LENGTH = 200;

  private static final Pattern IMPORT_MAP =
      Pattern.compile("<script type=\"importmap\">(.*?)</script>", Pattern.DOTALL);

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "txt", "text/plain; charset=utf-8",
          "svg", "image/svg+xml",
          "woff2", "font/woff2");

  private static final String POLICY =
      "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors"
          + " 'none'; require-trusted-types-for 'script'; script-src 'self'";

  private final String folder;
  private final Map<String, Response> files = new ConcurrentHashMap<>();

  /** The response to a GET request. */
  public record Response(
      int status, String contentType, Map<String, String> headers, ByteString body) {}

  public ConsoleFiles() {
    this(FOLDER);
  }

  ConsoleFiles(String folder) {
    this.folder = folder;
  }

  /** Whether this path belongs to the console. */
  public static boolean covers(String path) {
    return path.startsWith(PATH) || path.equals("/ui");
  }

  /**
   * Responds to a GET request for a path that it {@link #covers}.
   *
   * @param ifNoneMatch the request's header; empty if there is none
   */
  public Response get(String path, String ifNoneMatch) {
    if (!path.startsWith(PATH)) {
      // Relative, so that it also works below a proxy's prefix.
      return new Response(302, "", Map.of("Location", "ui/"), ByteString.EMPTY);
    }
    String name = path.equals(PATH) ? INDEX : path.substring(PATH.length());
    var file = files.computeIfAbsent(name, unused -> load(name).orElse(null));
    if (file == null) {
      var missing = HttpReply.notFound();
      return new Response(
          404, missing.contentType(), missing.headers(), ByteString.copyFromUtf8(missing.body()));
    }
    return ifNoneMatch.contains(String.valueOf(file.headers.get("ETag")))
        ? new Response(304, "", file.headers, ByteString.EMPTY)
        : file;
  }

  private Optional<Response> load(String name) {
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    if (type == null || name.length() > MAX_NAME_LENGTH || !NAME.matcher(name).matches()) {
      return Optional.empty();
    }
    try {
      var libraries = new Properties();
      var list = read(folder + LIBRARIES).orElse(ByteString.EMPTY);
      libraries.load(new StringReader(list.toStringUtf8()));
      return read(libraries.getProperty(name, folder + name))
          .map(body -> new Response(200, type, headers(name, body), body));
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read the console's file " + name, e);
    }
  }

  private static Optional<ByteString> read(String resource) throws IOException {
    try (var in = ConsoleFiles.class.getResourceAsStream("/" + resource)) {
      return in == null ? Optional.empty() : Optional.of(ByteString.readFrom(in));
    }
  }

  private static Map<String, String> headers(String name, ByteString body) {
    var importMap = IMPORT_MAP.matcher(name.equals(INDEX) ? body.toStringUtf8() : "");
    // Browsers hash the text after they have normalized its line ends.
    String inline =
        importMap.find()
            ? " 'sha256-%s'"
                .formatted(sha256(importMap.group(1).replace("\r\n", "\n").getBytes(UTF_8)))
            : "";
    var headers = new HashMap<String, String>();
    headers.put("Content-Security-Policy", POLICY + inline);
    headers.put("X-Frame-Options", "DENY");
    headers.put("X-Content-Type-Options", "nosniff");
    headers.put("Referrer-Policy", "same-origin");
    headers.put("Cross-Origin-Resource-Policy", "same-origin");
    // Names do not change with a release, so browsers must revalidate.
    headers.put("Cache-Control", "no-cache");
    headers.put("ETag", '"' + sha256(body.toByteArray()) + '"');
    return Map.copyOf(headers);
  }

  private static String sha256(byte[] bytes) {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
