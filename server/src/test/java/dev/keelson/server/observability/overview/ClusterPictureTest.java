package dev.keelson.server.observability.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.keelson.api.console.ClusterResponse;
import dev.keelson.api.console.Finding;
import dev.keelson.api.console.MemberReport;
import dev.keelson.api.console.MemberState;
import dev.keelson.api.console.MemberState.Contact;
import dev.keelson.api.console.MemberState.Role;
import dev.keelson.api.console.Verdict.State;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.observability.overview.ClusterPicture.Heard;
import dev.keelson.server.replication.PeerSurvey.Status;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterPictureTest {
  private static Member member(long id) {
    return new Member(
        id,
        "m" + id,
        List.of("http://m" + id + ":2380"),
        List.of("http://m" + id + ":2379"),
        false);
  }

  /** Of a member that follows m1 and is up to date. */
  private static MemberReport.Builder report(long id, long... connectedTo) {
    var report = MemberReport.newBuilder().setLeaderSinceMillis(id);
    var status = report.getStateBuilder().getStatusBuilder();
    status.setLeader(1).setRaftIndex(100).setRaftAppliedIndex(100);
    status.getHeaderBuilder().setClusterId(7).setMemberId(id);
    for (long peer : connectedTo) {
      report.putLinks(peer, 10 * id + peer);
    }
    return report;
  }

  private static Heard heard(MemberReport.Builder report) {
    long id = report.getState().getStatus().getHeader().getMemberId();
    return new Heard(member(id), Status.ANSWERED, Optional.of(report.build()), 0);
  }

  private static Heard silent(long id, Status status) {
    return new Heard(member(id), status, Optional.empty(), 0);
  }

  /** As the first one sees it. */
  private static ClusterResponse picture(Heard... members) {
    return new ClusterPicture(members[0].report().orElseThrow(), List.of(members), List.of())
        .response(0)
        .build();
  }

  @Test
  void followerShowsTheLeadersLinksAndEachMembersLag() {
    var behind = report(3, 1, 2);
    behind.getStateBuilder().getStatusBuilder().setRaftIndex(98).setRaftAppliedIndex(97);

    var cluster = picture(heard(behind), heard(report(1, 2, 3)), heard(report(2, 1, 3)));

    assertThat(cluster.getVerdict().getState()).isEqualTo(State.HEALTHY);
    assertThat(cluster.getVerdict().getSummary()).isEqualTo("Serving, and can lose one member");
    assertThat(cluster.getFindingsList()).isEmpty();
    assertThat(cluster.getLeaderSinceMillis()).isEqualTo(1);
    assertThat(cluster.getMembersList())
        .extracting(
            MemberState::getRole, MemberState::getRoundTripMicros, MemberState::getLagEntries)
        .containsExactly(
            tuple(Role.LEADER, 0L, 0L),
            tuple(Role.FOLLOWER, 12L, 0L),
            tuple(Role.FOLLOWER, 13L, 3L));
  }

  @Test
  void pausedMemberIsMarkedAlthoughItsConnectionIsOpen() {
    var cluster =
        picture(heard(report(1, 2, 3)), heard(report(2, 1, 3)), silent(3, Status.TIMED_OUT));

    assertThat(cluster.getVerdict().getState()).isEqualTo(State.DEGRADED);
    assertThat(cluster.getVerdict().getFailuresTolerated()).isZero();
    assertThat(cluster.getMembers(2).getContact()).isEqualTo(Contact.NO_RESPONSE);
    assertThat(cluster.getFindingsList())
        .extracting(Finding::getLevel, Finding::getAbout)
        .containsExactly(tuple(Finding.Level.ACT_NOW, "m3"));
  }

  @Test
  void olderMembersCountAsServing() {
    var cluster = picture(heard(report(1, 2, 3)), silent(2, Status.OLDER), silent(3, Status.OLDER));

    assertThat(cluster.getVerdict().getState()).isEqualTo(State.HEALTHY);
    assertThat(cluster.getMembers(1).getContact()).isEqualTo(Contact.OLDER_RELEASE);
    assertThat(cluster.getFindingsList())
        .hasSize(2)
        .allMatch(finding -> finding.getAdvice().startsWith("Finish the upgrade"))
        .as("a command that is only named is not offered for copying")
        .allMatch(finding -> finding.getCommandsCount() == 0);
  }

  @Test
  void leaderWithoutFollowersHasNoQuorumEvenBeforeItStepsDown() {
    var cluster =
        picture(heard(report(1)), silent(2, Status.UNREACHABLE), silent(3, Status.UNREACHABLE));

    assertThat(cluster.getVerdict().getState()).isEqualTo(State.NO_QUORUM);
  }

  @Test
  void alarmRefusesWritesAndNamesItsCommand() {
    var full = report(1);
    full.getStateBuilder().getStatusBuilder().addErrors("memberID:1 alarm:NOSPACE");

    var cluster = picture(heard(full));

    assertThat(cluster.getVerdict().getState()).isEqualTo(State.WRITES_REFUSED);
    assertThat(cluster.getFindings(0).getCommandsList())
        .containsExactly("keelson alarm disarm --endpoints=http://m1:2379");
  }

  @Test
  void growthLeadsToItsPrefix() {
    var growing = report(1);
    growing
        .getForecastBuilder()
        .setSecondsUntilFull(7_200)
        .setPrefix(ByteString.copyFromUtf8("/events/"));

    assertThat(picture(heard(growing)).getFindings(0).getPrefix().toStringUtf8())
        .isEqualTo("/events/");
  }

  @Test
  void findingsComeFromTheMetricsOfEachMember() {
    var expiring = report(2, 1).setMetrics("keelson_certificate_days_left{for=\"peers\"} 5\n");

    var cluster = picture(heard(report(1, 2).setMetricsPending(true)), heard(expiring));

    assertThat(cluster.getChecksPending()).isTrue();
    assertThat(cluster.getFindingsList())
        .extracting(Finding::getAbout, Finding::getProblem)
        .containsExactly(tuple("m2", "has a certificate that expires in 5.0 days"));
  }
}
