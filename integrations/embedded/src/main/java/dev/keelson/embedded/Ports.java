package dev.keelson.embedded;

import dev.keelson.machine.disk.PrivateFiles;
import dev.keelson.machine.net.ReservedPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The client and peer ports, in the order of the members. A cluster on disk keeps its ports, since
 * members know each other by peer URLs.
 */
record Ports(List<ReservedPort> clients, List<ReservedPort> peers) implements AutoCloseable {
  private static final String FILE = "ports";

  static Ports of(int members, Optional<Path> directory) {
    Optional<Path> file = directory.map(data -> data.resolve(FILE));
    if (file.isEmpty()) {
      return reserve(members, ReservedPort::any);
    }
    if (!Files.exists(file.get())) {
      var ports = reserve(members, ReservedPort.stable());
      write(file.get(), ports);
      return ports;
    }
    List<Integer> known = read(file.get());
    if (known.size() != 2 * members) {
      throw new IllegalArgumentException(
          "%s contains the data of %d members, but %d were requested"
              .formatted(directory.orElseThrow(), known.size() / 2, members));
    }
    var numbers = known.iterator();
    return reserve(members, () -> ReservedPort.of(numbers.next()));
  }

  private static Ports reserve(int members, Supplier<ReservedPort> port) {
    var reserved = new ArrayList<ReservedPort>();
    try {
      while (reserved.size() < 2 * members) {
        reserved.add(port.get());
      }
    } catch (UncheckedIOException e) {
      reserved.forEach(ReservedPort::close);
      throw new EmbeddedException(String.valueOf(e.getMessage()), e);
    }
    return new Ports(
        List.copyOf(reserved.subList(0, members)),
        List.copyOf(reserved.subList(members, 2 * members)));
  }

  private static List<Integer> read(Path file) {
    try {
      return Files.readString(file).lines().map(Integer::valueOf).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          file + " is corrupt: expected one port number per line", e);
    }
  }

  private static void write(Path file, Ports ports) {
    var lines = ports.all().map(port -> Integer.toString(port.number())).toList();
    try {
      PrivateFiles.createDirectories(file.toAbsolutePath().resolveSibling(""));
      Files.write(file, lines);
    } catch (IOException e) {
      ports.close();
      throw new UncheckedIOException(e);
    }
  }

  private Stream<ReservedPort> all() {
    return Stream.concat(clients.stream(), peers.stream());
  }

  @Override
  public void close() {
    all().forEach(ReservedPort::close);
  }
}
