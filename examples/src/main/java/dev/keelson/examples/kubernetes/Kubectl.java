package dev.keelson.examples.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The command line of Kubernetes.
 *
 * @param config names the API server, and has the right to call it
 * @param cache a directory for what it remembers
 */
public record Kubectl(Path program, Path config, Path cache) {
  /**
   * Returns what the command prints.
   *
   * @throws IOException if it fails
   */
  public String run(List<String> arguments) throws IOException, InterruptedException {
    var builder = new ProcessBuilder(program.toString(), "--request-timeout=20s");
    builder.command().addAll(arguments);
    builder.environment().put("KUBECONFIG", config.toString());
    builder.environment().put("KUBECACHEDIR", cache.toString());
    var process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new IOException("kubectl " + String.join(" ", arguments) + ": " + said);
    }
    return said;
  }
}
