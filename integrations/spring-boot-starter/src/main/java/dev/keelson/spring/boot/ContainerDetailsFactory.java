package dev.keelson.spring.boot;

import dev.keelson.testcontainers.KeelsonContainer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/** Connects the client to a {@link KeelsonContainer} that has {@code @ServiceConnection}. */
final class ContainerDetailsFactory
    extends ContainerConnectionDetailsFactory<KeelsonContainer, KeelsonConnectionDetails> {
  @Override
  protected KeelsonConnectionDetails getContainerConnectionDetails(
      ContainerConnectionSource<KeelsonContainer> source) {
    return new KeelsonDetails(source);
  }

  private static final class KeelsonDetails extends ContainerConnectionDetails<KeelsonContainer>
      implements KeelsonConnectionDetails {
    KeelsonDetails(ContainerConnectionSource<KeelsonContainer> source) {
      super(source);
    }

    @Override
    public List<String> getEndpoints() {
      return List.of(getContainer().endpoint());
    }

    @Override
    public @Nullable SslBundle getSslBundle() {
      return super.getSslBundle();
    }
  }
}
