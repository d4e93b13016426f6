package dev.keelson.server.backup.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.keelson.machine.time.Clock;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.support.age.Identities;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever a server responds, a call returns the exact result or throws an IOException. */
@Tag("full")
@Tag("safety")
class MisbehavingBucketTest {
  private static final int MAX_HEAP_BYTES = 100_000;
  private static final String TOKEN = "<NextContinuationToken>.*</NextContinuationToken>";
  private static final String ENTRY = "(<Contents>.*?</Contents>)";

  private static final List<UnaryOperator<String>> PAGE_FAULTS =
      List.of(
          page -> page.replaceAll(TOKEN, ""),
          page -> page.replaceAll(TOKEN, "<NextContinuationToken/>"),
          page -> page.replaceAll(TOKEN, "<NextContinuationToken>a/x10</NextContinuationToken>"),
          page -> page.replaceFirst(ENTRY, "$1$1"),
          page -> page.replaceFirst(ENTRY + ENTRY, "$2$1"),
          page -> page.replaceFirst("<Key>a/x", "<Key>a/y"),
          page -> page.replaceFirst("<Key>.*?</Key>", ""),
          page -> page.replaceFirst("<Size>.*?</Size>", ""),
          page -> page.replaceFirst("<Size>", "<Size>-"),
          page -> page.replaceFirst("<LastModified>.*?</LastModified>", ""),
          page -> page.replaceFirst("<IsTruncated>.*</IsTruncated>", ""),
          page -> page.substring(0, page.length() / 2),
          _ -> "<a>".repeat(45_000) + "</a>".repeat(45_000));

  private final S3Double server = new S3Double();
  private final byte[] content = new byte[20_000];
  private final List<String> expected = new ArrayList<>();
  private final S3Bucket bucket = bucket(() -> 0);

  MisbehavingBucketTest() throws IOException {
    new Random(1).nextBytes(content);
    for (int i = 10; i < 17; i++) {
      server.objects().put("backups/a/x" + i, content);
      expected.add("x" + i + " " + content.length);
    }
    server.pageSize = 3;
  }

  private S3Bucket bucket(Clock clock) {
    var location = new BackupLocation.Bucket("backups", "a/");
    return new S3Bucket(location, server::client, Identities.NONE, clock, MAX_HEAP_BYTES);
  }

  private List<String> list() throws IOException {
    return bucket.list("x").stream().map(file -> file.name() + " " + file.bytes()).toList();
  }

  private static byte[] read(S3Bucket from) throws IOException {
    try (var in = from.read("x10")) {
      return in.readAllBytes();
    }
  }

  static LongStream seeds() {
    return Seeds.of(MisbehavingBucketTest.class, 1, 10);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void resultIsExactOrAnError(long seed) throws IOException {
    var random = new Random(new SplittableRandom(seed).nextLong());
    server.listings =
        page ->
            random.nextInt(4) == 0
                ? PAGE_FAULTS.get(random.nextInt(PAGE_FAULTS.size())).apply(page)
                : page;
    server.fault = call -> call.getRequestURI().getQuery() == null && download(call, random);
    for (int round = 0; round < 40; round++) {
      server.versionOne = random.nextBoolean();
      try {
        if (random.nextBoolean()) {
          assertThat(list()).containsExactlyInAnyOrderElementsOf(expected);
        } else {
          assertThat(read(bucket)).isEqualTo(content);
        }
      } catch (IOException e) {
        assertThat(e).hasMessageStartingWith("s3://backups/a/");
      }
    }

    server.listings = page -> page;
    server.fault = _ -> false;
    assertThat(list()).isEqualTo(expected);
    assertThat(read(bucket)).isEqualTo(content);
  }

  /** Sends any range, with or without its length. The headers describe that range truthfully. */
  private boolean download(HttpExchange call, Random random) throws IOException {
    String range = call.getRequestHeaders().getFirst("Range");
    int wanted = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
    int from = random.nextInt(4) == 0 ? random.nextInt(2) * random.nextInt(content.length) : wanted;
    int to = random.nextInt(4) == 0 ? random.nextInt(from, content.length) + 1 : content.length;
    boolean whole = to - from == content.length;
    if (!whole) {
      call.getResponseHeaders()
          .add("Content-Range", "bytes %d-%d/%d".formatted(from, to - 1, content.length));
    }
    call.sendResponseHeaders(whole ? 200 : 206, random.nextInt(4) == 0 ? 0 : to - from);
    call.getResponseBody()
        .write(content, from, random.nextBoolean() ? to - from : random.nextInt(to - from));
    call.getResponseBody().flush();
    return true;
  }

  @Test
  void listingContinuesWithVersionOne() throws IOException {
    server.versionOne = true;

    assertThat(list()).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void endlessListingIsAnError(int keysPerPage) {
    var next = new AtomicInteger();
    server.listings =
        _ -> {
          var page = new StringBuilder("<R><IsTruncated>true</IsTruncated>");
          for (int i = 0; i < keysPerPage; i++) {
            page.append("<Contents><Key>a/x" + next.incrementAndGet());
            page.append("</Key><Size>1</Size></Contents>");
          }
          return "%s<NextContinuationToken>%d</NextContinuationToken></R>"
              .formatted(page, next.incrementAndGet());
        };

    assertThatThrownBy(this::list)
        .hasMessageContaining(keysPerPage == 0 ? "does not end" : "too large for the heap");
  }

  /** A gigabyte stands for a body without an end. */
  private void sendEndlessBody(int status, long length) {
    server.fault =
        call -> {
          if (status == 200 && length == 0 && call.getRequestURI().getQuery() != null) {
            return false;
          }
          call.sendResponseHeaders(status, length);
          byte[] block = "<a>text</a>".repeat(10_000).getBytes(UTF_8);
          for (int i = 0; i < 10_000; i++) {
            call.getResponseBody().write(block);
          }
          return true;
        };
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 403})
  void hugeResponseIsAnError(int status) {
    sendEndlessBody(status, 1L << 40);

    assertThatThrownBy(this::list).hasMessageContaining("is too large");
    assertThatThrownBy(() -> read(bucket)).message().containsAnyOf("too large", "the limit is");
  }

  @Test
  void objectWithoutALengthEndsAtItsListedSize() throws IOException {
    sendEndlessBody(200, 0);

    assertThat(read(bucket)).hasSameSizeAs(content);
  }

  @Test
  void slowDownloadIsAnError() throws IOException {
    var nanos = new AtomicLong();
    try (var slow = bucket(() -> nanos.addAndGet(TimeUnit.SECONDS.toNanos(50)));
        var in = slow.read("x10")) {
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 100; i++) {
                  var _ = in.read();
                }
              })
          .hasMessageContaining("too slow");
    }
  }

  @AfterEach
  void close() {
    bucket.close();
    server.close();
  }
}
