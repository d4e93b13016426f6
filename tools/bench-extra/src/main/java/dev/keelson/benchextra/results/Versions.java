package dev.keelson.benchextra.results;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/** Makes sure that all figures of a page come from the same code of Keelson and of etcd. */
record Versions(Shell shell) {
  private static final Pattern COMMIT = Pattern.compile("commit ([0-9a-f]{12})");

  /** The sources of the measured programs. Packaging, tests and benchmarks may differ. */
  private static final String PROGRAM_PATHS =
      " -- raft storage lease server client cli common pom.xml .mvn tools/native"
          + " ':!*/src/test/*' ':!*.md'";

  /** The commit in the output of {@code keelson version}. */
  static String commit(String version) throws IOException {
    var commit = COMMIT.matcher(version);
    if (!commit.find()) {
      throw new IOException("cannot find the commit in this version: " + version);
    }
    return commit.group(1);
  }

  void requireCurrent(String built) throws IOException, InterruptedException {
    if (differs(built)) {
      throw new IOException(
          "the sources differ from the built commit %s; commit them and run ./dev build"
              .formatted(built));
    }
  }

  void requireSameCode(String what, String commit, String measured)
      throws IOException, InterruptedException {
    if (!commit.equals(measured) && differs(commit + " " + measured)) {
      throw new IOException(
          "cannot mix commits: %s is from %s, whose code differs from that of %s"
              .formatted(what, commit, measured));
    }
  }

  /** Also checks that the runs agree with each other. */
  void requireSame(List<Run.Origin> origins, String file) throws IOException, InterruptedException {
    String remedy = "; delete it or choose another --data";
    var commits = origins.stream().map(Run.Origin::commit).distinct().toList();
    for (String commit : commits) {
      if (commits.size() > 1) {
        requirePresent(commit, file);
      }
    }
    for (String commit : commits) {
      try {
        requireSameCode("a run in " + file, commit, commits.getLast());
      } catch (IOException e) {
        throw new IOException(e.getMessage() + remedy, e);
      }
    }
    var machines = origins.stream().map(Run.Origin::machine).distinct().toList();
    if (machines.size() > 1) {
      throw new IOException("cannot mix machines %s in %s%s".formatted(machines, file, remedy));
    }
    var etcds = origins.stream().map(Run.Origin::etcd).distinct().toList();
    if (etcds.size() > 1) {
      throw new IOException("cannot mix etcd versions %s in %s%s".formatted(etcds, file, remedy));
    }
  }

  private void requirePresent(String commit, String file) throws IOException, InterruptedException {
    try {
      differs(commit + " " + commit);
    } catch (IOException e) {
      throw new IOException(
          "cannot find commit %s of %s in this clone; run git fetch, with --unshallow if needed"
              .formatted(commit, file),
          e);
    }
  }

  /** Compares two commits, or one with the working tree. */
  private boolean differs(String commits) throws IOException, InterruptedException {
    if (!commits.matches("[0-9a-f ]+")) {
      throw new IOException("not a commit: " + commits);
    }
    return !shell.output("git diff --name-only " + commits + PROGRAM_PATHS).isBlank();
  }
}
