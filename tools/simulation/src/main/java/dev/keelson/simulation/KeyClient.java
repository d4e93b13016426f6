package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.simulation.SimulatedCall.Reply;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyValue;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;

/**
 * Reads and writes keys, one request at a time, at any member. Every value is put at most once, so
 * that each can be traced to its revision (I16 to I18).
 */
final class KeyClient extends CallingClient {
  private int values;

  KeyClient(World world, Chance chance, String name) {
    super(world, chance, name);
  }

  @Override
  public void begin() {
    world.afterThought(chance, this::ask);
  }

  @Override
  public String describe() {
    return name;
  }

  private void ask() {
    var member = anyMember();
    if (member.isEmpty()) {
      begin();
      return;
    }
    var life = member.get();
    int what = chance.nextInt(100);
    if (chance.happens(world.settings().load().compactions())) {
      compact(life);
    } else if (what < 40) {
      put(life);
    } else if (what < 55) {
      read(life, 0, false);
    } else if (what < 65) {
      read(life, 0, true);
    } else if (what < 75) {
      read(life, Math.max(1, world.chronicle().acknowledged() - chance.nextInt(20)), false);
    } else if (what < 85) {
      delete(life);
    } else {
      guardedPut(life);
    }
  }

  private <Q, R> void call(
      MemberLife life,
      MethodDescriptor<Q, R> method,
      Q request,
      BiConsumer<Begun, Reply<R>> heard) {
    var begun = new Begun(world.chronicle().acknowledged(), world.janitor().closed());
    call(
        life,
        method,
        request,
        reply -> {
          heard.accept(begun, reply);
          begin();
        });
  }

  /**
   * What was certain when a call began.
   *
   * @param floor highest revision that any client had in an answer
   * @param closed id of the alarm that forbids puts; 0 if none does
   */
  private record Begun(long floor, long closed) {}

  private String key() {
    return String.format(Locale.ROOT, "k%02d", chance.nextInt(world.settings().load().keys()));
  }

  // ---- Writes -----------------------------------------------------------------------------------

  private void put(MemberLife life) {
    var key = key();
    var value = name + "-" + ++values;
    var request = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    call(
        life,
        KVGrpc.getPutMethod(),
        request,
        (begun, reply) -> {
          switch (reply) {
            case Reply.Success<?>(dev.keelson.api.etcdserverpb.PutResponse response) ->
                written(begun, response.getHeader().getRevision(), key, value);
            case Reply.Success<?> other -> throw new IllegalStateException("" + other);
            case Reply.Refused<?> refused -> refused(refused, value);
            case Reply.Silence<?> _ -> world.count("calls without a response");
          }
        });
  }

  private void refused(Reply.Refused<?> refused, String value) {
    world.count("calls refused");
    if (refused.message().equals(EtcdError.NO_SPACE.message())) {
      world.count("writes rejected for lack of space");
      world.lowDisks().refused();
    }
    if (refused.isDefinite()) {
      world.chronicle().refused(value);
    } else if (refused.code() == StatusCode.INTERNAL || refused.code() == StatusCode.UNKNOWN) {
      throw new SimulationFailure("no-failure", "a client received " + refused);
    }
  }

  /** The write is alone at its revision, after all that had been acknowledged before its call. */
  private void written(Begun begun, long revision, String key, String value) {
    world.count("writes acknowledged");
    var chronicle = world.chronicle();
    long floor = begun.floor;
    check("I17", revision > floor, "write at %d after %d was acknowledged", revision, floor);
    boolean wasOpen = begun.closed == 0 || begun.closed != world.janitor().closed();
    check("Q3", wasOpen, "put %s at %d while alarm %d is raised", key, revision, begun.closed);
    check(
        "DU-ack",
        revision <= chronicle.revision(),
        "revision %d is missing from the history",
        revision);
    var changes = chronicle.at(revision);
    boolean there =
        changes.size() == 1
            && changes.getFirst() instanceof Change.Put(_, var kv)
            && Chronicle.text(kv.key()).equals(key)
            && Chronicle.text(kv.value()).equals(value);
    check(
        "DU-ack",
        there,
        "put of %s=%s was acknowledged at %d, but the history has %s",
        key,
        value,
        revision,
        changes);
    chronicle.told(revision);
  }

