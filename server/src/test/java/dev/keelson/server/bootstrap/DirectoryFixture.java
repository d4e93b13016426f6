package dev.keelson.server.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.MemberChange;
import dev.keelson.api.command.Recovery;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.etcd.Samples;
import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.replication.transport.SnapshotSink;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import dev.keelson.storage.snapshot.Checkpoint;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.Wal;
import dev.keelson.storage.wal.WalConfig;
import dev.keelson.storage.wal.WalIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Builds the data directory of member a, in a cluster with b and c. Marker files are written as raw
 * bytes, so that the fixtures also pin their names and formats.
 */
public record DirectoryFixture(Disk disk, EngineFactory engines, Path root) {
  static final String TOKEN = "etcd-cluster";
  static final long INCARNATION = 0xa1;
  static final MemberTable INITIAL = initial("a", "b", "c");
  static final long ID = id("a");
  static final long SUCCESSOR = Lineage.next(ID, true, 1L << 40);
  static final MemberTable RUNNING = started(INITIAL);

  /** The last entry is only in the WAL. */
  static final LogPosition APPLIED = new LogPosition(2, 2);

  static final long LAST_INDEX = 3;

  /** Creates one directory state. */
  @FunctionalInterface
  public interface Setup {
    void create(DirectoryFixture fixture) throws IOException;
  }

  /** All states by name. */
  public static Map<String, Setup> states() {
    var states = new LinkedHashMap<String, Setup>();
    states.put("missing", _ -> {});
    states.put("empty volume", f -> f.write("lost+found/x", ""));
    states.put("other files", f -> f.write("member/thesis.tex", "precious"));
    states.put("interrupted before MEMBER", f -> f.write("member/MEMBER.new", "keel"));
    states.put("interrupted after MEMBER", f -> f.memberFile(f.home(), INITIAL, INCARNATION));
    states.put("member", DirectoryFixture::member);
    states.put("only member", f -> f.member(started(initial("a"))));
    states.put("first layout", f -> f.create(f.dataDir(), f.dataDir().resolve("wal"), RUNNING, 1));
    states.put("restored", f -> f.restored(INITIAL));
    states.put("restored alone", f -> f.restored(initial("a")));
    states.put("removed", f -> f.member(RUNNING.without(ID)));
    states.put("replaced in its store", f -> f.member(replaced()));
    states.put("rejoining", DirectoryFixture::rejoining);
    states.put("forced, members added since", f -> f.member().write("member/FORCED", ""));
    states.put("snapshot half installed", DirectoryFixture::halfInstalled);
    addDamage(states);
    addExclusions(states);
    addImports(states);
    return states;
  }

  private static void addDamage(Map<String, Setup> states) {
    states.put("corrupt MEMBER", f -> f.member().write("member/MEMBER", "keelson-member 1\nx\n"));
    states.put("newer MEMBER", f -> f.member().write("member/MEMBER", "keelson-member 2\n"));
    states.put("MEMBER lost", f -> f.member().delete("member/MEMBER"));
    states.put("corrupt PEERS", f -> f.member().write("member/PEERS", "x"));
    states.put("diverged", f -> f.member().write("member/DIVERGED", "the hash differs"));
    states.put(
        "only member, diverged",
        f -> f.member(started(initial("a"))).write("member/DIVERGED", "the hash differs"));
    states.put("WAL lost", f -> f.member().delete("member/wal"));
    states.put(
        "WAL lost, released without its marker",
        f -> f.member().delete("member/wal").delete("member/MEMBER.wal-created"));
    states.put("WAL lost before the first flush, without its marker", DirectoryFixture::unflushed);
    states.put("store lost", f -> f.member().delete("member/state"));
    states.put("CURRENT lost", f -> f.member().delete("member/state/CURRENT"));
    states.put("separate WAL", DirectoryFixture::separateWal);
    states.put(
        "separate WAL, WAL volume missing", f -> f.separateWal().disk.deleteTree(f.walDir()));
    states.put("separate WAL, data volume missing", f -> f.separateWal().delete("member"));
    states.put("separate WAL of its successor", f -> f.separateWal().walOf(SUCCESSOR));
    states.put("separate WAL of another member", f -> f.separateWal().walOf(id("b")));
  }

  private static void addExclusions(Map<String, Setup> states) {
    for (String state :
        List.of(
            "REMOVED",
            "FALSE_START",
            "REPLACED",
            "OLD_COPY",
            "SUPERSEDED",
            "CONFLICT",
            "FORKED",
            "ONLY_COPY")) {
      states.put("excluded " + state, f -> f.member().excluded(state));
    }
    states.put(
        "excluded FALSE_START, no client writes",
        f -> f.create(f.home(), f.home().resolve("wal"), INITIAL, 0).excluded("FALSE_START"));
    states.put(
        "excluded by the second release",
        f -> f.create(f.home(), f.home().resolve("wal"), INITIAL, 0).write("member/REFUSED", ""));
    states.put(
        "excluded CONFLICT, alone", f -> f.member(started(initial("a"))).excluded("CONFLICT"));
    states.put("excluded ONLY_COPY while installing", f -> f.halfInstalled().excluded("ONLY_COPY"));
    states.put("excluded FORKED, then recovered", f -> f.member().excluded("FORKED").recovered());
  }

