package dev.keelson.etcd.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.keelson.etcd.Samples;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file that is no sound database is refused, with the place and the reason. */
@Tag("full")
class BoltFileDamageTest {
  private static final int PAGE = 4096;

  @TempDir Path folder;
  private Path file;

  @BeforeEach
  void name() {
    file = folder.resolve("snapshot.db");
  }

  private void refuses(byte[] content, String why) throws IOException {
    Files.write(file, content);
    assertThatThrownBy(this::read).isInstanceOf(BoltException.class).hasMessage(file + ": " + why);
  }

  private List<String> read() throws IOException {
    try (BoltFile database = BoltFile.open(file)) {
      return database.check(new Ignored());
    }
  }

  @Test
  void whatIsNoDatabaseIsRefused() throws IOException {
    String why = "start: no valid meta page: not an etcd database";
    refuses(new byte[0], why);
    refuses("hello".getBytes(StandardCharsets.UTF_8), why);
    refuses(new byte[1 << 20], why);
    var noise = new byte[1 << 20];
    new Random(1).nextBytes(noise);
    refuses(noise, why);
  }

  @Test
  void aCutFileIsRefusedWhereverItIsCut() throws IOException {
    byte[] whole = Samples.snapshot("full-3.7.1");
    int database = whole.length - 32;
    for (int bytes = 2 * PAGE; bytes < database; bytes += 37 * PAGE + 11) {
      refuses(
          Arrays.copyOf(whole, bytes),
          "end: the file is truncated: found " + bytes + " of " + database + " bytes");
    }
    Files.write(file, Arrays.copyOf(whole, database));
    assertThat(read()).isEmpty();
  }

  /**
   * One of the two meta pages is enough; the one with the older state has the same content here.
   */
  @Test
  void aDamagedMetaPageIsReplacedByTheOther() throws IOException {
    for (int page : new int[] {0, 1}) {
      byte[] bytes = Samples.snapshot("tiny");
      bytes[page * PAGE + 20] ^= 1;
      Files.write(file, bytes);
      assertThat(read()).isEmpty();
    }
  }

  /** In pages of the sample {@code tiny}: 3 is the directory, 4 bucket key, 5 bucket meta. */
  @Test
  void eachDamageIsNamed() throws IOException {
    refuses(tiny(4 * PAGE, 9), "page 4: the header belongs to page 9");
    refuses(tiny(4 * PAGE + 8, 4), "page 4: page type 0x04, expected a leaf or branch");
    refuses(tiny(4 * PAGE + 10, 255), "page 4: item 0 has no valid key");
    refuses(
        tiny(4 * PAGE + 12, 2), "page 4: an overflow of 2 pages extends past the end of the file");
    refuses(tiny(4 * PAGE + 20, 0), "page 4: item 0 has no valid key");
    refuses(tiny(4 * PAGE + 30, 1), "page 4: item 0 does not fit in the page");
    refuses(tiny(4 * PAGE + 55, 4), "page 4: the keys are not in ascending order");
    refuses(tiny(3 * PAGE + 51, 3), "page 3: page 3 is referenced twice");
    refuses(tiny(3 * PAGE + 51, 77), "page 77: out of range: the file has pages 2 to 5");
    refuses(tiny(3 * PAGE + 16, 0), "page 3: an entry of the root bucket is not a bucket");
  }

  private static byte[] tiny(int at, int value) throws IOException {
    byte[] bytes = Samples.snapshot("tiny");
    bytes[at] = (byte) value;
    return bytes;
  }

  @Test
  void pagesThatNothingHoldsAreFound() throws IOException {
    byte[] bytes = Samples.snapshot("tiny");
    // The freelist gets page 4, which a bucket has; and no bucket is left that has page 5.
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putShort(2 * PAGE + 10, (short) 1);
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putLong(2 * PAGE + 16, 4);
    bytes[3 * PAGE + 10] = 1;
    Files.write(file, bytes);

    assertThat(read()).containsExactly("page 4: reachable freed", "page 5: unreachable unfreed");
  }

  /** Each file is read, or refused for a reason: nothing else is thrown, and nothing hangs. */
  @Test
  void changedBytesNeverDoMoreThanRefuse() throws IOException {
    byte[] tree = Items.written(List.of(Items.numbered("key", 400, 300, item -> item % 500)));
    List<byte[]> sources = List.of(tree, Samples.snapshot("tiny"), Samples.snapshot("empty-3.7.1"));
    var random = new Random(18);
    int refused = 0;
    for (int round = 0; round < 3_000; round++) {
      byte[] bytes = sources.get(round % sources.size()).clone();
      for (int change = random.nextInt(4); change >= 0; change--) {
        change(bytes, random);
      }
      Files.write(file, bytes);
      refused += assertTimeoutPreemptively(Duration.ofSeconds(10), this::isRefused) ? 1 : 0;
    }
    assertThat(refused).isGreaterThan(500);
  }

  /** Mostly where numbers are: in the first bytes of a page, behind the meta pages. */
  private static void change(byte[] bytes, Random random) {
    int page = 2 + random.nextInt(Math.min(bytes.length / PAGE - 2, 60));
    int within = random.nextInt(random.nextBoolean() ? 64 : PAGE);
    int[] values = {0, 1, 0x7F, 0x80, 0xFF, random.nextInt(256)};
    bytes[page * PAGE + within] = (byte) values[random.nextInt(values.length)];
  }

  private boolean isRefused() throws IOException {
    try {
      return !read().isEmpty();
    } catch (BoltException e) {
      assertThat(e.place()).isNotEmpty();
      assertThat(e.reason()).isNotEmpty();
      return true;
    }
  }
}
