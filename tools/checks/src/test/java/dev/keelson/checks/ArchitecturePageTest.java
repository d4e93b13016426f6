package dev.keelson.checks;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** docs/internals/architecture.md lists all packages and threads. */
class ArchitecturePageTest {
  private static final Path ROOT = Repository.ROOT;
  private static final Path PAGE = ROOT.resolve(Path.of("docs", "internals", "architecture.md"));
  private static final String BEGIN = "<!-- packages: written by ArchitecturePageTest -->\n";
  private static final String END = "<!-- end of packages -->\n";

  private static final Pattern COMMENT = Pattern.compile("(?s)//[^\n]*|/\\*.*?\\*/");
  private static final Pattern NAME = Pattern.compile("\"(keelson(?:-[a-z]+)+)-?\"");
  private static final Pattern THREAD_ROW = Pattern.compile("(?m)^\\| `(keelson[a-z-]+?)(?:-N)?`");

  /** Names that match but are no threads: an attribute's key, and the prefix of a file. */
  private static final List<String> NO_THREADS =
      List.of(
          "keelson-executor",
          "keelson-changes",
          "keelson-member",
          "keelson-certificate-user",
          "keelson-cluster-id");

  /** The classes of the command line that start threads in a member's process. */
  private static final List<String> MEMBER_PROCESS =
      List.of("PodCommand.java", "StatusPort.java", "MemberCommand.java", "HeapTrim.java");

  /** With {@code -Dkeelson.rewrite=true} it writes the table instead. */
  @Test
  void everyPackageStandsThereWithItsFirstSentence() throws IOException {
    String page = Files.readString(PAGE);
    int from = page.indexOf(BEGIN) + BEGIN.length();
    int to = page.indexOf(END);
    if (Boolean.getBoolean("keelson.rewrite")) {
      Files.writeString(PAGE, page.substring(0, from) + packages() + page.substring(to));
      return;
    }

    assertThat(page.substring(from, to)).isEqualTo(packages());
  }

  @Test
  void everyThreadOfAMemberHasARow() throws IOException {
    SortedSet<String> rows = new TreeSet<>();
    THREAD_ROW.matcher(Files.readString(PAGE)).results().forEach(row -> rows.add(row.group(1)));

    assertThat(rows).isEqualTo(threads());
  }

  private static SortedSet<String> threads() throws IOException {
    var threads = new TreeSet<String>();
    List<Path> files = sources("common/machine", "common/tls", "server", "storage");
    sources("cli").stream()
        .filter(file -> MEMBER_PROCESS.contains(file.getFileName().toString()))
        .forEach(files::add);
    for (Path file : files) {
      String code = COMMENT.matcher(Files.readString(file)).replaceAll("");
      NAME.matcher(code).results().forEach(name -> threads.add(name.group(1)));
    }
    threads.removeAll(NO_THREADS);
    return threads;
  }

  private static String packages() throws IOException {
    SortedMap<String, String> sentences = new TreeMap<>();
    for (Path file : sources("raft", "common/machine", "storage", "common/etcd-files", "server")) {
      if (file.endsWith("package-info.java")) {
        String text = Files.readString(file);
        String name = text.replaceFirst("(?s).*\npackage dev\\.keelson\\.([\\w.]+);.*", "$1");
        sentences.put(name, firstSentence(text));
      }
    }
    return sentences.entrySet().stream()
        .map(entry -> "| `" + entry.getKey() + "` | " + entry.getValue() + " |\n")
        .collect(joining("", "| Package | Contents |\n|---|---|\n", ""));
  }

  private static String firstSentence(String source) {
    String comment = source.substring(source.indexOf("/**") + 3, source.indexOf("*/"));
    return comment
        .replaceAll("\\s*\n \\*\\s*", " ")
        .replaceAll("\\{@\\w+ (?:[\\w.]+\\.)?(\\w+)}", "`$1`")
        .strip()
        .replaceFirst("(?s)(?<=\\.) .*", "");
  }

  private static List<Path> sources(String... modules) throws IOException {
    var files = new ArrayList<Path>();
    for (String module : modules) {
      try (Stream<Path> all = Files.walk(ROOT.resolve(Path.of(module, "src", "main", "java")))) {
        all.filter(file -> file.toString().endsWith(".java")).forEach(files::add);
      }
    }
    return files;
  }
}
