package dev.keelson.client.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The public API is documented, including what ends a wait. */
class JavadocTest {
  private static final Pattern PUBLIC_TYPE = Pattern.compile("(?m)^public ");
  private static final Pattern METHOD =
      Pattern.compile(
          "(?m)^ +public (?![^(]*\\b(?:class|record|interface|enum) )[^(=;{]*\\([^{;]*");

  @Test
  void everyPublicMethodIsDocumented() throws IOException {
    var missing = new ArrayList<String>();
    int methods = 0;
    try (var files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String source = Files.readString(file);
        if (!PUBLIC_TYPE.matcher(source).find()) {
          continue;
        }
        for (var method : METHOD.matcher(source).results().toList()) {
          methods++;
          String comment =
              source.substring(source.lastIndexOf("\n\n", method.start()), method.start());
          boolean waits = method.group().contains("InterruptedException");
          if (waits
              ? !comment.contains("timeout") || !comment.contains("@throws InterruptedException")
              : !comment.contains("*/") && !comment.contains("@Override")) {
            missing.add(file.getFileName() + method.group());
          }
        }
      }
    }

    assertThat(methods).isGreaterThan(300);
    assertThat(missing).isEmpty();
  }
}
