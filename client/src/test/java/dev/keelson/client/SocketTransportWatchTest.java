package dev.keelson.client;

import dev.keelson.client.socket.SocketTransport;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/** {@link WatchContract} over plain sockets. */
@Tag("full")
@Tag("safety")
class SocketTransportWatchTest extends WatchContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }

  @Override
  protected ClientBuilder builder() {
    return super.builder().transport(() -> new SocketTransport(Duration.ofSeconds(60)));
  }
}
