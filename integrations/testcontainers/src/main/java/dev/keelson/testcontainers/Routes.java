package dev.keelson.testcontainers;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.HostConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.testcontainers.containers.output.FrameConsumerResultCallback;
import org.testcontainers.containers.output.OutputFrame.OutputType;
import org.testcontainers.containers.output.ToStringConsumer;

/**
 * The addresses to which one member cannot send. A short-lived container of the member's image
 * joins its network namespace and changes the routes, so the member needs no privilege.
 * Disconnecting a Docker network instead could not cut a single link. Not thread-safe.
 */
final class Routes {
  /**
   * Does what {@code ip route add throw ADDRESS} and {@code ip route del} do, for arguments {@code
   * +ADDRESS} and {@code -ADDRESS}, and prints the number of packets that had no route. The image
   * lacks {@code ip}, but Perl is part of every Debian. See rtnetlink(7) for the format.
   */
  private static final String PROGRAM =
      """
      my ($NETLINK, $RAW, $INET, $MAIN, $STATIC, $THROW, $DST) = (16, 3, 2, 254, 4, 9, 1);
      my ($NEWROUTE, $DELROUTE, $REQUEST_ACK, $CREATE) = (24, 25, 0x5, 0x400);
      socket(my $kernel, $NETLINK, $RAW, 0) or die "netlink: $!";
      for (@ARGV) {
        my @type = /^[+]/ ? ($NEWROUTE, $REQUEST_ACK | $CREATE) : ($DELROUTE, $REQUEST_ACK);
        my $route = pack("C8 L", $INET, 32, 0, 0, $MAIN, $STATIC, 0, $THROW, 0)
            . pack("S2 C4", 8, $DST, /\\d+/g);
        send($kernel, pack("L S2 L2", 16 + length $route, @type, 0, 0) . $route, 0) or die "$_: $!";
        defined recv($kernel, my $response, 4096, 0) or die "$_: $!";
        ($! = -unpack("x16 l", $response)) == 0 or die "$_: $!";
      }
      open(my $counters, "<", "/proc/net/snmp") or die "counters: $!";
      my %ip;
      my @names = split " ", <$counters>;
      @ip{@names} = split " ", <$counters>;
      print $ip{OutNoRoutes};
      """;

  private final KeelsonContainer member;
  private Set<String> blocked = Set.of();
  private long lostBefore;
  private long lostSinceStart;

  Routes(KeelsonContainer member) {
    this.member = member;
  }

  /** Blocks exactly these IPv4 addresses. The member must be running. */
  void block(Set<String> addresses) {
    var changes = new ArrayList<String>();
    addresses.stream().filter(one -> !blocked.contains(one)).forEach(one -> changes.add("+" + one));
    blocked.stream().filter(one -> !addresses.contains(one)).forEach(one -> changes.add("-" + one));
    if (!changes.isEmpty()) {
      run(changes);
      blocked = Set.copyOf(addresses);
    }
  }

  /** Updates {@link #lostPackets}. The member must be running. */
  void count() {
    if (!blocked.isEmpty()) {
      run(List.of());
    }
  }

  long lostPackets() {
    return lostBefore + lostSinceStart;
  }

  /** A container starts with a new network namespace. */
  void reset() {
    blocked = Set.of();
    lostBefore += lostSinceStart;
    lostSinceStart = 0;
  }

  private void run(List<String> changes) {
    DockerClient docker = member.getDockerClient();
    var host =
        HostConfig.newHostConfig()
            .withNetworkMode("container:" + member.getContainerId())
            .withCapDrop(Capability.ALL)
            .withCapAdd(Capability.NET_ADMIN);
    String id =
        docker
            .createContainerCmd(member.getContainerInfo().getImageId())
            .withHostConfig(host)
            .withUser("0")
            // With these labels, Testcontainers removes the container if this JVM is killed.
            .withLabels(member.getContainerInfo().getConfig().getLabels())
            .withHealthcheck(new HealthCheck().withTest(List.of("NONE")))
            .withEntrypoint("perl", "-e", PROGRAM, "--")
            .withCmd(changes)
            .exec()
            .getId();
    try {
      docker.startContainerCmd(id).exec();
      String output = outputOf(docker, id).strip();
      if (!output.matches("\\d+")) {
        throw new IllegalStateException("failed to change the routes of a member: " + output);
      }
      lostSinceStart = Long.parseLong(output);
    } finally {
      docker.removeContainerCmd(id).withForce(true).withRemoveVolumes(true).exec();
    }
  }

  private static String outputOf(DockerClient docker, String id) {
    long seconds = KeelsonContainer.STARTS_WITHIN.toSeconds();
    docker.waitContainerCmd(id).start().awaitStatusCode(seconds, TimeUnit.SECONDS);
    var output = new ToStringConsumer();
    try (var frames = new FrameConsumerResultCallback()) {
      frames.addConsumer(OutputType.STDOUT, output);
      frames.addConsumer(OutputType.STDERR, output);
      docker.logContainerCmd(id).withStdOut(true).withStdErr(true).exec(frames).awaitCompletion();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while changing the routes of a member", e);
    }
    return output.toUtf8String();
  }
}
