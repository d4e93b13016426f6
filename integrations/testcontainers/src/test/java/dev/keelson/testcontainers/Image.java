package dev.keelson.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** The image of this source tree. */
final class Image {
  private static final int BUILT_WITHIN_MINUTES = 10;

  private Image() {}

  /** Nothing is done for what has not changed. */
  static void build() throws IOException, InterruptedException {
    Process script =
        new ProcessBuilder("deploy/compose.sh", "images")
            .directory(new File(System.getProperty("keelson.root")))
            .inheritIO()
            .start();
    try {
      assertThat(script.waitFor(BUILT_WITHIN_MINUTES, TimeUnit.MINUTES)).isTrue();
      assertThat(script.exitValue()).isZero();
    } finally {
      script.destroy();
    }
  }
}
