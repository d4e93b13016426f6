package dev.keelson.server.bootstrap.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.etcd.bolt.BoltWriter;
import dev.keelson.etcd.bolt.BucketContent;
import dev.keelson.etcd.bolt.ItemConsumer;
import dev.keelson.etcd.wal.EtcdRequest;
import dev.keelson.etcd.wal.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** Writes the data directory of an etcd member entry by entry. Member N is called mN. */
final class EtcdDirectory {
  static final long CLUSTER = 77;

  private static final int METADATA = 1;
  private static final int ENTRY = 2;

  final long id;
  final Path path;

  private final Path snapshots;
  private final LogFiles log;
  private final Map<String, Map<String, byte[]>> buckets = new TreeMap<>();
  private long term = 1;
  private long index;

  /** Starts with the entries with which a cluster of these members is bootstrapped. */
  EtcdDirectory(Path folder, long id, long... members) throws IOException {
    this.id = id;
    this.path = folder.resolve("m" + id);
    this.snapshots = Files.createDirectories(path.resolve("member/snap"));
    this.log = new LogFiles(Files.createDirectories(path.resolve("member/wal")));
    log.record(METADATA, message(1, id, 2, CLUSTER).toByteArray());
    buckets.put("key", Map.of());
    applied(0);
    for (long member : members) {
      change(0, member, Map.of("peerURLs", urls(member), "name", "m" + member));
    }
    commit();
  }

  static List<String> urls(long member) {
    return List.of("http://127.0.0.1:" + member);
  }

  /** Encodes pairs of a field number and its value. */
  static ByteString message(Object... fields) {
    var message = UnknownFieldSet.newBuilder();
    for (int at = 0; at < fields.length; at += 2) {
      var field = UnknownFieldSet.Field.newBuilder();
      switch (fields[at + 1]) {
        case Number number -> field.addVarint(number.longValue());
        case String text -> field.addLengthDelimited(ByteString.copyFromUtf8(text));
        case MessageLite nested -> field.addLengthDelimited(nested.toByteString());
        case Object bytes -> field.addLengthDelimited((ByteString) bytes);
      }
      message.addField((Integer) fields[at], field.build());
    }
    return message.build().toByteString();
  }

  private EtcdDirectory entry(int type, ByteString data) throws IOException {
    log.record(ENTRY, message(1, type, 2, term, 3, ++index, 4, data).toByteArray());
    return this;
  }

  private EtcdDirectory change(int type, long member, Map<String, ?> context) throws IOException {
    return entry(1, message(2, type, 3, member, 4, new Gson().toJson(context)));
  }

  /** A new leader continues the log after this index. */
  EtcdDirectory newTerm(long after) throws IOException {
    term++;
    index = after;
    return entry(0, ByteString.EMPTY);
  }

  EtcdDirectory request(int kind, Object body) throws IOException {
    return entry(0, message(kind, body));
  }

  EtcdDirectory put(String... keys) throws IOException {
    for (String key : keys) {
      request(
          EtcdRequest.PUT, PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    }
    return this;
  }

  EtcdDirectory add(long member) throws IOException {
    return addAt(member, member);
  }

  /** Adds a member with the peer URL of another one. */
  EtcdDirectory addAt(long member, long address) throws IOException {
    return change(0, member, Map.of("peerURLs", urls(address)));
  }

  EtcdDirectory addLearner(long member) throws IOException {
    return change(3, member, Map.of("peerURLs", urls(member), "isLearner", true));
  }

  EtcdDirectory promote(long member) throws IOException {
    return change(0, member, Map.of("isPromote", true));
  }

  EtcdDirectory update(long member, long address) throws IOException {
    return change(2, member, Map.of("peerURLs", urls(address)));
  }

  EtcdDirectory remove(long member) throws IOException {
    return change(1, member, Map.of());
  }

  /** The entry that a member proposes when it has started. */
  EtcdDirectory publish(long member) throws IOException {
    String key = "/0/members/%x/attributes".formatted(member);
    return entry(0, message(2, "PUT", 3, key, 4, "{\"name\":\"m" + member + "\"}"));
  }

  EtcdDirectory commit() throws IOException {
    log.commit(index);
    return this;
  }

  /** Sets the index up to which the database claims to be complete. */
  EtcdDirectory applied(long consistentIndex) {
    return store(
        "meta", "consistent_index", ByteBuffer.allocate(8).putLong(consistentIndex).array());
  }

  /** Lists a member in the database, whatever the log says. */
  EtcdDirectory storedMember(long member) {
    String json = new Gson().toJson(Map.of("peerURLs", urls(member), "name", "m" + member));
    return store("members", Long.toHexString(member), json.getBytes(UTF_8));
  }

  EtcdDirectory store(String bucket, String key, byte[] value) {
    buckets.computeIfAbsent(bucket, _ -> new TreeMap<>()).put(key, value);
    return this;
  }

  /** Takes or receives a snapshot whose v2 store has these members. */
  EtcdDirectory snapshot(long at, long... members) throws IOException {
    var nodes = new HashMap<String, Object>();
    for (long member : members) {
      var attributes =
          Map.of(
              "raftAttributes",
                  Map.of("Value", new Gson().toJson(Map.of("peerURLs", urls(member)))),
              "attributes", Map.of("Value", "{\"name\":\"m" + member + "\"}"));
      nodes.put(Long.toHexString(member), node(attributes));
    }
    var root = Map.of("Root", node(Map.of("0", node(Map.of("members", node(nodes))))));
    var snapshot = message(1, new Gson().toJson(root), 2, message(2, at, 3, term));
    var crc = new CRC32C();
    crc.update(snapshot.toByteArray());
    Files.write(
        snapshots.resolve("%016x-%016x.snap".formatted(term, at)),
        message(1, crc.getValue(), 2, snapshot).toByteArray());
    log.snapshot(term, at);
    index = at;
    return commit();
  }

  private static Map<String, Object> node(Map<String, ?> children) {
    return Map.of("Children", children);
  }

  /** Writes the database as it is now, under a name in {@code member/snap}. */
  EtcdDirectory writeDatabase(String name) throws IOException {
    var all =
        buckets.entrySet().stream()
            .<BucketContent>map(bucket -> new Bucket(bucket.getKey(), bucket.getValue()))
            .toList();
    try (var out = Files.newOutputStream(snapshots.resolve(name))) {
      BoltWriter.measured(all).write(out);
    }
    return this;
  }

  EtcdDirectory stop() throws IOException {
    log.write(0);
    return writeDatabase("db");
  }

  private record Bucket(String name, Map<String, byte[]> items) implements BucketContent {
    @Override
    public void forEach(ItemConsumer consumer) throws IOException {
      for (var item : items.entrySet()) {
        consumer.item(item.getKey().getBytes(UTF_8), item.getValue());
      }
    }
  }
}
