package dev.keelson.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsSocketsTest {
  private static final int GREETING = 42;

  private final CertificateAuthority authority = Material.authority("ca");
  @TempDir private Path directory;

  /** Connects over loopback to a server with this certificate, as if it were the given host. */
  private int greeting(KeyedCertificate certificate, String host) throws Exception {
    var trusted = new Material(directory).bundle("ca.crt", authority);
    var sockets = TlsSockets.open(Optional.of(trusted), Optional.empty(), true);
    var context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {new OwnKeyManager(Optional.of(certificate))}, null, null);
    var loopback = InetAddress.getLoopbackAddress();
    try (var listener = context.getServerSocketFactory().createServerSocket(0, 1, loopback);
        var plain = new Socket(loopback, listener.getLocalPort())) {
      var server =
          new FutureTask<>(
              () -> {
                try (var accepted = listener.accept()) {
                  accepted.getOutputStream().write(GREETING);
                  return accepted.getInputStream().read();
                }
              });
      new Thread(server, "tls-test-server").start();
      plain.setSoTimeout(60_000);
      return sockets.over(plain, host, listener.getLocalPort()).getInputStream().read();
    }
  }

  @Test
  void serverIsAcceptedUnderItsCertifiedNamesOnly() throws Exception {
    var certificate = authority.issue(Material.member("node.test", "app_etcd_1", "127.0.0.1"));

    for (String host : new String[] {"node.test", "app_etcd_1", "APP_etcd_1", "127.0.0.1"}) {
      assertThat(greeting(certificate, host)).as(host).isEqualTo(GREETING);
    }
    for (String host : new String[] {"other.test", "app_etcd_2", "127.0.0.2"}) {
      assertThatThrownBy(() -> greeting(certificate, host))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(host);
    }
  }

  @Test
  void serverOfAnotherAuthorityIsRejected() {
    var certificate = Material.authority("other").issue(Material.member("node.test", "app_etcd_1"));

    for (String host : new String[] {"node.test", "app_etcd_1"}) {
      assertThatThrownBy(() -> greeting(certificate, host))
          .hasMessage("the server's certificate is not signed by a trusted CA");
    }
  }
}
