package dev.keelson.server.bootstrap.restore;

import static dev.keelson.server.bootstrap.restore.EtcdDirectory.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.etcd.wal.EtcdRequest;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.server.cluster.EtcdData;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.RejoinMarker;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.replication.transport.MemberQuery.Answer;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.mvcc.engine.RocksEngine;
import dev.keelson.storage.mvcc.engine.RocksEngines;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The states in which etcd can be stopped, and what etcd would make of each at a restart. */
class EtcdRestartTest {
  @TempDir private Path folder;

  private final Map<Long, Answer> answers = new HashMap<>();
  private final Map<Long, String> waitsFor = new HashMap<>();

  /** Gives a process the answers so far, and cancels it when it would wait. */
  private final class Companions implements ImportPeers, ImportPeers.Announcement {
    private final long id;

    Companions(long id) {
      this.id = id;
    }

    @Override
    public Member self(long own, boolean learner) {
      return new Member(own, "m" + own, EtcdDirectory.urls(own), List.of("http://c"), learner);
    }

    @Override
    public List<Answer> ask(List<String> peerUrls) {
      return answers.values().stream().filter(answer -> answer.by() != id).toList();
    }

    @Override
    public Announcement announce(EtcdData data, List<Member> members) {
      answers.put(
          id, new Answer(id, data.tableWith(members), Optional.empty(), Optional.of(data), 0, 0));
      return this;
    }

    @Override
    public void rest() {
      throw new CancellationException();
    }

    @Override
    public void waitsFor(NotReadyReason what) {
      waitsFor.put(id, what.text());
    }

    @Override
    public void close() {}
  }

  private EtcdDirectory member(long id, long... members) throws IOException {
    return new EtcdDirectory(folder, id, members);
  }

  private EtcdDirectory ofThree(long id) throws IOException {
    return member(id, 1, 2, 3);
  }

