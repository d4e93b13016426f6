package dev.keelson.server.admin;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import dev.keelson.server.bootstrap.restore.MemberWriter;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.MemberFile;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.state.apply.LogReplay;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.ReclaimPlan;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.Wal;
import dev.keelson.storage.wal.WalConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** Writes a member's data directory from random commands, and keeps a model of their result. */
final class RandomDirectory {
  private static final int KEYS = 500;
  private static final int LEASES = 6;
  private static final List<String> PEER_URLS = List.of("http://127.0.0.1:1");

  final NavigableMap<Bytes, KeyValue> keys = new TreeMap<>();
  final Map<Long, Long> leases = new HashMap<>();
  long revision = 1;
  boolean isAuthEnabled;

  private final Random random;
  private final Shape shape;
  private long term = 1;
  private long commands;
  private int authSteps;

  /**
   * @param hasPeers whether the last entries are not known to be committed
   * @param releasesWal whether the WAL loses the segments that the store contains
   * @param isFlushed whether the store contains all committed entries
   */
  record Shape(boolean hasPeers, boolean releasesWal, boolean isFlushed) {}

  RandomDirectory(Random random, Shape shape) {
    this.random = random;
    this.shape = shape;
  }

  void write(StorageEnvironment tools, Path dataDir) throws IOException {
    var files = DataDirectory.of(tools.disk(), dataDir, Optional.empty());
    var urls = new HashMap<>(Map.of("a", PEER_URLS));
    if (shape.hasPeers) {
      urls.put("b", List.of("http://127.0.0.1:2"));
    }
    var members = ClusterBirth.tableOf(urls, "token");
    long id = ClusterBirth.memberId(PEER_URLS, "token");
    var member = new MemberFile(new ServerIdentity(members.clusterId(), id, 1), "a");
    Path live = StateDirectory.open(tools.disk(), files.store()).live();
    var config = WalConfig.DEFAULT.withAllocationBytes(4096).withSegmentBytes(64 << 10);
    try (var store = MvccStore.open(tools.engines().open(live), StorageEnvironment.UNCACHED);
        var wal = Wal.open(tools.disk(), files.wal(), member.walIdentity(), config)) {
      var _ = MemberWriter.begin(store, members);
      member.write(tools.disk(), files.home());
      files.recordWalCreated();
      for (int rounds = random.nextInt(4, 8); rounds > 0; rounds--) {
        append(wal, rounds > 1 ? 400 : 60);
        LogReplay.run(store, wal, wal.hardState().commit());
        if (rounds > 1 || shape.isFlushed) {
          flush(store, wal);
        }
      }
    }
  }

  private void flush(MvccStore store, Wal wal) throws IOException {
    while (random.nextInt(4) > 0 && store.compactor().step()) {}
    store.flush();
    if (random.nextInt(6) == 0) {
      var _ = store.rewriteFiles(ReclaimPlan.EVERYTHING, true, Long.MAX_VALUE);
    }
    if (shape.releasesWal) {
      wal.release(store.flushedIndex());
    }
  }

  private void append(Wal wal, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      long index = wal.lastIndex() + 1;
      if (shape.hasPeers && random.nextInt(50) == 0) { // a deposed leader's entry
        var put = PutRequest.newBuilder().setKey(key()).setValue(value());
        append(wal, index, Command.newBuilder().setPut(put));
        term++;
      }
      append(wal, index, next());
    }
    wal.sync();
  }

  private void append(Wal wal, long index, Command.Builder command) throws IOException {
    command.setRequestId(++commands).getCallerBuilder().setMember(true);
    var entry =
        new Entry(term, index, EntryType.COMMAND, Bytes.wrap(command.build().toByteArray()));
    long commit = shape.hasPeers ? Math.max(0, index - 3) : index;
    wal.append(List.of(entry), new HardState(term, 0, commit));
  }

  private Command.Builder next() {
    var command = Command.newBuilder();
    long lease = 1L + random.nextInt(LEASES);
    int kind = random.nextInt(1_000);
    if (kind < 4 && authSteps < 3) {
      enableAuth(command);
    } else if (kind < 8) {
      command.getCompactionBuilder().setRevision(revision);
    } else if (kind < 30 && !leases.containsKey(lease)) {
      command.getLeaseGrantBuilder().setLeaseId(lease).setTtlSeconds(7_000 + lease);
      leases.put(lease, 7_000 + lease);
    } else if (kind < 16) {
      command.getLeaseRevocationBuilder().setLeaseId(lease);
      leases.remove(lease);
      revision += keys.values().removeIf(kv -> kv.lease() == lease) ? 1 : 0;
    } else if (kind < 150) {
      command.setDeleteRange(delete());
    } else if (kind < 300) {
      guarded(command);
    } else {
      command.setPut(put(key(), random.nextInt(8) == 0 && leases.containsKey(lease) ? lease : 0));
    }
    return command;
  }

  private void enableAuth(Command.Builder command) {
    var auth = command.getAuthBuilder();
    switch (authSteps++) {
      case 0 -> auth.getUserAddBuilder().setName("root").getOptionsBuilder().setNoPassword(true);
      case 1 -> auth.getUserGrantRoleBuilder().setUser("root").setRole("root");
      default -> auth.getEnableBuilder();
    }
    isAuthEnabled = authSteps == 3;
  }

  /** A put that happens only if the value or revision of another key is as expected. */
  private void guarded(Command.Builder command) {
    var guard = keys.ceilingEntry(WireBytes.of(key()));
    var txn = command.getTxnBuilder();
    if (guard != null) {
      var compare = txn.addCompareBuilder().setKey(WireBytes.of(guard.getKey()));
      if (random.nextBoolean()) {
        compare.setTarget(Compare.CompareTarget.VALUE);
        compare.setValue(WireBytes.of(guard.getValue().value()));
      } else {
        compare.setTarget(Compare.CompareTarget.MOD).setModRevision(guard.getValue().modRevision());
      }
    }
    txn.addSuccessBuilder().setRequestPut(put(key(), 0));
    txn.addFailureBuilder().getRequestPutBuilder().setKey(key()).setValue(value());
  }

  private PutRequest.Builder put(ByteString name, long lease) {
    var key = WireBytes.of(name);
    var value = value();
    var old = keys.get(key);
    revision++;
    long created = old == null ? revision : old.createRevision();
    long version = old == null ? 1 : old.version() + 1;
    keys.put(key, new KeyValue(key, created, revision, version, WireBytes.of(value), lease));
    return PutRequest.newBuilder().setKey(name).setValue(value).setLease(lease);
  }

  private DeleteRangeRequest.Builder delete() {
    var key = key();
    var delete = DeleteRangeRequest.newBuilder().setKey(key);
    var end = key.concat(ByteString.copyFrom(new byte[] {0}));
    if (random.nextInt(5) == 0) {
      end = key.concat(ByteString.copyFromUtf8("4"));
      delete.setRangeEnd(end);
    }
    var deleted = keys.subMap(WireBytes.of(key), WireBytes.of(end));
    revision += deleted.isEmpty() ? 0 : 1;
    deleted.clear();
    return delete;
  }

  /** Some keys are prefixes of others, or binary. The long ones fill several index blocks. */
  private ByteString key() {
    int number = random.nextInt(KEYS);
    var key = ByteString.copyFromUtf8("/registry/pods/" + "namespace/".repeat(6) + number);
    return number % 7 == 0 ? key.concat(ByteString.copyFrom(new byte[] {0, -1})) : key;
  }

  private ByteString value() {
    var value = new byte[random.nextInt(600)];
    random.nextBytes(value);
    return ByteString.copyFrom(value);
  }
}
