package dev.keelson.server.backup.s3;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.utils.Md5Utils;

/** The calls of S3 that backups need, on loopback and in memory. It believes every signature. */
final class S3Double implements AutoCloseable {
  /** When all objects were written. */
  static final Instant WRITTEN = Instant.parse("2026-01-02T03:04:05Z");

  private static final InetSocketAddress LOOPBACK =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final int PARTIAL = 206;
  private static final int BAD_REQUEST = 400;
  private static final int OK = 200;
  private static final int NO_CONTENT = 204;
  private static final int NOT_FOUND = 404;

  /** Runs before each response, with the path of the request. */
  volatile Consumer<String> onRequest = _ -> {};

  /** If present, the response to every request, as from a server that is not S3. */
  volatile Optional<String> webPage = Optional.empty();

  volatile int pageSize = 1_000;

  /** Whether it has only version 1 of ListObjects. */
  volatile boolean versionOne;

  /** Changes each page of a listing. */
  volatile UnaryOperator<String> listings = page -> page;

  /** Gets each request first. */
  volatile Fault fault = _ -> false;

  /** Returns whether it has responded. */
  @FunctionalInterface
  interface Fault {
    boolean respond(HttpExchange call) throws IOException;
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private final SortedMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  private final SortedMap<Integer, byte[]> parts = new ConcurrentSkipListMap<>();
  private volatile int refusalStatus;
  private volatile String refusalCode = "";

  private final Set<String> uploads = new ConcurrentSkipListSet<>();
  private final AtomicInteger breaks = new AtomicInteger();
  private volatile int bytesBeforeBreak;
  private volatile boolean ignoringRanges;
  private volatile Headers lastHeaders = new Headers();

  S3Double() throws IOException {
    this(HttpServer.create(LOOPBACK, 0));
  }

  S3Double(SSLContext tls) throws IOException {
    this(secure(tls));
  }

  private S3Double(HttpServer server) {
    this.server = server;
    server.createContext("/", this::answer);
    server.setExecutor(threads);
    server.start();
  }

  private static HttpServer secure(SSLContext tls) throws IOException {
    var secure = HttpsServer.create(LOOPBACK, 0);
    secure.setHttpsConfigurator(new HttpsConfigurator(tls));
    return secure;
  }

  String url() {
    String scheme = server instanceof HttpsServer ? "https" : "http";
    return scheme + "://127.0.0.1:" + server.getAddress().getPort();
  }

  String lastHeader(String name) {
    return String.valueOf(lastHeaders.getFirst(name));
  }

  /** The paths of multipart uploads that were neither completed nor aborted. */
  Set<String> uploads() {
    return uploads;
  }

  /** Closes the connection of the next downloads after so many bytes. */
  void breakDownloads(int times, int afterBytes) {
    bytesBeforeBreak = afterBytes;
    breaks.set(times);
  }

  void ignoreRanges(boolean ignore) {
    ignoringRanges = ignore;
  }

  /** Never looks for credentials anywhere. */
  S3Client client() {
    return LoopbackClient.of(url(), "key", "secret");
  }

  /** By path, which begins with the bucket. */
  SortedMap<String, byte[]> objects() {
    return objects;
  }

  /** Of uploads that were neither finished nor given up. */
  int openParts() {
    return parts.size();
  }

  void refuse(int status, String code) {
    refusalCode = code;
    refusalStatus = status;
  }

  private void answer(HttpExchange call) throws IOException {
    try (call) {
      byte[] body = call.getRequestBody().readAllBytes();
      String path = call.getRequestURI().getPath().substring(1);
      var query = query(call.getRequestURI());
      lastHeaders = call.getRequestHeaders();
      onRequest.accept(path);
      if (fault.respond(call)) {
        return;
      }
      if (webPage.isPresent()) {
        send(call, OK, webPage.get());
        return;
      }
      if (refusalStatus != 0) {
        send(call, refusalStatus, "<Error><Code>" + refusalCode + "</Code></Error>");
        return;
      }
      switch (call.getRequestMethod()) {
        case "PUT" -> put(call, path, query, body);
        case "POST" -> post(call, path, query);
        case "DELETE" -> {
          if (query.containsKey("uploadId")) {
            parts.clear();
            uploads.remove(path);
          } else {
            objects.remove(path);
          }
          call.sendResponseHeaders(NO_CONTENT, -1);
        }
        default -> get(call, path, query);
      }
    }
  }