  private void delete(MemberLife life) {
    var key = key();
    call(
        life,
        KVGrpc.getDeleteRangeMethod(),
        DeleteRangeRequest.newBuilder().setKey(bytes(key)).build(),
        (begun, reply) -> {
          if (reply
              instanceof
              Reply.Success<dev.keelson.api.etcdserverpb.DeleteRangeResponse>(var response)) {
            long revision = response.getHeader().getRevision();
            check("I17", revision >= begun.floor, "delete at %d after %d", revision, begun.floor);
            if (response.getDeleted() > 0) {
              boolean there =
                  world.chronicle().at(revision).stream()
                      .anyMatch(
                          change ->
                              change instanceof Change.Delete
                                  && Chronicle.text(change.key()).equals(key));
              check(
                  "DU-ack", there, "delete of %s at %d is missing from the history", key, revision);
            }
            world.chronicle().told(revision);
          }
        });
  }

  /** Puts only if the key still has the newest version that any client knows of. */
  private void guardedPut(MemberLife life) {
    var key = key();
    var value = name + "-" + ++values;
    var known = world.chronicle().range(key, "", world.chronicle().acknowledged());
    long modRevision = known.isEmpty() ? 0 : known.getFirst().modRevision();
    var request =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(bytes(key))
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setModRevision(modRevision))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(
                        PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value))))
            .addFailure(
                RequestOp.newBuilder()
                    .setRequestRange(RangeRequest.newBuilder().setKey(bytes(key))))
            .build();
    call(
        life,
        KVGrpc.getTxnMethod(),
        request,
        (begun, reply) -> {
          switch (reply) {
            case Reply.Success<?>(dev.keelson.api.etcdserverpb.TxnResponse response) -> {
              long revision = response.getHeader().getRevision();
              if (response.getSucceeded()) {
                written(begun, revision, key, value);
                var before = world.chronicle().range(key, "", revision - 1);
                long stood = before.isEmpty() ? 0 : before.getFirst().modRevision();
                check("I18", stood == modRevision, "guard %d held over %d", modRevision, stood);
              } else {
                check("I17", revision >= begun.floor, "txn at %d after %d", revision, begun.floor);
                world.chronicle().refused(value);
                compare(response.getResponses(0).getResponseRange(), key, "", revision, revision);
                world.chronicle().told(revision);
              }
            }
            case Reply.Success<?> other -> throw new IllegalStateException("" + other);
            case Reply.Refused<?> refused -> refused(refused, value);
            case Reply.Silence<?> _ -> world.count("calls without a response");
          }
        });
  }

  private void compact(MemberLife life) {
    long revision = Math.max(1, world.chronicle().acknowledged() - chance.nextInt(10));
    world.chronicle().mayCompact(revision);
    call(
        life,
        KVGrpc.getCompactMethod(),
        CompactionRequest.newBuilder()
            .setRevision(revision)
            .setPhysical(chance.happens(0.3))
            .build(),
        (begun, reply) -> {
          if (reply instanceof Reply.Success<?>) {
            world.count("compactions");
          }
        });
  }

  // ---- Reads ------------------------------------------------------------------------------------

  private void read(MemberLife life, long atRevision, boolean serializable) {
    boolean all = chance.happens(0.3);
    var from = all ? "k" : key();
    var to = all ? "l" : "";
    var request =
        RangeRequest.newBuilder()
            .setKey(bytes(from))
            .setRangeEnd(bytes(to))
            .setRevision(atRevision)
            .setSerializable(serializable)
            .build();
    call(
        life,
        KVGrpc.getRangeMethod(),
        request,
        (begun, reply) -> {
          if (reply instanceof Reply.Success<RangeResponse>(var response)) {
            long revision = response.getHeader().getRevision();
            world.count("reads");
            if (!serializable) {
              check("I17", revision >= begun.floor, "read at %d after %d", revision, begun.floor);
              world.chronicle().told(revision);
            }
            compare(response, from, to, atRevision == 0 ? revision : atRevision, revision);
          }
        });
  }

  private void compare(RangeResponse response, String from, String to, long at, long header) {
    var chronicle = world.chronicle();
    check("I17", header <= chronicle.revision(), "revision %d was never committed", header);
    List<KeyValue> expected = chronicle.range(from, to, at);
    boolean equal = response.getKvsCount() == expected.size();
    for (int i = 0; equal && i < expected.size(); i++) {
      var kv = response.getKvs(i);
      var model = expected.get(i);
      equal =
          kv.getKey().toStringUtf8().equals(Chronicle.text(model.key()))
              && kv.getValue().toStringUtf8().equals(Chronicle.text(model.value()))
              && kv.getModRevision() == model.modRevision()
              && kv.getCreateRevision() == model.createRevision()
              && kv.getVersion() == model.version()
              && kv.getLease() == model.lease();
    }
    check("I18", equal, "read at %d returned %s, expected %s", at, response.getKvsList(), expected);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
