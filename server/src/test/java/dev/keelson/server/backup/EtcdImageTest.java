package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.etcd.store.EtcdLease;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.apply.WireKeyValues;
import dev.keelson.server.state.auth.AuthCodec;
import dev.keelson.server.state.auth.TestStates;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.StoredLease;
import dev.keelson.storage.mvcc.WriteTxn;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import dev.keelson.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a store says of itself, read again from its image. */
@Tag("safety")
class EtcdImageTest {
  private static final KeyRange ALL = new KeyRange.From(Bytes.EMPTY);

  @TempDir private Path folder;

  private final MvccStore store =
      MvccStore.open(
          MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")), MvccConfig.defaults());

  private long index;

  private void commit() {
    store.commitBatch(new LogPosition(1, ++index));
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private EtcdStore image(ReadView view) throws IOException {
    var image = EtcdImage.of(view.content(), bytes -> {});
    var file = folder.resolve("image");
    try (var out = Files.newOutputStream(file)) {
      image.write(out);
    }
    assertThat(Files.size(file)).isEqualTo(image.bytes());
    return EtcdStore.open(file);
  }

  /** Writes, deletes and compacts; versions may be half removed at the end. */
  private void live(Random random) {
    for (int command = 0; command < 120; command++) {
      if (random.nextInt(20) == 0 && store.revision() > Math.max(1, store.compactRevision())) {
        long least = Math.max(1, store.compactRevision() + 1);
        store.scheduleCompaction(least + random.nextLong(store.revision() - least + 1));
      } else {
        write(store.begin(), random);
      }
      commit();
      if (random.nextInt(4) == 0) {
        store.compactor().step(1 + random.nextInt(5));
      }
    }
  }

  private static void write(WriteTxn txn, Random random) {
    for (int change = random.nextInt(4); change >= 0; change--) {
      // Short ones and a few that take several pages.
      var value = new byte[random.nextInt(10) == 0 ? 10_000 : random.nextInt(30)];
      random.nextBytes(value);
      var key = Bytes.wrap(new byte[] {(byte) (0x80 * random.nextInt(2)), (byte) change});
      if (random.nextInt(3) == 0) {
        txn.deleteRange(new KeyRange.Single(key));
      } else {
        txn.put(key, Bytes.wrap(value), random.nextInt(3));
      }
    }
    txn.commit();
  }

  static LongStream seeds() {
    return Seeds.of(EtcdImageTest.class, 8);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyRevisionIsTheSame(long seed) throws IOException {
    live(new Random(seed));
    try (var view = store.openView();
        var image = image(view)) {
      assertThat(image.revision()).isEqualTo(view.revision());
      assertThat(image.compactedRevision()).isEqualTo(Math.max(0, view.compactRevision()));
      var changes = new ArrayList<StoredChange>();
      image.changes(changes::add);
      for (long at = Math.max(1, view.compactRevision()); at <= view.revision(); at++) {
        assertThat(keysAt(at, changes)).as("revision %d", at).isEqualTo(keysAt(at, view));
      }
    }
  }

  /** More than are read at a time. */
  @Test
  void manyChangesAreWhole() throws IOException {
    for (int i = 0; i < 10; i++) {
      var txn = store.begin();
      for (int key = 0; key < 1_000; key++) {
        txn.put(bytes("key" + key), bytes("value" + i), 0);
      }
      txn.commit();
    }
    commit();
    try (var view = store.openView();
        var image = image(view)) {
      var changes = new ArrayList<StoredChange>();
      image.changes(changes::add);
      assertThat(changes).hasSize(10_000);
      assertThat(keysAt(view.revision(), changes)).isEqualTo(keysAt(view.revision(), view));
    }
  }

  private static List<KeyValue> keysAt(long revision, List<StoredChange> changes) {
    var keys = new TreeMap<Bytes, KeyValue>();
    for (var change : changes) {
      if (change.main() <= revision) {
        var key = WireBytes.of(change.keyValue().getKey());
        if (change.delete()) {
          keys.remove(key);
        } else {
          keys.put(key, change.keyValue());
        }
      }
    }
    return List.copyOf(keys.values());
  }

  private static List<KeyValue> keysAt(long revision, ReadView view) {
    var found = (RangeOutcome.Found) view.range(RangeQuery.all(ALL).withRevision(revision));
    return found.kvs().stream().map(WireKeyValues::of).toList();
  }

  @Test
  void leasesUsersRolesAndAlarmsComeAlong() throws IOException {
    store.putLease(new StoredLease(-7, 600, 0, 1));
    store.putLease(new StoredLease(8, 60, 20, 1));
    var auth = TestStates.whereEachReadsItsKey(5, "zoe", "adam");
    store.putMeta(bytes("auth"), AuthCodec.encode(auth));
    var alarm = AlarmMember.newBuilder().setMemberID(3).setAlarm(AlarmType.NOSPACE).build();
    store.putMeta(bytes("alarms"), Bytes.wrap(alarms(alarm)));
    commit();

    try (var view = store.openView();
        var image = image(view)) {
      assertThat(image.revision()).isEqualTo(1);
      assertThat(image.leases())
          .as("with their whole time")
          .containsExactlyInAnyOrder(new EtcdLease(-7, 600, 0), new EtcdLease(8, 60, 0));
      assertThat(image.authEnabled()).isTrue();
      assertThat(image.authRevision()).isEqualTo(5);
      assertThat(image.users())
          .containsExactlyElementsOf(auth.users().values().stream().map(AuthCodec::wireOf).toList())
          .hasSize(2);
      assertThat(image.roles())
          .containsExactlyElementsOf(auth.roles().values().stream().map(AuthCodec::wireOf).toList())
          .hasSize(2);
      assertThat(image.alarms()).containsExactly(alarm);
    }
  }

  private static byte[] alarms(AlarmMember alarm) {
    return dev.keelson.api.command.AlarmTableRecord.newBuilder()
        .addAlarms(alarm)
        .build()
        .toByteArray();
  }

  @Test
  void itIsTheStoreAsItWasWhateverIsWrittenMeanwhile() throws IOException {
    live(new Random(9));
    try (var view = store.openView()) {
      long revision = view.revision();
      var image = EtcdImage.of(view.content(), bytes -> {});
      var before = new ByteArrayOutputStream();
      image.write(before);

      live(new Random(10));
      store.scheduleCompaction(store.revision());
      commit();
      while (store.compactor().step()) {}

      assertThat(store.revision()).isGreaterThan(revision);
      var after = new ByteArrayOutputStream();
      image.write(after);
      assertThat(after.toByteArray()).isEqualTo(before.toByteArray());
    }
  }

  @Test
  void aListenerCanEndItAtAnyChange() {
    live(new Random(11));
    try (var view = store.openView()) {
      assertThatThrownBy(
              () ->
                  EtcdImage.of(
                      view.content(),
                      bytes -> {
                        throw new IOException("enough");
                      }))
          .hasMessage("enough");
    }
  }
}
