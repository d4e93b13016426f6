package dev.keelson.conformance.takeover;

import static dev.keelson.conformance.takeover.EtcdCluster.patiently;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberAddRequest;
import dev.keelson.api.etcdserverpb.MemberPromoteRequest;
import dev.keelson.api.etcdserverpb.MemberRemoveRequest;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Runs an etcd cluster through random faults and changes of members, and then stops it. */
final class EtcdHistory implements AutoCloseable {
  private static final int STEPS = 5;
  private static final int MAX_MEMBERS = 4;

  final Writes writes;
  final List<String> steps = new ArrayList<>();
  EtcdCluster cluster;

  private final Random random;
  private final List<String> tuning;

  EtcdHistory(Random random) {
    this.random = random;
    this.writes = new Writes(random);
    this.tuning =
        List.of(
            "--heartbeat-interval=50",
            "--election-timeout=500",
            "--strict-reconfig-check=false",
            // A restarted leader then sends snapshots, and a killed database lags behind its log.
            "--snapshot-count=" + pick(List.of(7, 25, 10_000)),
            "--backend-batch-interval=" + pick(List.of("10ms", "100ms", "1m")));
    this.cluster = new EtcdCluster(3, tuning);
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  void run() throws IOException {
    steps.add(tuning.subList(3, 5).toString());
    writes.some(cluster);
    for (int step = 0; step < STEPS; step++) {
      cluster.heal();
      switch (random.nextInt(11)) {
        case 0, 1, 2 -> isolateLeader();
        case 3 -> loseOne();
        case 4 -> restartAll();
        case 5, 6 -> grow();
        case 7 -> shrink();
        case 8 -> restore();
        case 9 -> forceNewCluster();
        default -> {
          steps.add("enable authentication");
          writes.enableAuthentication(cluster);
        }
      }
      writes.some(cluster);
    }
    if (cluster.runningVoters().size() >= 3 && random.nextInt(4) == 0) {
      steps.add("add a voter that never starts");
      add(cluster.newcomer(), false);
      writes.one(cluster);
      stop(1);
    } else {
      stop(0);
    }
  }

  private Optional<Member> listed(Store store, MemberProcess member) {
    long _ = store.revision(); // the list is not linearizable
    return store.memberList().getMembersList().stream()
        .filter(one -> one.getPeerURLsList().contains(member.spec().peerUrl()))
        .findFirst();
  }

  private static boolean leads(MemberProcess member) {
    var status = Login.call(member.endpoint(), Store::status);
    return status.getLeader() == status.getHeader().getMemberId();
  }

  /** The leader appends entries that nobody gets, and the next leader replaces them. */
  private void isolateLeader() {
    if (cluster.voters().size() < 3) {
      grow();
      return;
    }
    var leader =
        patiently()
            .until(
                () -> cluster.voters().stream().filter(EtcdHistory::leads).findFirst(),
                Optional::isPresent)
            .orElseThrow();
    var victim = pick(cluster.members);
    long victimId = cluster.call(store -> listed(store, victim)).orElseThrow().getID();
    steps.add(
        "isolate " + leader.spec().name() + ", which tries to remove " + victim.spec().name());
    try (var store = Store.connect(leader.endpoint())) {
      var root = patiently().until(() -> Login.asRoot(store), Objects::nonNull);
      cluster.members.stream().filter(one -> !one.equals(leader)).forEach(MemberProcess::pause);
      var _ = writes.unanswered(root);
      try {
        root.cluster()
            .withDeadlineAfter(100, TimeUnit.MILLISECONDS)
            .memberRemove(MemberRemoveRequest.newBuilder().setID(victimId).build());
      } catch (StatusRuntimeException expected) {
        // It has no majority.
      }
    }
    cluster.members.forEach(MemberProcess::kill);
    cluster.down.add(leader);
    writes.one(cluster);
    if (random.nextInt(3) > 0) {
      steps.add("it returns");
      cluster.heal();
    }
  }

  private void loseOne() {
    if (cluster.voters().size() >= 3) {
      var member = pick(cluster.members);
      cluster.down.add(member);
      if (random.nextBoolean()) {
        steps.add("pause " + member.spec().name());
        member.pause();
      } else {
        steps.add("kill " + member.spec().name());
        member.kill();
      }
      writes.some(cluster);
    }
    restartAll();
  }

  /** All but those that are down, which then need a snapshot. */
  private void restartAll() {
    steps.add("kill and restart the running members");
    cluster.members.stream()
        .filter(one -> !cluster.down.contains(one))
        .forEach(MemberProcess::kill);
  }

  private void add(MemberProcess member, boolean learner) {
    var request =
        MemberAddRequest.newBuilder().addPeerURLs(member.spec().peerUrl()).setIsLearner(learner);
    var _ =
        cluster.call(
            store ->
                listed(store, member).isPresent()
                    ? true
                    : store.cluster().memberAdd(request.build()));
  }

  private void grow() {
    if (!cluster.learners.isEmpty()) {
      promote(cluster.learners.iterator().next());
    } else if (cluster.members.size() == MAX_MEMBERS) {
      shrink();
    } else {
      var member = cluster.newcomer();
      // A second voter is needed for a majority at once, so a lost response could not be repeated.

      boolean learner = cluster.members.size() == 1 || random.nextBoolean();
      steps.add("add " + member.spec().name() + (learner ? " as a learner" : ""));
      add(member, learner);
      cluster.members.add(member);
      cluster.learners.add(member);
      patiently()
          .until(
              () ->
                  !cluster.call(store -> listed(store, member)).orElseThrow().getName().isEmpty());
      if (!learner) {
        cluster.learners.remove(member);
      }
      addRejected();
    }
  }

  /** etcd logs the change, and rejects it when it applies the entry. */
  private void addRejected() {
    var taken = MemberAddRequest.newBuilder().addPeerURLs(pick(cluster.members).spec().peerUrl());
    var _ =
        cluster.call(
            store -> {
              try {
                return store.cluster().memberAdd(taken.build());
              } catch (StatusRuntimeException expected) {
                return true;
              }
            });
  }

  private void promote(MemberProcess learner) {
    steps.add("promote " + learner.spec().name());
    var _ =
        cluster.call(
            store -> {
              var member = listed(store, learner).orElseThrow();
              var request = MemberPromoteRequest.newBuilder().setID(member.getID()).build();
              return member.getIsLearner() ? store.cluster().memberPromote(request) : true;
            });
    cluster.learners.remove(learner);
  }

  private void shrink() {
    var member = pick(cluster.members);
    if (cluster.voters().size() < 3 && !cluster.learners.contains(member)) {
      return;
    }
    steps.add("remove " + member.spec().name());
    cluster.members.remove(member);
    cluster.learners.remove(member);
    var _ =
        cluster.call(
            store ->
                listed(store, member)
                    .map(one -> MemberRemoveRequest.newBuilder().setID(one.getID()).build())
                    .map(request -> store.cluster().memberRemove(request)));
    member.kill();
    writes.one(cluster);
  }

  private void restore() throws IOException {
    int size = pick(List.of(1, 3));
    steps.add("restore a snapshot to " + size + " new members");
    ByteString snapshot =
        cluster.call(
            store -> {
              long _ = store.revision();
              var parts = new ArrayList<ByteString>();
              store
                  .maintenance()
                  .snapshot(SnapshotRequest.getDefaultInstance())
                  .forEachRemaining(part -> parts.add(part.getBlob()));
              return ByteString.copyFrom(parts);
            });
    cluster.close();
    cluster = new EtcdCluster(size, tuning);
    cluster.restore(snapshot.toByteArray());
  }

  private void forceNewCluster() {
    // Older releases of etcd do not remove learners.
    List.copyOf(cluster.learners).forEach(this::promote);
    cluster.heal();
    var survivor = pick(cluster.voters());
    steps.add("force a new cluster of " + survivor.spec().name());
    var spec = survivor.spec();
    survivor.stop(); // saves its commit index
    cluster.members.forEach(MemberProcess::kill);
    cluster.members.retainAll(List.of(survivor));
    cluster.learners.clear();
    survivor.respecify(spec.withFlags("--force-new-cluster"));
    writes.one(cluster);
    survivor.respecify(spec);
  }

  /**
   * Stops one member after the other while clients write.
   *
   * @param absent voters that have no process
   */
  private void stop(int absent) {
    cluster.down.forEach(MemberProcess::kill);
    var order = new ArrayList<>(cluster.members);
    order.removeAll(cluster.down);
    Collections.shuffle(order, random);
    int majority = (cluster.voters().size() + absent) / 2 + 1;
    var last = order.stream().filter(cluster.voters()::contains).toList().getLast();
    try (var store = Store.connect(last.endpoint())) {
      var root = patiently().until(() -> Login.asRoot(store), Objects::nonNull);
      for (var member : order) {
        if (cluster.runningVoters().size() >= majority) {
          writes.some(cluster);
        } else if (random.nextBoolean()) {
          steps.add("write without a majority");
          writes.uncertain.addAll(writes.unanswered(root));
        }
        cluster.down.add(member);
        if (random.nextInt(3) == 0) {
          steps.add("stop " + member.spec().name());
          member.stop();
        } else {
          steps.add("kill " + member.spec().name());
          member.kill();
        }
      }
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
