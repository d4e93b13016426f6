package dev.keelson.etcd.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.etcd.Samples;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("safety")
@Tag("full")
class BoltWriterTest {
  @TempDir Path folder;

  static LongStream seeds() {
    return Seeds.of(BoltWriterTest.class, 60);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void whatIsWrittenIsRead(long seed) throws IOException {
    var random = new Random(seed);
    var buckets = new ArrayList<Items>();
    for (int bucket = random.nextInt(5); bucket >= 0; bucket--) {
      buckets.add(random(Integer.toString(random.nextInt(1 << 20), 36) + bucket, random));
    }

    checkRead(buckets);
  }

  private static Items random(String name, Random random) {
    Items bucket = Items.of(name);
    int longestKey = random.nextInt(8) == 0 ? 5_000 : 30;
    int count = random.nextInt(new int[] {1, 20, 3_000}[random.nextInt(3)]);
    int longestValue = new int[] {0, 10, 300, count < 100 ? 20_000 : 300}[random.nextInt(4)];
    for (int item = 0; item < count; item++) {
      var key = new byte[1 + random.nextInt(longestKey)];
      var value = new byte[random.nextInt(longestValue + 1)];
      random.nextBytes(key);
      random.nextBytes(value);
      bucket.items().put(key, value);
    }
    return bucket;
  }

  /** Keys of which four fill a branch: so a few leaves more make another level. */
  @Test
  void eachNumberOfLeavesMakesATree() throws IOException {
    for (int leaves = 0; leaves < 140; leaves++) {
      checkRead(List.of(Items.numbered("key", 1_000, leaves, item -> 2_500)));
    }
  }

  @Test
  void aValueLongerThanAPageIsRead() throws IOException {
    int[] sizes = {4_047, 4_048, 4_049, 65_000, 70_000, 3 << 20, 0, 1};

    checkRead(List.of(Items.numbered("key", 17, 40, item -> sizes[item % 8])));
  }

  private void checkRead(List<Items> buckets) throws IOException {
    Path path = Files.write(folder.resolve("written.db"), Items.written(buckets));
    try (BoltFile file = BoltFile.open(path)) {
      assertThat(file.bytes()).isEqualTo(Files.size(path));
      assertThat(file.check(new Ignored())).isEmpty();
      assertThat(file.buckets()).containsExactlyElementsOf(names(buckets));
      for (Items bucket : buckets) {
        Items read = Items.of(bucket.name());
        file.forEach(bucket.name(), read.items()::put);
        assertThat(texts(read)).isEqualTo(texts(bucket));
        assertThat(file.lastKey(bucket.name()).map(HexFormat.of()::formatHex).orElse(""))
            .isEqualTo(lastKey(bucket));
      }
      Branches.check(path);
    }
  }

  private static String lastKey(Items bucket) {
    return bucket.items().isEmpty() ? "" : HexFormat.of().formatHex(bucket.items().lastKey());
  }

  private static List<String> names(List<Items> buckets) {
    return buckets.stream().map(Items::name).sorted().toList();
  }

  private static List<String> texts(Items bucket) {
    return bucket.items().entrySet().stream()
        .map(
            (Map.Entry<byte[], byte[]> item) ->
                HexFormat.of().formatHex(item.getKey()) + "=" + Arrays.hashCode(item.getValue()))
        .toList();
  }

  /** The smallest sample was written by hand after the format, its digest included. */
  @Test
  void theWorkedExampleIsTheSameByteForByte() throws IOException {
    byte[] sample = Samples.snapshot("tiny");
    var key = Items.of("key");
    key.items()
        .put(
            HexFormat.of().parseHex("00000000000000025f0000000000000000"),
            HexFormat.of().parseHex("0a03666f6f1002180220012a03626172"));
    key.items()
        .put(
            HexFormat.of().parseHex("00000000000000035f000000000000000074"),
            HexFormat.of().parseHex("0a03666f6f"));

    assertThat(Items.written(List.of(Items.of("meta"), key)))
        .isEqualTo(Arrays.copyOf(sample, sample.length - 32));
  }

  @Test
  void keysThatDoNotAscendAreRefused() {
    BucketContent bucket =
        new BucketContent() {
          @Override
          public String name() {
            return "key";
          }

          @Override
          public void forEach(ItemConsumer items) throws IOException {
            items.item("b".getBytes(StandardCharsets.UTF_8), new byte[0]);
            items.item("a".getBytes(StandardCharsets.UTF_8), new byte[0]);
          }
        };

    assertThatThrownBy(
            () -> BoltWriter.measured(List.of(bucket)).write(OutputStream.nullOutputStream()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("the keys of bucket key are not in ascending order");
  }

  @Test
  void aBucketThatChangesBetweenThePassesIsRefused() throws IOException {
    Items bucket = Items.numbered("key", 17, 10, item -> 1_000);
    BoltWriter writer = BoltWriter.measured(List.of(bucket));
    bucket.items().clear();

    assertThatThrownBy(() -> writer.write(OutputStream.nullOutputStream()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("bucket key changed after it was measured");
  }
}
