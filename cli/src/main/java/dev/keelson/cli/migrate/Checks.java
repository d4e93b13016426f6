package dev.keelson.cli.migrate;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.RangePages;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds out what would not fit, without changing anything. */
public final class Checks {
  /** What members take by default, with room for what a request has besides a value. */
  private static final int USUAL_REQUEST = (3 << 19) - 512;

  private static final Pattern KNOWN = Pattern.compile("3\\.([4-9]|\\d\\d)\\..*");

  private final Cluster source;
  private final List<Finding> findings = new ArrayList<>();

  /** One result. */
  public record Finding(Level level, String text) {}

  /** What a finding means for the migration. */
  public enum Level {
    OK,
    /** It may fail, or somebody should know. */
    NOTE,
    /** It would fail. */
    PROBLEM
  }

  private Checks(Cluster source) {
    this.source = source;
  }

  /** Checks the source, and the target if it runs. */
  public static List<Finding> run(Cluster source, Cluster target) throws InterruptedException {
    var checks = new Checks(source);
    try {
      checks.ofMembers();
      checks.ofAlarms();
      checks.ofAccess();
      checks.ofKeys();
      checks.ofLeases();
      Optional<String> missing = Migration.missing(source, target);
      if (missing.isPresent()) {
        checks.note("the new cluster is not restored yet: " + missing.get());
      } else {
        checks.ofTarget(target);
      }
    } catch (CallFailedException e) {
      boolean anonymous = e.reason().startsWith(EtcdError.USER_EMPTY.message());
      checks.bad(anonymous ? "authentication is enabled: pass --user=root" : e.reason());
    }
    return List.copyOf(checks.findings);
  }

  private void good(String text) {
    findings.add(new Finding(Level.OK, text));
  }

  private void note(String text) {
    findings.add(new Finding(Level.NOTE, text));
  }

  private void bad(String text) {
    findings.add(new Finding(Level.PROBLEM, text));
  }

  private void ofMembers() throws InterruptedException {
    StatusResponse status = Calls.status(source);
    String version = status.getVersion();
    if (!KNOWN.matcher(version).matches()) {
      bad("the old cluster runs version " + version + ": 3.4 or newer is required");
    } else {
      good("the old cluster runs version " + version + ", at revision " + revision(status));
    }
    if (status.getIsLearner()) {
      bad("the old cluster's endpoint is a learner: pass a voting member in --endpoints");
    }
    long learners = Calls.members(source).stream().filter(Member::getIsLearner).count();
    if (learners > 0) {
      note(learners + " of its members are learners: membership is not migrated");
    }
  }

  private static long revision(StatusResponse status) {
    return status.getHeader().getRevision();
  }

  private void ofAlarms() throws InterruptedException {
    for (AlarmMember alarm : Halt.alarms(source)) {
      if (alarm.equals(Halt.ALARM)) {
        note("an earlier cut-over has blocked writes to the old cluster");
      } else if (alarm.getAlarm() == AlarmType.NOSPACE) {
        bad(
            "the old cluster has the NOSPACE alarm, which would be copied: free space, then"
                + " run "
                + source.disarmCommand());
      } else {
        bad(
            "the old cluster has the alarm "
                + alarm.getAlarm()
                + ": its members may hold different data");
      }
    }
  }

  private void ofAccess() throws InterruptedException {
    Access access = Access.of(source);
    if (!access.users().isEmpty()) {
      note(
          ("%d users and %d roles are copied with the snapshot: make later changes in both"
                  + " clusters")
              .formatted(access.users().size(), access.roles().size()));
    }
  }

  /** Reads all of them, for the largest. */
  private void ofKeys() throws InterruptedException {
    var pages = new RangePages(KeySpan.prefixOrAll(ByteString.EMPTY));
    long count = 0;
    long bytes = 0;
    long large = 0;
    KeyValue largest = KeyValue.getDefaultInstance();
    while (pages.hasNext()) {
      for (KeyValue kv :
          pages.take(Calls.await(source.read(KVGrpc.getRangeMethod(), pages.next(0))))) {
        int size = kv.getSerializedSize();
        count++;
        bytes += size;
        large += size > USUAL_REQUEST ? 1 : 0;
        largest = size > largest.getSerializedSize() ? kv : largest;
      }
    }
    good("%d keys, %d bytes in total".formatted(count, bytes));
    if (large > 0) {
      note(
          "%d values exceed the default request size limit; the largest is \"%s\" with %d"
                  .formatted(large, largest.getKey().toStringUtf8(), largest.getValue().size())
              + " bytes: use the old cluster's --max-request-bytes for the new members");
    }
  }

  private void ofLeases() throws InterruptedException {
    int leases = Calls.leases(source).size();
    if (leases > 0) {
      good(leases + " leases keep their IDs");
    }
  }

  private void ofTarget(Cluster target) throws InterruptedException {
    if (Halt.alarms(target).stream().anyMatch(alarm -> !alarm.equals(Halt.ALARM))) {
      bad("the new cluster has active alarms and rejects writes");
    }
    try {
      DistinctClusters.require(source, target);
      Migration.requireCopy(source, target);
      good("the new cluster is at revision " + Calls.revision(target));
      ofUsers(target);
    } catch (MigrationException e) {
      bad(String.valueOf(e.getMessage()));
    }
  }

  private void ofUsers(Cluster target) throws InterruptedException, MigrationException {
    String difference = Access.of(source).difference(Access.of(target));
    if (!difference.isEmpty()) {
      throw new MigrationException(Access.advice(difference));
    }
    var passwords = new Passwords(source, target);
    var differing = passwords.differing();
    if (!differing.isEmpty()) {
      passwords.requireCopyable(differing);
      note(
          "the passwords of "
              + Passwords.names(differing)
              + " differ: the cut-over copies those of the old cluster");
    }
  }
}
