package dev.keelson.etcd.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.etcd.Samples;
import dev.keelson.etcd.bolt.BoltException;
import dev.keelson.etcd.bolt.BoltWriter;
import dev.keelson.etcd.bolt.BucketContent;
import dev.keelson.etcd.bolt.ItemConsumer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Files of real etcd are read to exactly what is in them. */
class EtcdStoreTest {
  static final List<String> SNAPSHOTS = Samples.SNAPSHOTS;
  static final List<String> DIRECTORIES = Samples.DIRECTORIES;

  /** Rows that the store tells in other ways, or not at all. */
  private static final Predicate<String> OTHERS =
      Pattern.compile("\"t\":\"(?:meta|cluster|filler)\"").asPredicate();

  @TempDir Path folder;

  @ParameterizedTest
  @FieldSource("SNAPSHOTS")
  void itReadsSnapshots(String name) throws IOException {
    check(Samples.snapshot(name, folder), Samples.lines(name + ".jsonl"));
  }

  @ParameterizedTest
  @FieldSource("DIRECTORIES")
  void itReadsDatabasesOfMembers(String name) throws IOException {
    Path file = Samples.directory(name, folder).resolve(Path.of("member", "snap", "db"));

    check(file, Samples.lines(name + ".db-alone.jsonl"));
  }

  @Test
  void keyOfAChangeDoesNotRetainItsValue() throws IOException {
    var keys = new ArrayList<ByteString>();
    for (String name : SNAPSHOTS) {
      try (var store = EtcdStore.open(Samples.snapshot(name, folder))) {
        store.changes(change -> keys.add(change.keyValue().getKey()));
      }
    }

    // A view of a larger array has another class than a copy.
    var copy = ByteString.copyFromUtf8("key");
    assertThat(keys).isNotEmpty().allSatisfy(key -> assertThat(key).hasSameClassAs(copy));
  }

  private static void check(Path file, List<String> expected) throws IOException {
    try (EtcdStore store = EtcdStore.open(file)) {
      assertThat(Rows.of(store)).isEqualTo(expected.stream().filter(OTHERS.negate()).toList());
      assertThat(store.consistentIndex()).isEqualTo(number(expected, "consistent_index"));
      assertThat(store.compactedRevision()).isEqualTo(number(expected, "scheduledCompactRev"));
      assertThat(store.storageVersion()).isEqualTo(meta(expected, "storageVersion"));
    }
  }

  private static long number(List<String> rows, String name) {
    String number = meta(rows, name);
    return number.isEmpty() ? 0 : Long.parseLong(number);
  }

  private static String meta(List<String> rows, String name) {
    String start = "{\"t\":\"meta\",\"name\":\"" + name + "\",\"value\":";
    return rows.stream()
        .filter(row -> row.startsWith(start))
        .map(row -> row.substring(start.length(), row.length() - 1).replace("\"", ""))
        .findFirst()
        .orElse("");
  }

  @Test
  void aCompactionTellsTheRevisionWhenNoChangeIsLeft() throws IOException {
    assertThat(revision("tail-3.4.16")).isEqualTo(6);
    assertThat(revision("tail-3.7.1")).isEqualTo(6);
    assertThat(revision("empty-3.7.1")).isEqualTo(1);
    assertThat(revision("bumped-3.7.1")).isEqualTo(1021);
    assertThat(revision("full-3.6.14")).isEqualTo(20);
  }

  private long revision(String name) throws IOException {
    try (EtcdStore store = EtcdStore.open(Samples.snapshot(name, folder))) {
      return store.revision();
    }
  }

  @ParameterizedTest
  @FieldSource("SNAPSHOTS")
  void whatIsWrittenFromAStoreIsTheSameStore(String name) throws IOException {
    Path copy = folder.resolve("copy.db");
    try (EtcdStore store = EtcdStore.open(Samples.snapshot(name, folder))) {
      var writer = BoltWriter.measured(EtcdBuckets.of(new ChangesBucket(store), store.state()));
      try (var out = Files.newOutputStream(copy)) {
        writer.write(out);
      }
      assertThat(copy).hasSize(writer.bytes());
      try (EtcdStore written = EtcdStore.open(copy)) {
        var rows = Rows.of(store);
        rows.removeIf(row -> row.startsWith("{\"t\":\"member\""));
        assertThat(Rows.of(written)).isEqualTo(rows);
        assertThat(written.revision()).isEqualTo(store.revision());
        assertThat(written.compactedRevision()).isEqualTo(store.compactedRevision());
      }
    }
  }

  @Test
  void aDatabaseOfAnotherProgramIsRefused() throws IOException {
    Path file = folder.resolve("other.db");
    try (var out = Files.newOutputStream(file)) {
      BoltWriter.measured(List.of()).write(out);
    }

    assertThatThrownBy(() -> EtcdStore.open(file))
        .isInstanceOf(BoltException.class)
        .hasMessage(file + ": directory: no bucket \"key\": not an etcd database");
  }

  /** The history, encoded change by change. */
  private record ChangesBucket(EtcdStore source) implements BucketContent {
    @Override
    public String name() {
      return EtcdBuckets.KEY;
    }

    @Override
    public void forEach(ItemConsumer items) throws IOException {
      source.changes(
          change ->
              items.item(
                  new ChangeKey(change.main(), change.sub(), change.delete()).encoded(),
                  change.keyValue().toByteArray()));
    }
  }
}