  private static Map<String, String> query(URI uri) {
    var query = new TreeMap<String, String>();
    if (uri.getQuery() != null) {
      for (String pair : uri.getQuery().split("&", -1)) {
        int equals = pair.indexOf('=');
        query.put(
            equals < 0 ? pair : pair.substring(0, equals),
            equals < 0 ? "" : pair.substring(equals + 1));
      }
    }
    return query;
  }

  private void put(HttpExchange call, String path, Map<String, String> query, byte[] body)
      throws IOException {
    // As in a bucket with Object Lock.
    if (!Md5Utils.md5AsBase64(body).equals(call.getRequestHeaders().getFirst("Content-MD5"))) {
      send(call, BAD_REQUEST, "<Error><Code>InvalidRequest</Code><Message>MD5</Message></Error>");
      return;
    }
    String number = query.get("partNumber");
    if (number == null) {
      objects.put(path, body);
    } else {
      parts.put(Integer.parseInt(number), body);
    }
    call.getResponseHeaders().add("ETag", "\"tag\"");
    send(call, OK, "");
  }

  private void post(HttpExchange call, String path, Map<String, String> query) throws IOException {
    if (query.containsKey("uploads")) {
      uploads.add(path);
      send(
          call,
          OK,
          "<InitiateMultipartUploadResult><UploadId>one</UploadId>"
              + "</InitiateMultipartUploadResult>");
      return;
    }
    uploads.remove(path);
    var whole = new ByteArrayOutputStream();
    parts.values().forEach(whole::writeBytes);
    parts.clear();
    objects.put(path, whole.toByteArray());
    send(
        call,
        OK,
        "<CompleteMultipartUploadResult><ETag>tag</ETag></CompleteMultipartUploadResult>");
  }

  private void get(HttpExchange call, String path, Map<String, String> query) throws IOException {
    if (query.containsKey("uploads")) {
      String found =
          uploads.stream()
              .map(upload -> upload.substring(upload.indexOf('/') + 1))
              .filter(key -> key.startsWith(query.getOrDefault("prefix", "")))
              .map(key -> "<Upload><Key>" + key + "</Key><UploadId>one</UploadId></Upload>")
              .collect(Collectors.joining());
      send(call, OK, "<ListMultipartUploadsResult>" + found + "</ListMultipartUploadsResult>");
      return;
    }
    if (query.containsKey("delimiter")) {
      send(call, OK, listings.apply(list(path.replaceAll("/$", "") + "/", query)));
      return;
    }
    byte[] object = objects.get(path);
    if (object == null) {
      send(call, NOT_FOUND, "<Error><Code>NoSuchKey</Code><Message>none</Message></Error>");
      return;
    }
    String range = ignoringRanges ? null : call.getRequestHeaders().getFirst("Range");
    int from = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
    if (range != null) {
      call.getResponseHeaders()
          .add("Content-Range", "bytes %d-%d/%d".formatted(from, object.length - 1, object.length));
    }
    call.getResponseHeaders().add("ETag", "\"" + Arrays.hashCode(object) + "\"");
    int rest = object.length - from;
    call.sendResponseHeaders(range == null ? OK : PARTIAL, rest);
    boolean broken = breaks.getAndDecrement() > 0 && bytesBeforeBreak < rest;
    call.getResponseBody().write(object, from, broken ? bytesBeforeBreak : rest);
    call.getResponseBody().flush();
  }

  private String list(String bucket, Map<String, String> query) {
    String prefix = bucket + query.getOrDefault("prefix", "");
    String after = query.get(versionOne ? "marker" : "continuation-token");
    var keys =
        objects.tailMap(after == null ? prefix : bucket + after + "\0").entrySet().stream()
            .takeWhile(object -> object.getKey().startsWith(prefix))
            .limit(pageSize + 1L)
            .toList();
    var xml = new StringBuilder("<ListBucketResult>");
    String key = "";
    for (var object : keys.subList(0, Math.min(keys.size(), pageSize))) {
      key = object.getKey().substring(bucket.length());
      xml.append(
          "<Contents><Key>%s</Key><Size>%d</Size><LastModified>%s</LastModified></Contents>"
              .formatted(key, object.getValue().length, WRITTEN));
    }
    if (keys.size() > pageSize && !versionOne) {
      xml.append("<NextContinuationToken>" + key + "</NextContinuationToken>");
    }
    return xml + "<IsTruncated>" + (keys.size() > pageSize) + "</IsTruncated></ListBucketResult>";
  }

  private static void send(HttpExchange call, int status, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    call.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    call.getResponseBody().write(body);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