  private static void addImports(Map<String, Setup> states) {
    states.put("etcd", DirectoryFixture::etcd);
    states.put("etcd, imported before", f -> f.etcd().write("member.etcd/snap/db", ""));
    states.put("only member.etcd", f -> f.write("member.etcd/snap/db", ""));
    states.put("interrupted restore", f -> f.write("member.part/LOCK", ""));
    states.put(
        "interrupted import",
        f -> {
          Path part = f.dataDir().resolve("member.part");
          f.create(part, part.resolve("wal"), started(initial("a")), 1)
              .write("member.etcd/snap/db", "");
        });
  }

  static String url(String name) {
    return "http://127.0.0." + (name.charAt(0) - 'a' + 1) + ":2380";
  }

  static long id(String name) {
    return ClusterBirth.memberId(List.of(url(name)), TOKEN);
  }

  static MemberTable initial(String... names) {
    var urls = new TreeMap<String, List<String>>();
    Stream.of(names).forEach(name -> urls.put(name, List.of(url(name))));
    return ClusterBirth.tableOf(urls, TOKEN);
  }

  /** The table after these members have published their names. */
  static MemberTable started(MemberTable table, String... names) {
    for (String name : names.length == 0 ? List.of("a", "b", "c") : List.of(names)) {
      if (table.find(id(name)).isPresent()) {
        table =
            table.with(
                new Member(id(name), name, List.of(url(name)), List.of(), false, INCARNATION));
      }
    }
    return table;
  }

  static MemberTable replaced() {
    return RUNNING
        .without(ID)
        .with(new Member(SUCCESSOR, "a", List.of(url("a")), List.of(), false, 7));
  }

  public Path dataDir() {
    return root.resolve("data");
  }

  public Path walDir() {
    return root.resolve("wal");
  }

  private Path home() {
    return dataDir().resolve("member");
  }

  private DirectoryFixture member() throws IOException {
    return member(RUNNING);
  }

  private DirectoryFixture member(MemberTable members) throws IOException {
    return create(home(), home().resolve("wal"), members, 1).write("member/MEMBER.wal-created", "");
  }

  private DirectoryFixture separateWal() throws IOException {
    return create(home(), walDir(), RUNNING, 1)
        .write("member/MEMBER.wal-created", "")
        .write("member/MEMBER.log-elsewhere", "");
  }

  private DirectoryFixture create(Path home, Path walDir, MemberTable members, int keys)
      throws IOException {
    memberFile(home, members, INCARNATION);
    store(home, members, keys, APPLIED);
    try (var wal = wal(walDir, members, ID)) {
      var entries =
          LongStream.rangeClosed(1, LAST_INDEX)
              .mapToObj(
                  index -> new Entry(APPLIED.term(), index, EntryType.COMMAND, Bytes.wrap(put())))
              .toList();
      wal.append(entries, new HardState(APPLIED.term(), 0, LAST_INDEX));
    }
    return this;
  }

  private static byte[] put() {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key"));
    return Command.newBuilder().setPut(put).build().toByteArray();
  }

  private void restored(MemberTable members) throws IOException {
    var position = new LogPosition(1, 2);
    memberFile(home(), members, ServerIdentity.restored(members.clusterId(), ID, 1).incarnation());
    store(home(), members, 1, position);
    try (var wal = wal(home().resolve("wal"), members, ID)) {
      wal.reset(position, new HardState(1, 0, position.index()));
    }
  }

  private void unflushed() throws IOException {
    memberFile(home(), INITIAL, INCARNATION);
    store(home(), INITIAL, 0, LogPosition.ZERO);
  }

  private void rejoining() throws IOException {
    write("member/MEMBER", memberText(INITIAL, SUCCESSOR, INCARNATION));
    write("member/MEMBER.returns", sealed("keelson-returns 1 voter\n%x\n".formatted(ID)));
    write("member/MEMBER.returns-to", sealed(url("b") + "\n"));
    store(home(), INITIAL, 0, LogPosition.ZERO);
    wal(home().resolve("wal"), INITIAL, SUCCESSOR).close();
  }

  /** The store was switched, and the WAL was not reset yet. */
  private DirectoryFixture halfInstalled() throws IOException {
    member().delete("member/state").store(home(), RUNNING, 1, new LogPosition(3, 50));
    return write("member/INSTALLING", sealed("3 50\n"));
  }

  private DirectoryFixture excluded(String state) throws IOException {
    String text = "keelson-excluded 1\n%s\nit was excluded\n%s\n".formatted(state, url("b"));
    return write("member/EXCLUDED", sealed(text));
  }

