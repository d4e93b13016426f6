package dev.keelson.client.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tutorial's program needs no newer Java than the client. */
class FirstClientTest {
  @Test
  void compilesForJava17(@TempDir Path classes) {
    Path source =
        Path.of(System.getProperty("keelson.root"), "examples/first-client/FirstClient.java");
    var messages = new StringWriter();
    var out = new PrintWriter(messages);

    int status =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(
                out,
                out,
                "--release=17",
                "-proc:none",
                "--class-path=" + System.getProperty("java.class.path"),
                "-d",
                classes.toString(),
                source.toString());

    assertThat(status).as(messages.toString()).isZero();
  }
}
