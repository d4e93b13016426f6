package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.RawText;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs another program on this process's terminal, in the environment of the command's caller. */
final class Programs {
  /** The launcher saves its initial environment here in Base64, because a shell changes it. */
  private static final String SAVED = "keelson_environment";

  /** Variables by which the source tree's script calls the launcher. */
  private static final String INTERNAL = "keelson_source_";

  private static final Charset PLATFORM =
      Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));

  private Programs() {}

  /**
   * Starts the program.
   *
   * @param variables additional environment variables
   */
  static Process start(List<String> command, Map<String, String> variables, Invocation call)
      throws CtlException {
    var builder = new ProcessBuilder(command).inheritIO();
    if (call.isEtcdctl()) {
      builder.redirectInput(new File("/dev/null"));
    }
    Map<String, String> changed = restore(builder.environment());
    changed.putAll(variables);
    var script = new StringBuilder();
    changed.forEach(
        (name, value) -> {
          if (isEncodable(value) || !name.matches("[A-Za-z_]\\w*")) {
            builder.environment().put(name, value);
          } else {
            script.append("export ").append(name).append('=').append(quoted(value)).append(';');
          }
        });
    // The JDK cannot pass bytes that are not text in the locale's charset, but a shell can.
    if (!script.isEmpty() || !command.stream().allMatch(Programs::isEncodable)) {
      script.append("exec");
      command.forEach(word -> script.append(' ').append(quoted(word)));
      builder.command("/bin/sh", "-c", script.toString());
    }
    try {
      return builder.start();
    } catch (IOException e) {
      throw CtlException.failed(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Removes the variables that the launcher added, and returns those that it changed or dropped.
   * The others are not touched, because the JDK passes on their original bytes.
   */
  private static Map<String, String> restore(Map<String, String> environment) {
    String saved = environment.get(SAVED);
    if (saved == null) {
      return new HashMap<>();
    }
    Map<String, String> original = RawArguments.variables(Base64.getMimeDecoder().decode(saved));
    original.keySet().removeIf(name -> name.startsWith(INTERNAL));
    RawArguments.environment()
        .forEach(
            (name, value) -> {
              if (!original.containsKey(name)) {
                environment.remove(name);
              }
              original.remove(name, value);
            });
    return original;
  }

  private static boolean isEncodable(String text) {
    return Arrays.equals(text.getBytes(PLATFORM), RawText.array(text));
  }

  /** Quotes a word for the shell, in ASCII. */
  private static String quoted(String word) {
    var quoted = new StringBuilder("'");
    byte[] bytes = RawText.array(word);
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] >= 0) {
        quoted.append(bytes[i] == '\'' ? "'\\''" : String.valueOf((char) bytes[i]));
        continue;
      }
      quoted.append(i > 0 && bytes[i - 1] < 0 ? "" : "'\"$(printf '");
      quoted.append('\\').append(Integer.toOctalString(Byte.toUnsignedInt(bytes[i])));
      quoted.append(i + 1 < bytes.length && bytes[i + 1] < 0 ? "" : "')\"'");
    }
    return quoted.append('\'').toString();
  }
}
