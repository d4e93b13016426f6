package dev.keelson.client;

import dev.keelson.client.socket.SocketTransport;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/** {@link FaultContract} over plain sockets. */
@Tag("full")
@Tag("safety")
class SocketTransportFaultTest extends FaultContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }

  @Override
  protected ClientBuilder builder() {
    return super.builder().transport(() -> new SocketTransport(Duration.ofSeconds(60)));
  }
}
