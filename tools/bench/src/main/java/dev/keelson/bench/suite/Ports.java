package dev.keelson.bench.suite;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Ports of loopback where nothing listens. */
public final class Ports {
  private static final int FIRST = 23_790;
  private static final int FIRST_BASE = 1_100;
  private static final int LAST_OFFSET = 30_000;

  /** From here on the kernel takes ports for connections. */
  private static final int END = 32_000;

  private Ports() {}

  /** The first of that many free ports in a row. */
  static int free(int count) throws SuiteException {
    // Suites that run at the same time would otherwise choose the same ports.
    int start = FIRST + (int) (ProcessHandle.current().pid() % 73) * 100;
    return IntStream.iterate(start, first -> first < END, first -> first + count)
        .filter(first -> IntStream.range(first, first + count).allMatch(Ports::isFree))
        .findFirst()
        .orElseThrow(
            () ->
                new SuiteException(
                    "cannot find %d consecutive free ports from %d to %d"
                        .formatted(count, start, END)));
  }

  /**
   * A value for {@code keelson up --port-base} with which all three members stay below END. It is
   * random, because other programs may look for one at the same time.
   */
  public static int freeBase() throws SuiteException {
    return RandomGenerator.getDefault()
        .ints(100, FIRST_BASE, END - LAST_OFFSET)
        .filter(base -> ofUp(base).allMatch(client -> isFree(client) && isFree(client + 1)))
        .findFirst()
        .orElseThrow(() -> new SuiteException("cannot find free ports for keelson up"));
  }

  /** The client ports of {@code keelson up}. Each peer port is one higher. */
  static IntStream ofUp(int base) {
    return IntStream.of(base, base + 20_000, base + LAST_OFFSET);
  }

  private static boolean isFree(int port) {
    try (var socket = new ServerSocket()) {
      // As members do: lingering connections of an earlier run are no obstacle.
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
