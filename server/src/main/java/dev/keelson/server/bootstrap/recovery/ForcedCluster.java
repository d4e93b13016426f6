package dev.keelson.server.bootstrap.recovery;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.bootstrap.restore.Tools;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code --force-new-cluster}: at its start a member becomes the only one of its cluster. Once: a
 * flag that was left in a service's file must not throw out the members that were added since.
 */
public final class ForcedCluster {
  private static final Logger log = LoggerFactory.getLogger(ForcedCluster.class);

  /** Notes that it was done; there until the member starts without the flag. */
  private static final String DONE = "FORCED";

  private final Tools tools;
  private final ServerConfig.Identity place;
  private final Path home;

  private ForcedCluster(Tools tools, ServerConfig.Identity place, Path home) {
    this.tools = tools;
    this.place = place;
    this.home = home;
  }

  /**
   * Carries the flag out, if it is given and the member has data.
   *
   * @throws IOException with one line for the operator; nothing was changed
   */
  public static void runIfAsked(Tools tools, ServerConfig config) throws IOException {
    var place = config.identity();
    var files = MemberDirectory.of(tools.disk(), place.dataDir(), place.walDir());
    var forced = new ForcedCluster(tools, place, files.home());
    if (!config.membership().forceNewCluster()) {
      forced.forget();
    } else if (MemberFile.exists(tools.disk(), files.home())) {
      forced.run();
    } else {
      log.warn("--force-new-cluster has no effect: {} holds no data", place.dataDir());
    }
  }

  private void run() throws IOException {
    try (var member = StoppedMember.open(tools, place.dataDir(), place.walDir())) {
      if (!member.isAlone()) {
        requireFirst(member);
        var survivors = Survivors.of(List.of(member));
        log.warn(
            "--force-new-cluster: continuing as a single-member cluster term={} index={}:"
                + " writes that only other members hold are lost; permanently removed: {}",
            member.last().term(),
            member.last().index(),
            names(survivors.others()));
        survivors.recover(0);
      }
      remember();
    }
    log.warn("--force-new-cluster has been applied: remove the flag before you add members");
  }

  private void requireFirst(StoppedMember member) throws IOException {
    if (tools.disk().exists(home.resolve(DONE))) {
      throw new RecoveryException(
          ("--force-new-cluster was already applied at an earlier start, and %s were"
                  + " added since then: remove the flag. If quorum is lost again, run keelson"
                  + " recover %s")
              .formatted(names(Survivors.of(List.of(member)).others()), place.dataDir()));
    }
  }

  private static String names(List<Member> members) {
    return members.stream().map(Member::nameOrId).collect(Collectors.joining(", "));
  }

  private void remember() throws IOException {
    if (!tools.disk().exists(home.resolve(DONE))) {
      try (var file = tools.disk().open(home.resolve(DONE), Disk.Mode.CREATE)) {
        file.syncData();
      }
      tools.disk().syncDirectory(home);
    }
  }

  private void forget() throws IOException {
    if (tools.disk().exists(home.resolve(DONE))) {
      tools.disk().delete(home.resolve(DONE));
      tools.disk().syncDirectory(home);
    }
  }
}
