package dev.keelson.simulation;

import dev.keelson.simulation.SimulatedCall.Reply;
import io.grpc.MethodDescriptor;
import java.util.Optional;
import java.util.function.Consumer;

/** Common parts of the clients that make one call after the other, each at any member. */
abstract class CallingClient implements Client {
  static final long SECOND = 1_000_000_000;

  final World world;
  final Chance chance;
  final String name;

  CallingClient(World world, Chance chance, String name) {
    this.world = world;
    this.chance = chance;
    this.name = name;
  }

  /** A random member of the cluster; empty if it is down. */
  final Optional<MemberLife> anyMember() {
    return chance.oneOf(world.members()).life();
  }

  final <Q, R> void call(
      MemberLife life, MethodDescriptor<Q, R> method, Q request, Consumer<Reply<R>> heard) {
    world.count("calls");
    new SimulatedCall<R>(world, life, heard).begin(method, request);
  }

  final void later(long nanos, Runnable action) {
    world.timeline().plan(nanos, World.CLIENTS, action);
  }

  final void check(String invariant, boolean holds, String message, Object... arguments) {
    if (!holds) {
      throw new SimulationFailure(invariant, name + ": " + message.formatted(arguments));
    }
  }
}
