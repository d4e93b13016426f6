package dev.keelson.client;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A class that is missing stands for one of another version. */
class LibraryCheckTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "io.grpc.internal.ManagedChannelImpl",
        "io.grpc.internal.KeepAliveManager$ClientKeepAlivePinger"
      })
  void mixedVersionsThatCannotConnectAreRefused(String missing) {
    assertThatThrownBy(() -> check(missing))
        .cause()
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("grpc-core-", "keelson-client-shaded");
  }

  @Test
  void mixedVersionsThatWorkAreAccepted() {
    assertThatCode(() -> check("")).doesNotThrowAnyException();
  }

  private static void check(String missing) throws Exception {
    // It stays open, because gRPC's threads may load classes later.
    var loader = new MixedVersions(missing);
    var run = loader.loadClass(LibraryCheck.class.getName()).getDeclaredMethod("run");
    run.setAccessible(true);
    run.invoke(null);
  }

  private static final class MixedVersions extends URLClassLoader {
    private final String missing;

    MixedVersions(String missing) throws MalformedURLException {
      super(new URL[0], getPlatformClassLoader());
      this.missing = missing;
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        addURL(new File(entry).toURI().toURL());
      }
      definePackage("io.grpc.netty", null, null, null, null, "0.1", null, null);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (name.equals(missing)) {
        throw new ClassNotFoundException(name);
      }
      return super.findClass(name);
    }
  }
}
