package dev.keelson.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.command.AlarmTableRecord;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoreContent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The alarms as of the last applied entry. They are kept in the store, so that they survive
 * restarts and are part of snapshots; only a request ends one (Q4). The apply thread changes them,
 * any thread reads.
 */
public final class AlarmRegister {
  /** Clients may name any member id, so the number of alarms needs a bound. */
  static final int MAX_ALARMS = 1_024;

  /** With this alarm, {@code keelson migrate} blocks writes. The ID is "migrate" in ASCII. */
  public static final AlarmMember MIGRATED =
      AlarmMember.newBuilder().setMemberID(0x6d696772617465L).setAlarm(AlarmType.CORRUPT).build();

  private static final Bytes KEY = Bytes.wrap("alarms".getBytes(StandardCharsets.UTF_8));
  private static final Comparator<AlarmMember> ORDER =
      Comparator.<AlarmMember, Integer>comparing(AlarmMember::getAlarmValue)
          .thenComparing(AlarmMember::getMemberID, Long::compareUnsigned);

  private volatile List<AlarmMember> raised;

  private AlarmRegister(List<AlarmMember> raised) {
    this.raised = raised;
  }

  public static AlarmRegister load(MvccStore store) {
    return new AlarmRegister(read(store));
  }

  /** Writes alarms that another store had into the open batch. */
  static void write(MvccStore store, List<AlarmMember> imported) {
    if (!imported.isEmpty()) {
      store.putMeta(KEY, encode(imported.stream().sorted(ORDER).toList()));
    }
  }

  /** By kind, then by member. */
  public List<AlarmMember> raised() {
    return raised;
  }

  /** Loads the alarms of a newly installed snapshot. */
  void reload(MvccStore store) {
    raised = read(store);
  }

  /** Runs a request and returns the alarms that it found, raised or ended (Q7, MT1). */
  ApplyResult apply(MvccStore store, AlarmRequest request, long revision) {
    return switch (request.getAction()) {
      case GET -> new ApplyResult.AlarmDone(revision, matching(request));
      case ACTIVATE -> activate(store, request, revision);
      case DEACTIVATE -> {
        var ended = exactly(request);
        replace(store, alarm -> !ended.contains(alarm), List.of());
        yield new ApplyResult.AlarmDone(revision, ended);
      }
      case UNRECOGNIZED -> new ApplyResult.AlarmDone(revision, List.of());
    };
  }

  private ApplyResult activate(MvccStore store, AlarmRequest request, long revision) {
    if (request.getAlarm() == AlarmType.NONE || request.getAlarm() == AlarmType.UNRECOGNIZED) {
      return new ApplyResult.AlarmDone(revision, List.of());
    }
    var known = exactly(request);
    if (!known.isEmpty()) {
      return new ApplyResult.AlarmDone(revision, known);
    }
    if (raised.size() >= MAX_ALARMS) {
      return new ApplyResult.Refused(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
    var added =
        List.of(
            AlarmMember.newBuilder()
                .setMemberID(request.getMemberID())
                .setAlarm(request.getAlarm())
                .build());
    replace(store, unused -> true, added);
    return new ApplyResult.AlarmDone(revision, added);
  }

  private List<AlarmMember> matching(AlarmRequest request) {
    return raised.stream()
        .filter(
            alarm -> request.getAlarm() == AlarmType.NONE || alarm.getAlarm() == request.getAlarm())
        .toList();
  }

  private List<AlarmMember> exactly(AlarmRequest request) {
    return raised.stream()
        .filter(
            alarm ->
                alarm.getMemberID() == request.getMemberID()
                    && alarm.getAlarm() == request.getAlarm())
        .toList();
  }

  private void replace(MvccStore store, Predicate<AlarmMember> kept, List<AlarmMember> added) {
    var next = new ArrayList<AlarmMember>(added);
    raised.stream().filter(kept).forEach(next::add);
    if (next.size() == raised.size()) {
      return;
    }
    next.sort(ORDER);
    raised = List.copyOf(next);
    store.putMeta(KEY, encode(raised));
  }

  private static Bytes encode(List<AlarmMember> alarms) {
    return Bytes.wrap(AlarmTableRecord.newBuilder().addAllAlarms(alarms).build().toByteArray());
  }

  /** The alarms of a copy. */
  public static List<AlarmMember> of(StoreContent content) {
    return decode(content.meta(KEY));
  }

  /** Decodes a record of the store; empty if its key is not that of the alarms. */
  public static Optional<List<AlarmMember>> ofMeta(Bytes key, Optional<Bytes> value) {
    return key.equals(KEY) ? Optional.of(decode(value)) : Optional.empty();
  }

  private static List<AlarmMember> read(MvccStore store) {
    return decode(store.getMeta(KEY));
  }

  private static List<AlarmMember> decode(Optional<Bytes> stored) {
    return stored.map(AlarmRegister::decode).orElse(List.of());
  }

  private static List<AlarmMember> decode(Bytes bytes) {
    try {
      return List.copyOf(AlarmTableRecord.parseFrom(bytes.toArray()).getAlarmsList());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse the stored alarms", e);
    }
  }
}
