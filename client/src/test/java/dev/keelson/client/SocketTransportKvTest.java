package dev.keelson.client;

import dev.keelson.client.socket.SocketTransport;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/** {@link KvContract} over plain sockets. */
@Tag("full")
class SocketTransportKvTest extends KvContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }

  @Override
  protected ClientBuilder builder() {
    return super.builder().transport(() -> new SocketTransport(Duration.ofSeconds(60)));
  }
}
