package dev.keelson.chaos.harness;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;

/**
 * The network of a cluster of containers. A cut is a rule in the packet filter of the receiving
 * member. It drops all packets, acknowledgements too, so a connection cut one way soon carries
 * nothing the other way either. A restarted member has a new network without rules, so its cuts are
 * set again. Used by one thread.
 */
final class ComposeLinks implements Links {
  private record Cut(int from, int to) {}

  private final Docker docker;
  private final ComposeFile file;
  private final IntFunction<String> container;
  // 0 for a member that does not run.
  private final IntToLongFunction pidOf;
  private final Set<Cut> cuts = new HashSet<>();
  private final Set<Integer> disconnected = new HashSet<>();
  // Counted by rules that no longer exist.
  private long swallowedBefore;

  ComposeLinks(
      Docker docker, ComposeFile file, IntFunction<String> container, IntToLongFunction pidOf) {
    this.docker = docker;
    this.file = file;
    this.container = container;
    this.pidOf = pidOf;
  }

  @Override
  public void cut(int from, int to) {
    if (cuts.add(new Cut(from, to))) {
      ends(to);
      started(to);
    }
  }

  /** Sets the cuts of a member, which also resets its counters. */
  void started(int member) {
    long pid = pidOf.applyAsLong(member);
    if (pid != 0) {
      List<String> sources =
          cuts.stream()
              .filter(cut -> cut.to() == member)
              .map(cut -> file.address(cut.from()))
              .toList();
      new NetworkNamespace(pid).drop(sources, List.of());
    }
  }

  /** Adds up what a member's rules have counted, before they disappear with it. */
  void ends(int member) {
    swallowedBefore += counted(member);
  }

  /** Delaying packets needs the kernel's netem, which not every kernel has. */
  @Override
  public void delay(int from, int to, Duration by) {
    throw new UnsupportedOperationException("link delays are not supported for containers");
  }

  @Override
  public void throttle(int from, int to, int bytesPerSecond) {
    throw new UnsupportedOperationException("bandwidth limits are not supported for containers");
  }

  /** Also cuts the member off from clients. */
  @Override
  public void disconnect(int member) {
    if (disconnected.add(member)) {
      docker.docker("network", "disconnect", network(), container.apply(member));
    }
  }

  @Override
  public boolean isDisconnected(int member) {
    return docker
        .docker("inspect", "-f", "{{json .NetworkSettings.Networks}}", container.apply(member))
        .equals("{}");
  }

  @Override
  public void heal() {
    cuts.clear();
    for (int member = 0; member < file.members(); member++) {
      ends(member);
      started(member);
    }
    for (int member : disconnected) {
      docker.docker(
          "network",
          "connect",
          "--ip",
          file.address(member),
          "--alias",
          ComposeFile.service(member),
          network(),
          container.apply(member));
    }
    disconnected.clear();
  }

  private String network() {
    return file.project() + "_members";
  }

  @Override
  public long swallowedBytes() {
    long sum = swallowedBefore;
    for (int member = 0; member < file.members(); member++) {
      sum += counted(member);
    }
    return sum;
  }

  @Override
  public long delayedBytes() {
    return 0;
  }

  private long counted(int member) {
    long pid = pidOf.applyAsLong(member);
    return pid == 0 ? 0 : new NetworkNamespace(pid).droppedBytes();
  }
}