  /** Returns false if the member waits. */
  private boolean start(EtcdDirectory member, String... flags) throws IOException {
    var all = Stream.concat(Stream.of("--data-dir=" + member.path), Stream.of(flags));
    try {
      EtcdTakeover.run(
          new StorageEnvironment(
              new PosixDisk(), new RocksEngines(EngineConfig.small()), new SeededRandom(6)),
          ServerConfig.of(all.toArray(String[]::new)),
          Optional.of(new Companions(member.id)));
      return true;
    } catch (CancellationException e) {
      return false;
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Returns all that found a cluster if none of them learns in time that another one has. */
  private List<Long> founders(EtcdDirectory... members) throws IOException {
    for (var member : members) {
      member.stop();
    }
    var founders = new ArrayList<Long>();
    for (int round = 0; round < 2; round++) {
      for (var member : members) {
        if (!founders.contains(member.id) && start(member)) {
          founders.add(member.id);
        }
      }
    }
    return founders;
  }

  private static MemberTable table(EtcdDirectory member) throws IOException {
    var state = StateDirectory.open(new PosixDisk(), member.path.resolve("member/state"));
    try (var store =
        MvccStore.open(
            RocksEngine.open(state.live(), EngineConfig.small()), MvccConfig.defaults())) {
      return MemberRegister.load(store).orElseThrow().table();
    }
  }

  private static List<Long> members(EtcdDirectory member) throws IOException {
    return table(member).members().stream().map(Member::id).toList();
  }

  private boolean joinsAsVoter(EtcdDirectory member, EtcdDirectory founder) throws IOException {
    answers.put(founder.id, new Answer(founder.id, table(founder), Optional.empty()));
    assertThat(start(member)).as("joins; waits for %s", waitsFor.get(member.id)).isTrue();
    return new RejoinMarker(new PosixDisk(), member.path.resolve("member")).read().isPresent();
  }

  private static List<String> rows(EtcdDirectory member, String kind) throws IOException {
    return StoredRows.of(member.path).rows().stream()
        .filter(row -> row.startsWith("{\"t\":\"" + kind + "\""))
        .toList();
  }

  private static List<String> keys(EtcdDirectory member) throws IOException {
    return rows(member, "put").stream()
        .map(row -> row.replaceFirst(".*\"key\":\"([^\"]*)\".*", "$1"))
        .map(key -> new String(Base64.getDecoder().decode(key), UTF_8))
        .toList();
  }

  @Test
  void formerLeaderWithReplacedEntriesDoesNotFound() throws IOException {
    var m1 = ofThree(1).put("a", "b", "c", "d", "e", "f").newTerm(3).commit().applied(4);
    var m2 = ofThree(2).newTerm(3).put("acknowledged").commit();

    assertThat(founders(m1, m2, ofThree(3).newTerm(3).put("acknowledged"))).containsExactly(3L);
  }

  @Test
  void membersOfTheRestoredSnapshotAreIgnoredBeforeVersion36() throws IOException {
    var m1 = member(1, 1).snapshot(1, 1).applied(1).storedMember(1).storedMember(9).put("a");

    assertThat(founders(m1)).containsExactly(1L);
    assertThat(members(m1)).containsExactly(1L);
  }

  @Test
  void databaseHasTheMembersSinceVersion36() throws IOException {
    var m1 = member(1, 1, 9).applied(2).storedMember(1);

    assertThat(founders(m1.store("meta", "storageVersion", "3.6.0".getBytes(UTF_8))))
        .containsExactly(1L);
  }

  @Test
  void changesThatEtcdRejectedHaveNoEffect() throws IOException {
    var m1 = member(1, 1).addAt(2, 1).addLearner(3).addLearner(4).promote(5).update(6, 6);
    m1.update(3, 1).remove(3).addLearner(3).commit();

    assertThat(founders(m1)).containsExactly(1L);
    assertThat(members(m1)).containsExactly(1L);
  }

  @Test
  void learnerNeitherFoundsNorBecomesAVoter() throws IOException {
    var m1 = member(1, 1).addLearner(2).publish(2).put("a").commit();
    var m2 = member(2, 1).addLearner(2).publish(2).put("a").commit().put("unacknowledged");

    assertThat(founders(m2, m1)).containsExactly(1L);
    assertThat(joinsAsVoter(m2, m1)).isFalse();
  }

  @Test
  void missingLearnerIsNotAwaited() throws IOException {
    var m1 = member(1, 1).addLearner(2).publish(2).commit();

    assertThat(founders(m1)).containsExactly(1L);
    assertThat(members(m1)).containsExactly(1L, 2L);
  }

  @Test
  void learnerThatMissedItsPromotionBecomesAVoter() throws IOException {
    var m1 = member(1, 1).addLearner(2).publish(2).promote(2).commit();
    var m2 = member(2, 1).addLearner(2).publish(2).commit();

    assertThat(founders(m1, m2)).containsExactly(1L);
    assertThat(joinsAsVoter(m2, m1)).isTrue();
  }

  @Test
  void addedMemberThatNeverStartedIsNotAwaited() throws IOException {
    assertThat(founders(ofThree(1).add(4).commit(), ofThree(2).add(4), ofThree(3)))
        .containsExactly(2L);
  }

  @Test
  void addedMemberYieldsToAFounderThatDoesNotAwaitIt() throws IOException {
    var m4 = ofThree(4).add(4).commit().publish(4);

    assertThat(founders(m4, ofThree(1).add(4).commit(), ofThree(2).add(4), ofThree(3)))
        .containsExactly(2L);
  }

  @Test
  void addedMemberFoundsIfItHasTheNewestData() throws IOException {
    var m4 = member(4, 1, 2).add(4).publish(4).put("a").commit();

    assertThat(founders(m4, member(1, 1, 2).add(4).publish(4).put("a"), member(2, 1, 2)))
        .containsExactly(4L);
  }

  @Test
  void addedMemberThatHasNotCaughtUpJoins() throws IOException {
    var m1 = member(1, 1).put("a").add(2).commit();
    var m2 = member(2, 1);

    assertThat(founders(m2, m1)).containsExactly(1L);
    assertThat(keys(m1)).containsExactly("a");
    assertThat(joinsAsVoter(m2, m1)).isTrue();
  }

  @Test
  void uncommittedRemovalOfTheMemberItselfDoesNotExcludeIt() throws IOException {
    var m1 = ofThree(1).remove(1);
    var m3 = ofThree(3).newTerm(3).put("a");

    assertThat(founders(m1, ofThree(2).newTerm(3).put("a"), m3)).containsExactly(3L);
    assertThat(joinsAsVoter(m1, m3)).isTrue();
  }

  /** Member 3 was elected with the vote of member 2, and stopped before it could replicate. */
  @Test
  void uncommittedRemovalDoesNotAllowASecondFounder() throws IOException {
    assertThat(founders(ofThree(1).remove(3), ofThree(2), ofThree(3).newTerm(3)))
        .containsExactly(3L);
  }

  @Test
  void removalThatAnotherMemberKnowsAsCommittedIsNotAwaited() throws IOException {
    var m2 = ofThree(2).remove(3);

    assertThat(founders(ofThree(1).remove(3).commit(), m2)).containsExactly(2L);
    assertThat(members(m2)).containsExactly(1L, 2L);
  }

  @Test
  void membersLeftBehindByForceNewClusterDoNotFound() throws IOException {
    var m1 = ofThree(1).remove(2).remove(3).add(4).publish(4).put("a").commit();
    var m4 = ofThree(4).remove(2).remove(3).add(4).publish(4).put("a").commit();

    assertThat(founders(m1, m4, ofThree(2).newTerm(3), ofThree(3).newTerm(3))).containsExactly(4L);
    assertThat(waitsFor.get(3L)).contains("has removed this member");
  }

  @Test
  void forceNewClusterKeepsTheCommittedEntriesAndAwaitsNobody() throws IOException {
    var m1 = ofThree(1).put("committed").commit().put("uncommitted").stop();

    assertThat(start(m1, "--force-new-cluster")).isTrue();
    assertThat(members(m1)).containsExactly(1L);
    assertThat(keys(m1)).containsExactly("committed");
  }

  @Test
  void databaseFromTheLeaderReplacesTheOlderOne() throws IOException {
    var m1 = member(1, 1).put("replaced").snapshot(20, 1).put("after").commit();
    m1.applied(20).writeDatabase("%016x.snap.db".formatted(20)).applied(1);

    assertThat(founders(m1)).containsExactly(1L);
    assertThat(keys(m1)).containsExactly("after");
  }

  @Test
  void databaseOlderThanTheSnapshotIsRefused() throws IOException {
    var m1 = member(1, 1).snapshot(20, 1).put("after").applied(1).stop();

    assertThatThrownBy(() -> start(m1)).hasMessageContaining("is older than etcd's WAL");
  }

  @Test
  void leaseEntriesHaveTheEffectThatTheyHaveInEtcd() throws IOException {
    var m1 =
        member(1, 1)
            .store("lease", "00000001", message(1, 1, 2, 600, 3, 5).toByteArray())
            .request(EtcdRequest.LEASE_CHECKPOINT, message(1, message(1, 1, 2, 0)))
            .request(EtcdRequest.LEASE_GRANT, message(1, 9_000_000_001L, 2, 2))
            .request(EtcdRequest.LEASE_GRANT, message(1, 600, 2, 3))
            .store("auth", "authEnabled", new byte[] {1})
            .request(EtcdRequest.LEASE_REVOKE, message(1, 3));

    assertThat(founders(m1)).containsExactly(1L);
    assertThat(rows(m1, "lease")).containsExactly("{\"t\":\"lease\",\"id\":1,\"ttl\":600}");
  }

  @Test
  void changeToTheEmptyPasswordAllowsNoLogin() throws IOException {
    var m1 =
        member(1, 1)
            .store("authUsers", "anna", message(1, "anna", 2, "hash").toByteArray())
            .request(EtcdRequest.USER_CHANGE_PASSWORD, message(1, "anna"));

    assertThat(founders(m1)).containsExactly(1L);
    assertThat(rows(m1, "user")).singleElement().asString().contains("\"password\":\"\"");
  }
}
