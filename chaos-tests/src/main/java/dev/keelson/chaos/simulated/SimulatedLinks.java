package dev.keelson.chaos.simulated;

import dev.keelson.chaos.harness.Links;
import dev.keelson.simulation.SimulatedMember;
import dev.keelson.simulation.World;
import java.time.Duration;
import java.util.function.IntFunction;

/**
 * The links of a simulated network. Counts the cuts and delays themselves as their effect, since
 * two followers may have no message to send that would show it.
 */
final class SimulatedLinks implements Links {
  private final World world;
  private final IntFunction<SimulatedMember> members;
  private long cuts;
  private long delays;

  /**
   * @param members by their present number
   */
  SimulatedLinks(World world, IntFunction<SimulatedMember> members) {
    this.world = world;
    this.members = members;
  }

  private long id(int member) {
    return members.apply(member).id();
  }

  @Override
  public void cut(int from, int to) {
    cuts++;
    world.network().cut(id(from), id(to));
  }

  @Override
  public void delay(int from, int to, Duration by) {
    delays++;
    world.network().slow(id(from), id(to), by.toNanos());
  }

  @Override
  public void throttle(int from, int to, int bytesPerSecond) {
    throw new UnsupportedOperationException("simulated links have unlimited bandwidth");
  }

  @Override
  public void disconnect(int member) {
    cuts++;
    for (var other : world.members()) {
      world.network().cut(id(member), other.id());
      world.network().cut(other.id(), id(member));
    }
  }

  @Override
  public void heal() {
    for (var from : world.members()) {
      for (var to : world.members()) {
        world.network().restore(from.id(), to.id());
      }
    }
  }

  @Override
  public long swallowedBytes() {
    return cuts;
  }

  @Override
  public long delayedBytes() {
    return delays;
  }
}
