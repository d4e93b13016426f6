package dev.keelson.machine.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ReservedPortTest {
  private static InetSocketAddress addressOf(ReservedPort port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port.number());
  }

  private static int released(ReservedPort port) {
    port.close();
    return port.number();
  }

  @Test
  void isKeptFromOthersWhileItsMemberIsDown() throws IOException {
    try (var port = ReservedPort.any();
        var other = new Socket();
        var client = new Socket()) {
      assertThatThrownBy(() -> other.bind(addressOf(port))).isInstanceOf(BindException.class);
      assertThatThrownBy(() -> client.connect(addressOf(port)))
          .isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void letsItsMemberListen() throws IOException {
    try (var port = ReservedPort.any();
        var member = new ServerSocket()) {
      member.bind(addressOf(port));

      try (var client = new Socket()) {
        client.connect(addressOf(port));
        assertThat(client.isConnected()).isTrue();
      }
    }
  }

  /** Clusters that start beside each other do not meet at one port. */
  @Test
  void isGivenOnce() {
    var ports = Stream.generate(ReservedPort::any).limit(200).parallel().toList();

    assertThat(ports.stream().map(ReservedPort::number)).doesNotHaveDuplicates();
    ports.forEach(ReservedPort::close);
  }

  @Test
  void stablePortSkipsAnotherReservationAndLetsItsMemberListen() throws IOException {
    try (var taken = ReservedPort.stable().get();
        var port = ReservedPort.nextFree(List.of(taken.number(), 0).iterator());
        var member = new ServerSocket()) {
      assertThat(port.number()).isNotEqualTo(taken.number());
      member.bind(addressOf(taken));
    }
  }

  /** Outside Linux, no socket holds the ports that a cluster has already got. */
  @Test
  void stablePortsAreDistinctEvenIfNotHeld() {
    var ports = Stream.generate(ReservedPort.stable()).limit(350).map(ReservedPortTest::released);

    assertThat(ports).doesNotHaveDuplicates();
  }

  @Test
  void onePortThatIsTakenIsNamed() throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> ReservedPort.of(taken.getLocalPort()))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining(Integer.toString(taken.getLocalPort()));
    }
  }
}
