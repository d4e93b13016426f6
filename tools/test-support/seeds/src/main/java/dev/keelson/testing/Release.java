package dev.keelson.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;

/** A released commit, with which every later build must stay compatible. */
public record Release(String commit, String clusterVersion, int featureLevel) {
  /** All releases, oldest first. */
  public static List<Release> all() {
    try {
      return Files.readAllLines(SourceTree.ROOT.resolve("tools/system-tests/released/releases.txt"))
          .stream()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" ", -1))
          .map(words -> new Release(words[0], words[1], Integer.parseInt(words[2])))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static Release of(String commit) {
    return all().stream().filter(release -> release.commit.equals(commit)).findAny().orElseThrow();
  }

  public boolean isAfter(Release other) {
    return all().indexOf(this) > all().indexOf(other);
  }

  public boolean isNewest() {
    var all = all();
    return equals(all.get(all.size() - 1));
  }

  /** Whether the release has quotas and the journal, which were released together. */
  public boolean hasQuotasAndJournal() {
    return featureLevel >= 2;
  }

  @Override
  public String toString() {
    return commit;
  }
}
