package dev.keelson.server.bootstrap.restore;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.wal.EtcdLog;
import dev.keelson.etcd.wal.LogEntry;
import dev.keelson.etcd.wal.SnapshotFile;
import dev.keelson.etcd.wire.Fields;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Computes the members of an etcd cluster as etcd does at a restart: from a stored state and the
 * log after it. The log also holds changes that etcd rejected when it applied them.
 */
final class EtcdMembers {
  // Types of etcd's ConfChange. A promotion is an addition with the flag isPromote.
  private static final int ADD = 0;
  private static final int REMOVE = 1;
  private static final int UPDATE = 2;
  private static final int ADD_LEARNER = 3;

  /** The field of the request with which a member publishes its name, since etcd 3.6. */
  private static final int SET_ATTRIBUTES = 1301;

  private static final Pattern V2_ATTRIBUTES =
      Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");

  private final long self;
  private final boolean beforeV36;
  private MemberTable table;
  private long committed;

  /** The member that the last change removes; etcd has one change in progress at most. */
  private Set<Long> leaving = Set.of();

  /** Whether committed entries show this member as a voter that has started. */
  private boolean established;

  /**
   * What one member's files say about its cluster.
   *
   * @param table at the end of the log. A member without a name is not known to have started. It
   *     lists a removal only if that is committed
   * @param leaving members of the table whose removal is in the log, and may not be committed
   * @param committed the index up to which the log is known to be committed
   */
  record View(MemberTable table, Set<Long> leaving, long committed) {}

  private EtcdMembers(EtcdLog log, EtcdStore database) throws IOException {
    this.self = log.nodeId();
    this.beforeV36 = database.storageVersion().isEmpty();
    this.table = new MemberTable(log.clusterId(), List.of());
    this.committed = Math.max(log.commit(), database.consistentIndex());
  }

  /**
   * Reads the members.
   *
   * @param tail the log after the database
   */
  static View read(EtcdStore database, EtcdLog tail, Path snapshots, Path wal) throws IOException {
    var members = new EtcdMembers(tail, database);
    try {
      var log = tail;
      if (members.beforeV36) {
        var snapshot = SnapshotFile.newest(snapshots, wal);
        snapshot.ifPresent(members::load);
        log = EtcdLog.open(wal, snapshot.map(SnapshotFile::index).orElse(0L));
      } else {
        database.members().forEach((id, json) -> members.put(id(id), object(json)));
        database.removedMembers().forEach(id -> members.remove(id(id)));
      }
      members.established = members.isStartedVoter();
      log.forEach(members::apply);
      return members.view();
    } catch (InvalidProtocolBufferException
        | JsonParseException
        | IllegalStateException
        | UnsupportedOperationException
        | NumberFormatException e) {
      throw new RestoreException(
          "failed to read the members of the etcd cluster: " + e.getMessage());
    }
  }

  private void load(SnapshotFile snapshot) {
    var cluster = child(field(object(snapshot.v2Store().toStringUtf8()), "Root"), "0");
    for (var entry : children(child(cluster, "members"))) {
      var node = entry.getValue().getAsJsonObject();
      long id = id(entry.getKey());
      put(id, object(text(child(node, "raftAttributes"), "Value")));
      rename(id, text(object(text(child(node, "attributes"), "Value")), "name"));
    }
    children(child(cluster, "removed_members")).forEach(entry -> remove(id(entry.getKey())));
  }

  private void apply(LogEntry entry) throws InvalidProtocolBufferException {
    if (table.voters().stream().map(Member::id).toList().equals(List.of(self))) {
      committed = Math.max(committed, entry.index()); // the only voter is a majority
    }
    if (entry.type() == LogEntry.NORMAL) {
      applyAttributes(Fields.parse(entry.data()));
    } else {
      completeRemoval();
      applyChange(Fields.parse(entry.data()));
    }
    if (entry.index() <= committed) {
      completeRemoval();
      established = isStartedVoter();
    }
  }

  private void applyAttributes(Fields request) throws InvalidProtocolBufferException {
    if (request.has(SET_ATTRIBUTES)) {
      var set = Fields.parse(request.bytes(SET_ATTRIBUTES));
      rename(set.number(1), Fields.parse(set.bytes(2)).bytes(1).toStringUtf8());
    } else if (request.bytes(2).toStringUtf8().equals("PUT")) {
      var path = V2_ATTRIBUTES.matcher(request.bytes(3).toStringUtf8());
      if (path.matches()) {
        rename(id(path.group(1)), text(object(request.bytes(4).toStringUtf8()), "name"));
      }
    }
  }

  private void applyChange(Fields change) {
    long id = change.number(3);
    var known = table.find(id);
    switch ((int) change.number(2)) {
      case ADD, ADD_LEARNER -> {
        var context = object(change.bytes(4).toStringUtf8());
        if (flag(context, "isPromote")) {
          known.ifPresent(learner -> table = table.with(learner.asVoter()));
        } else if (known.isEmpty() && mayAdd(id, context)) {
          put(id, context);
        }
      }
      case UPDATE -> {
        var context = object(change.bytes(4).toStringUtf8());
        if (known.isPresent() && !table.isTaken(peerUrls(context), id)) {
          put(id, context);
          rename(id, known.get().name());
        }
      }
      case REMOVE -> leaving = known.isPresent() ? Set.of(id) : Set.of();
      default -> {}
    }
  }

  /** Since 3.6 the limit of learners is a flag, which the files do not record. */
  private boolean mayAdd(long id, JsonObject member) {
    boolean secondLearner = flag(member, "isLearner") && !table.learners().isEmpty();
    return !table.isRemoved(id)
        && !table.isTaken(peerUrls(member), id)
        && !(beforeV36 && secondLearner);
  }

  private void completeRemoval() {
    leaving.forEach(this::remove);
    leaving = Set.of();
  }

  private boolean isStartedVoter() {
    return table.find(self).filter(member -> member.isStarted() && !member.learner()).isPresent();
  }

  private View view() {
    if (!established) {
      rename(self, "");
    }
    return new View(table, leaving, committed);
  }

  private void put(long id, JsonObject member) {
    table =
        table.with(
            new Member(
                id, text(member, "name"), peerUrls(member), List.of(), flag(member, "isLearner")));
  }

  private void rename(long id, String name) {
    table.find(id).ifPresent(known -> table = table.with(known.published(name, List.of())));
  }

  private void remove(long id) {
    table = table.without(id);
  }

  private static long id(String hex) {
    return Long.parseUnsignedLong(hex, 16);
  }

  private static List<String> peerUrls(JsonObject member) {
    JsonElement urls = member.get("peerURLs");
    return urls != null && urls.isJsonArray()
        ? urls.getAsJsonArray().asList().stream().map(JsonElement::getAsString).toList()
        : List.of();
  }

  private static JsonObject object(String json) {
    return json.isEmpty() ? new JsonObject() : JsonParser.parseString(json).getAsJsonObject();
  }

  private static JsonObject field(JsonObject object, String name) {
    return object.get(name) instanceof JsonObject found ? found : new JsonObject();
  }

  /** A node of the v2 store. */
  private static JsonObject child(JsonObject node, String name) {
    return field(field(node, "Children"), name);
  }

  private static Set<Map.Entry<String, JsonElement>> children(JsonObject node) {
    return field(node, "Children").entrySet();
  }

  private static String text(JsonObject object, String name) {
    return object.has(name) ? object.get(name).getAsString() : "";
  }

  private static boolean flag(JsonObject object, String name) {
    return object.has(name) && object.get(name).getAsBoolean();
  }
}
