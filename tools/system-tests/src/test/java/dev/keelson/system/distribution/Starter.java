package dev.keelson.system.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * How an installer starts etcd, and what it asks of it then.
 *
 * <p>The first paragraph of its file names the source. Sections follow, each a line with its name,
 * and indented lines: {@code flags}, {@code environment}, {@code file PATH} in the data directory,
 * {@code checks} for a shell, each of which must succeed in the end.
 *
 * @param keys the form of private keys
 */
record Starter(
    String keys,
    List<String> flags,
    Map<String, String> environment,
    Map<String, String> files,
    List<String> checks) {

  /** Reads a file, with the value of each {@code {name}} in it. */
  static Starter read(Path file, Map<String, String> values) throws IOException {
    String text = Files.readString(file);
    for (var value : values.entrySet()) {
      text = text.replace("{" + value.getKey() + "}", value.getValue());
    }
    var sections = new LinkedHashMap<String, List<String>>();
    List<String> lines = new ArrayList<>();
    for (String line : text.substring(text.indexOf("\n\n") + 2).lines().toList()) {
      if (line.startsWith("  ")) {
        lines.add(line.substring(2));
      } else {
        lines = new ArrayList<>();
        sections.put(line, lines);
      }
    }
    return of(sections);
  }

  private static Starter of(Map<String, List<String>> sections) {
    var files = new LinkedHashMap<String, String>();
    String keys = "rsa-pkcs1";
    for (var section : sections.entrySet()) {
      String[] words = section.getKey().split(" ", 2);
      switch (words[0]) {
        case "file" -> files.put(words[1], String.join("\n", section.getValue()));
        case "keys" -> keys = words[1];
        case "flags", "environment", "checks" -> {}
        default -> throw new IllegalArgumentException("no such section: " + section.getKey());
      }
    }
    var environment = new LinkedHashMap<String, String>();
    for (String variable : sections.getOrDefault("environment", List.of())) {
      int equals = variable.indexOf('=');
      environment.put(variable.substring(0, equals), variable.substring(equals + 1));
    }
    return new Starter(
        keys,
        sections.getOrDefault("flags", List.of()),
        environment,
        files,
        sections.getOrDefault("checks", List.of()));
  }
}