  private void recovered() throws IOException {
    var alone = new Configuration(1, List.of(ID), List.of(), List.of(), List.of());
    var change = MemberChange.newBuilder().setRecovery(Recovery.newBuilder().setMemberId(ID));
    var note = Bytes.wrap(Command.newBuilder().setMemberChange(change).build().toByteArray());
    var entry =
        new Entry(
            3, LAST_INDEX + 1, EntryType.CONFIGURATION, ConfigurationCodec.encode(alone, note));
    try (var wal = wal(home().resolve("wal"), INITIAL, ID)) {
      wal.append(List.of(entry), new HardState(3, ID, LAST_INDEX));
    }
  }

  private void walOf(long member) throws IOException {
    disk.deleteTree(walDir());
    wal(walDir(), INITIAL, member).close();
  }

  /** etcd's files are read from the real file system, so a simulated disk gets a copy of them. */
  private DirectoryFixture etcd() throws IOException {
    Path sample = root.resolve("dir-clean-3.6.14");
    if (!Files.exists(sample)) {
      Samples.directory("dir-clean-3.6.14", root);
      for (Path file : filesIn(sample)) {
        byte[] bytes = withoutPreallocation(file);
        Files.write(file, bytes);
        Path copy = dataDir().resolve(sample.relativize(file));
        Files.createDirectories(requireNonNull(copy.getParent()));
        Files.write(copy, bytes);
      }
    }
    for (Path file : filesIn(sample)) {
      write(dataDir().resolve(sample.relativize(file)), Files.readAllBytes(file));
    }
    return this;
  }

  private static List<Path> filesIn(Path directory) throws IOException {
    try (var files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  /**
   * etcd extends its files with megabytes of zeros, which every simulated disk would have to copy.
   */
  private static byte[] withoutPreallocation(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    return Arrays.copyOf(bytes, Math.min(bytes.length, (used / 4_096 + 2) * 4_096));
  }

  private Wal wal(Path directory, MemberTable members, long id) throws IOException {
    return Wal.open(
        disk,
        directory,
        new WalIdentity(members.clusterId(), id),
        WalConfig.DEFAULT.withAllocationBytes(4_096));
  }

  private void store(Path home, MemberTable members, int keys, LogPosition applied)
      throws IOException {
    var state = StateDirectory.open(disk, home.resolve("state"));
    try (var store = MvccStore.open(engines.open(state.live()), new MvccConfig(1_000, 0, 0, 0))) {
      MemberRegister.create(store, members);
      for (int key = 0; key < keys; key++) {
        var txn = store.begin();
        txn.put(Bytes.wrap("key".getBytes(UTF_8)), Bytes.wrap("precious".getBytes(UTF_8)), 0);
        txn.commit();
      }
      store.commitBatch(applied);
      store.flush();
    }
  }

  /** Sends the store of b, which has applied this position. */
  static void sendStore(LogPosition applied, SnapshotSink sink) throws IOException {
    var disk = new SimulatedDisk(1);
    var peer = new DirectoryFixture(disk, new MemoryEngines(disk), Path.of("/peer"));
    peer.store(peer.home(), RUNNING, 1, applied);
    var state = StateDirectory.open(disk, peer.home().resolve("state"));
    try (var store =
            MvccStore.open(peer.engines.open(state.live()), new MvccConfig(1_000, 0, 0, 0));
        var source =
            Checkpoint.take(
                store,
                disk,
                state.newCheckpoint(),
                peer.engines,
                _ ->
                    new Configuration(
                        0, List.of(ID, id("b"), id("c")), List.of(), List.of(), List.of()))) {
      var manifest = source.manifest();
      for (var at = sink.begin(id("b"), manifest.encode()); !manifest.isEnd(at); ) {
        var chunk = source.chunk(at, 1 << 20);
        sink.accept(chunk);
        at = manifest.after(at, chunk.bytes().length());
      }
    }
  }

  private void memberFile(Path home, MemberTable members, long incarnation) throws IOException {
    write(home.resolve("MEMBER"), memberText(members, ID, incarnation).getBytes(UTF_8));
    write(home.resolve("LOCK"), new byte[0]);
  }

  private static String memberText(MemberTable members, long id, long incarnation) {
    return sealed(
        "keelson-member 1\n%x\n%x\na\n%x\n".formatted(members.clusterId(), id, incarnation));
  }

  private static String sealed(String lines) {
    var crc = new CRC32C();
    crc.update(lines.getBytes(UTF_8));
    return lines + "crc32c " + Long.toHexString(crc.getValue()) + "\n";
  }

  private DirectoryFixture delete(String path) throws IOException {
    disk.deleteTree(dataDir().resolve(path));
    disk.syncDirectory(requireNonNull(dataDir().resolve(path).getParent()));
    return this;
  }

  private DirectoryFixture write(String path, String text) throws IOException {
    write(dataDir().resolve(path), text.getBytes(UTF_8));
    return this;
  }

  void write(Path path, byte[] bytes) throws IOException {
    DataDirectoryLock.createDurably(disk, requireNonNull(path.getParent()));
    disk.deleteTree(path);
    try (var file = disk.open(path, Disk.Mode.CREATE)) {
      file.write(ByteBuffer.wrap(bytes), 0);
      file.syncData();
    }
    disk.syncDirectory(requireNonNull(path.getParent()));
  }
}
