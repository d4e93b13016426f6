package dev.keelson.member.testing;

import dev.keelson.machine.net.ReservedPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The members of a cluster to be started: names, data under one temporary directory, and ports that
 * stay theirs while they are down. Not thread-safe.
 */
public final class ClusterLayout implements AutoCloseable {
  private final Path root = temporaryDirectory();
  private final List<ReservedPort> ports = new ArrayList<>();
  private final List<MemberSpec> members = new ArrayList<>();

  private ClusterLayout() {}

  public static ClusterLayout of(int size, List<String> flags) {
    var layout = new ClusterLayout();
    List<Integer> peerPorts = IntStream.range(0, size).mapToObj(i -> layout.reserve()).toList();
    String initial =
        IntStream.range(0, size)
            .mapToObj(i -> name(i) + "=http://127.0.0.1:" + peerPorts.get(i))
            .collect(Collectors.joining(","));
    String token = UUID.randomUUID().toString();
    for (int i = 0; i < size; i++) {
      layout.members.add(
          new MemberSpec(
              name(i),
              layout.root.resolve(name(i)),
              layout.reserve(),
              peerPorts.get(i),
              initial,
              token,
              flags));
    }
    return layout;
  }

  /** One more member, which joins after it was added to the cluster. */
  public MemberSpec join() {
    MemberSpec last = members.get(members.size() - 1);
    String name = name(members.size());
    int peerPort = reserve();
    members.add(
        new MemberSpec(
            name,
            root.resolve(name),
            reserve(),
            peerPort,
            last.initialCluster() + "," + name + "=http://127.0.0.1:" + peerPort,
            last.token(),
            last.withFlags("--initial-cluster-state=existing").flags()));
    return members.get(members.size() - 1);
  }

  private int reserve() {
    ports.add(ReservedPort.any());
    return ports.get(ports.size() - 1).number();
  }

  public List<MemberSpec> members() {
    return List.copyOf(members);
  }

  /** The directory that holds all of the cluster's files. */
  public Path root() {
    return root;
  }

  /** Leaves the ports to others, and removes every file of the cluster. */
  @Override
  public void close() {
    ports.forEach(ReservedPort::close);
    if (Files.notExists(root)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String name(int index) {
    return "m" + (index + 1);
  }

  private static Path temporaryDirectory() {
    try {
      return Files.createTempDirectory("keelson-cluster");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
