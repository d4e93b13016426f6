package dev.keelson.raft.role;

import dev.keelson.raft.Consensus;
import dev.keelson.raft.Input;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.Output;
import dev.keelson.raft.PeerProgress;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.RandomSource;
import dev.keelson.raft.RestoredState;
import java.lang.reflect.Field;
import java.util.List;

/**
 * A member whose internal state is changed by the test, for bugs that no message shows: it
 * continues from the wrong state.
 */
public class TamperedMember implements Consensus {
  final RaftCore member;
  final MemberState state;
  final RoleTransitions transitions;

  /** A member with the production core. */
  public TamperedMember(
      RaftConfig config, RestoredState restored, LogReader log, RandomSource random) {
    member = new RaftCore(config, restored, log, random);
    state = part(member, "state", MemberState.class);
    transitions = part(member, "transitions", RoleTransitions.class);
  }

  /** Reads a private field. */
  public static <T> T part(Object whole, String name, Class<T> type) {
    try {
      return type.cast(field(whole, name).get(whole));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(name, e);
    }
  }

  /** Sets a private field. */
  public static void change(Object whole, String name, Object part) {
    try {
      field(whole, name).set(whole, part);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(name, e);
    }
  }

  private static Field field(Object whole, String name) {
    try {
      var field = whole.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException(whole + " has no " + name + " any more", e);
    }
  }

  @Override
  public Output step(Input input) {
    return member.step(input);
  }

  @Override
  public RaftStatus status() {
    return member.status();
  }

  @Override
  public List<PeerProgress> progress() {
    return member.progress();
  }
}
