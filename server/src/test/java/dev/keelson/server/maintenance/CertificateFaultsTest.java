package dev.keelson.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.tls.CertificateAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What is wrong with the certificate of one member, or with its callers, while clients write. */
@Timeout(300)
@Tag("full")
@Tag("safety")
class CertificateFaultsTest {
  /** The start of a TLS record that announces more. */
  private static final byte[] HALF_A_HELLO = {22, 3, 1, 2, 0, 1};

  private static final int HALVES_A_PORT = 40;

  @TempDir Path directory;
  private final CertificateAuthority authority =
      CertificateAuthority.create("ca", Instant.now(), SecureCluster.YEAR);

  enum Fault {
    EXPIRED {
      @Override
      void at(int member, SecureCluster cluster, CertificateAuthority authority)
          throws IOException {
        cluster.certify(
            member, authority, Instant.now().minus(SecureCluster.YEAR).minus(Duration.ofDays(1)));
      }
    },
    REVOKED {
      @Override
      void at(int member, SecureCluster cluster, CertificateAuthority authority)
          throws IOException {
        var revoked = List.of(cluster.certify(member, authority));
        for (int other = 0; other < SecureCluster.MEMBERS; other++) {
          cluster.revoke(other, authority, revoked);
        }
      }
    },
    OF_ANOTHER_AUTHORITY {
      @Override
      void at(int member, SecureCluster cluster, CertificateAuthority authority)
          throws IOException {
        cluster.certify(
            member, CertificateAuthority.create("ca", Instant.now(), SecureCluster.YEAR));
      }
    };

    abstract void at(int member, SecureCluster cluster, CertificateAuthority authority)
        throws IOException;
  }

  @ParameterizedTest
  @EnumSource
  void aMemberIsLeftOutUntilItsCertificateIsValidAgain(Fault fault) throws Exception {
    try (var cluster = SecureCluster.start(directory, authority)) {
      var writes = Writes.to(cluster.clientPort(2));
      writes.awaitMore(1);

      fault.at(0, cluster, authority);
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> !cluster.answers(1, 0) && !cluster.answers(2, 0));
      cluster.restart(0); // connections that are open stay
      writes.awaitMore(100);
      assertThat(cluster.member(0).status().hasLeader()).isFalse();

      cluster.certify(0, authority);
      cluster.awaitAllConnected();
      writes.endAndRead(cluster);
    }
  }

  @Test
  @Tag("TL10")
  void handshakesThatAreNeverFinishedHoldNothingUp() throws Exception {
    var halves = new ArrayList<Socket>();
    try (var cluster = SecureCluster.start(directory, authority)) {
      var writes = Writes.to(cluster.clientPort(2));
      for (int port : cluster.securePorts()) {
        for (int i = 0; i < HALVES_A_PORT; i++) {
          var socket = new Socket(InetAddress.getLoopbackAddress(), port);
          halves.add(socket);
          socket.getOutputStream().write(HALF_A_HELLO);
        }
      }

      cluster.restart(0);
      cluster.awaitAllConnected();
      writes.awaitMore(100);

      for (Socket half : halves) {
        half.setSoTimeout(60_000);
        assertThat(isEnded(half)).isTrue();
      }
      writes.endAndRead(cluster);
    } finally {
      for (Socket half : halves) {
        half.close();
      }
    }
  }

  /** Waits for the member to close it; one that was stopped has reset it. */
  private static boolean isEnded(Socket half) throws IOException {
    try {
      return half.getInputStream().read() == -1;
    } catch (SocketException e) {
      return true;
    }
  }
}
