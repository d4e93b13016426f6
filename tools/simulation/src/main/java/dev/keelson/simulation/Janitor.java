package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmRequest.AlarmAction;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.simulation.SimulatedCall.Reply;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Frees space when a member is full (Q5), and now and then raises a NOSPACE alarm of its own: from
 * its confirmation until it is cleared no put may succeed (Q3). Each alarm has a new id, so that a
 * late request about an earlier one cannot affect it.
 */
final class Janitor implements Client {
  private static final long ROUND_NANOS = 700_000_000;
  private static final long FIRST_ID = 0x5150_0000L;

  private final World world;
  private final Chance chance;
  private long closings;
  private long closed;
  private boolean gone;

  Janitor(World world, Chance chance) {
    this.world = world;
    this.chance = chance;
  }

  /** The id of the alarm that is certainly raised; 0 if none is. */
  long closed() {
    return closed;
  }

  @Override
  public void leave() {
    gone = true;
  }

  @Override
  public void begin() {
    if (gone) {
      return;
    }
    world.timeline().plan(chance.pause(ROUND_NANOS), World.CLIENTS, this::look);
  }

  @Override
  public String describe() {
    return "janitor, " + closings + " closings";
  }

  private void look() {
    if (chance.happens(0.3) && !world.faultsAreOver()) {
      close();
    } else {
      alarm(
          AlarmAction.GET,
          0,
          found -> {
            if (found.isEmpty()) {
              begin();
            } else {
              empty(found);
            }
          });
    }
  }

  private void close() {
    long number = ++closings;
    alarm(
        AlarmAction.ACTIVATE,
        FIRST_ID + number,
        _ -> {
          closed = number;
          world.count("stores closed by an alarm");
          begin();
        });
  }

  /** The next round repeats whatever fails here. */
  private void empty(List<AlarmMember> found) {
    var all =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build();
    world.count("stores found closed");
    call(
        KVGrpc.getDeleteRangeMethod(),
        all,
        deleted -> {
          long revision = deleted.getHeader().getRevision();
          world.chronicle().mayCompact(revision);
          var compaction =
              CompactionRequest.newBuilder()
                  .setRevision(revision)
                  .setPhysical(chance.happens(0.7))
                  .build();
          call(KVGrpc.getCompactMethod(), compaction, _ -> open(found, 0), () -> open(found, 0));
        },
        this::begin);
  }

  private void open(List<AlarmMember> found, int at) {
    if (at == found.size()) {
      begin();
      return;
    }
    closed = 0;
    alarm(
        AlarmAction.DEACTIVATE,
        found.get(at).getMemberID(),
        _ -> {
          world.count("stores opened");
          open(found, at + 1);
        });
  }

  private void alarm(AlarmAction action, long id, Consumer<List<AlarmMember>> heard) {
    var request = AlarmRequest.newBuilder().setAction(action).setMemberID(id);
    if (action != AlarmAction.GET) {
      request.setAlarm(AlarmType.NOSPACE);
    }
    call(
        MaintenanceGrpc.getAlarmMethod(),
        request.build(),
        response -> heard.accept(response.getAlarmsList()),
        this::begin);
  }

  /** Calls any member; after the faults one that runs, since time is short then. */
  private <Q, R> void call(
      MethodDescriptor<Q, R> method, Q request, Consumer<R> heard, Runnable otherwise) {
    var there =
        world.members().stream()
            .filter(each -> !world.faultsAreOver() || each.life().isPresent())
            .toList();
    var member = there.isEmpty() ? Optional.<MemberLife>empty() : chance.oneOf(there).life();
    if (member.isEmpty()) {
      otherwise.run();
      return;
    }
    new SimulatedCall<R>(
            world,
            member.get(),
            reply -> {
              if (reply instanceof Reply.Success<R>(var response)) {
                heard.accept(response);
              } else {
                otherwise.run();
              }
            })
        .begin(method, request);
  }
}
