package dev.keelson.client.guide;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SpringBootGuideTest {
  /** outside-projects.sh builds and runs these files. */
  @Test
  void pageShowsTheFilesOfTheExampleProject() throws IOException {
    Path page = Path.of(System.getProperty("keelson.root"), "docs", "start", "spring-boot.md");
    new Guide(page, List.of()).check();
  }
}
