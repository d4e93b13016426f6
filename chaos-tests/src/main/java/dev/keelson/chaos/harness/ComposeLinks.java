package dev.keelson.chaos.harness;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.regex.Pattern;

/**
 * The network of a cluster of containers. A cut is a rule in the packet filter of the receiving
 * member. It drops all packets, acknowledgements too, so a connection cut one way soon carries
 * nothing the other way either. A restarted member has a new network without rules, so its cuts are
 * set again. Used by one thread.
 */
final class ComposeLinks implements Links {
  private static final Pattern BLANKS = Pattern.compile("\\s+");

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
      drop(from, to);
    }
  }

  private void drop(int from, int to) {
    long pid = pidOf.applyAsLong(to);
    if (pid != 0) {
      docker.iptables(pid, "-A", "INPUT", "-s", file.address(from), "-j", "DROP");
    }
  }

  /** Sets the cuts of a restarted member again. */
  void started(int member) {
    for (Cut cut : cuts) {
      if (cut.to() == member) {
        drop(cut.from(), member);
      }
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
    for (int member = 0; member < file.members(); member++) {
      long pid = pidOf.applyAsLong(member);
      if (pid != 0) {
        swallowedBefore += counted(member);
        docker.iptables(pid, "-F", "INPUT");
      }
    }
    cuts.clear();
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
    return pid == 0 ? 0 : droppedBytes(docker.iptables(pid, "-L", "INPUT", "-v", "-x", "-n"));
  }

  /** The bytes of all DROP rules in a listing with exact numbers. */
  static long droppedBytes(String listing) {
    return listing
        .lines()
        .map(line -> List.of(BLANKS.split(line.strip())))
        .filter(fields -> fields.size() > 3 && fields.get(2).equals("DROP"))
        .mapToLong(fields -> Long.parseLong(fields.get(1)))
        .sum();
  }
}
