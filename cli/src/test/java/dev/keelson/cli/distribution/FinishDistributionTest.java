package dev.keelson.cli.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.difflib.DiffUtils;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FinishDistributionTest {
  /** Tests of commands run with all jars, so they would not notice. */
  @Test
  void commandsGetTheDiffLibraryButNotTheServersJars(@TempDir Path home)
      throws IOException, InterruptedException, URISyntaxException {
    var source = DiffUtils.class.getProtectionDomain().getCodeSource().getLocation();
    String diff = String.valueOf(Path.of(source.toURI()).getFileName());
    Path lib = Files.createDirectory(home.resolve("lib"));
    Files.createFile(lib.resolve(diff));
    Files.createFile(lib.resolve("rocksdbjni-1.jar"));
    Files.createFile(Files.createDirectory(home.resolve("bin")).resolve("keelson"));

    FinishDistribution.main(new String[] {home.toString(), "true"});

    assertThat(Files.readAllLines(home.resolve(CommandCache.CLASS_PATH))).containsExactly(diff);
  }
}
