package dev.keelson.server.bootstrap.restore;

import dev.keelson.server.cluster.EtcdData;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.NotReadyReason.Code;
import dev.keelson.server.replication.transport.MemberQuery.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides which member of a stopped etcd cluster founds the new one with its data. It is the voter
 * with the newest log: a majority of the voters has each committed entry, and so has any log that
 * is as new as theirs.
 *
 * <p>Logs can disagree about the members, so each candidate compares itself with those that its own
 * log names ({@link #required}). Stopped logs do not change, so two candidates that require each
 * other cannot both win. A candidate that another one does not require yields to that one.
 */
record ImportPlanner(EtcdData own, EtcdMembers.View view) {
  /** What this member does next. */
  sealed interface Step {
    /**
     * It founds the cluster.
     *
     * @param all what each member has that responded, with this one
     * @param cluster the members of the new cluster
     */
    record Found(List<EtcdData> all, MemberTable cluster) implements Step {}

    /** Another one has founded it, and this member gets its data from there. */
    record Join(MemberTable cluster) implements Step {}

    record Wait(NotReadyReason reason) implements Step {}
  }

  /** Whether the founder's log has this member as a voter; its own log may be behind. */
  static boolean shallVote(MemberTable cluster, long id) {
    return cluster.atBirth().find(id).filter(member -> !member.clientUrls().isEmpty()).isPresent();
  }

  Step next(List<Answer> all) {
    // After --force-new-cluster a removed member can have a newer log, of another history.
    var answers =
        all.stream()
            .filter(answer -> answer.members().clusterId() == own.clusterId())
            .filter(answer -> !view.table().isRemoved(answer.by()))
            .toList();
    var begun =
        answers.stream().filter(answer -> answer.etcd().isEmpty()).map(this::judge).toList();
    if (!begun.isEmpty()) {
      return begun.stream()
          .filter(Step.Join.class::isInstance)
          .findFirst()
          .orElse(begun.getFirst());
    }
    if (isRemoved(own.self().id(), answers)) {
      return new Step.Wait(Code.IMPORT_REMOVED.with());
    }
    var known = new TreeMap<Long, EtcdData>(Map.of(own.self().id(), own));
    answers.stream()
        .flatMap(answer -> answer.etcd().stream())
        .forEach(data -> known.putIfAbsent(data.self().id(), data));
    return elect(known, answers);
  }

  private Step elect(Map<Long, EtcdData> known, List<Answer> answers) {
    var required =
        required(own.self().id(), view.table()).stream()
            .filter(one -> !(view.leaving().contains(one.id()) && isRemoved(one.id(), answers)))
            .toList();
    var missing =
        required.stream()
            .filter(member -> !known.containsKey(member.id()))
            .map(member -> member.nameOrId() + " at " + String.join(",", member.peerUrls()))
            .collect(Collectors.joining(" and of "));
    if (!missing.isEmpty()) {
      return new Step.Wait(Code.IMPORT_NEEDS_MEMBERS.with(missing));
    }
    var newest = newestVoter(required, known);
    if (newest.isEmpty()) {
      return new Step.Wait(Code.IMPORT_BY_OTHER.with("a voting member"));
    }
    if (!newest.get().equals(own)) {
      return new Step.Wait(Code.IMPORT_BY_NEWEST.with(newest.get().self().name()));
    }
    return answers.stream()
        .filter(answer -> mayFoundWithoutUs(answer, known, answers))
        .flatMap(answer -> answer.etcd().stream())
        .<Step>map(other -> new Step.Wait(Code.IMPORT_BY_OTHER.with(other.self().name())))
        .findFirst()
        .orElseGet(() -> new Step.Found(List.copyOf(known.values()), newCluster(known)));
  }

  /**
   * The members whose logs a candidate must have seen. Learners count in no majority, and a single
   * voter that was added and never started cannot be one. A candidate that is not itself known to
   * have started may be missing from the others' lists, and so requires all members.
   */
  private static List<Member> required(long candidate, MemberTable table) {
    if (table.find(candidate).filter(Member::isStarted).isEmpty()) {
      return table.find(candidate).filter(member -> !member.learner()).isPresent()
          ? table.members()
          : table.voters();
    }
    var started = table.voters().stream().filter(Member::isStarted).toList();
    return started.size() == table.voters().size() - 1 ? started : table.voters();
  }

  private static Optional<EtcdData> newestVoter(List<Member> among, Map<Long, EtcdData> known) {
    return known.values().stream()
        .filter(data -> !data.self().learner())
        .filter(data -> among.stream().anyMatch(member -> member.id() == data.self().id()))
        .max(EtcdData.BY_AGE);
  }

  /** A log that lacks a committed entry cannot win, whoever else responds to it. */
  private boolean mayFoundWithoutUs(Answer other, Map<Long, EtcdData> known, List<Answer> answers) {
    var required =
        required(other.by(), other.members()).stream()
            .filter(member -> !isRemoved(member.id(), answers))
            .toList();
    return required.stream().noneMatch(member -> member.id() == own.self().id())
        && newestVoter(required, known)
            .filter(data -> data.self().id() == other.by() && data.index() >= view.committed())
            .isPresent();
  }

  private boolean isRemoved(long id, List<Answer> answers) {
    return view.table().isRemoved(id)
        || answers.stream().anyMatch(answer -> answer.members().isRemoved(id));
  }

  /**
   * Only the founder votes until others have its data: no two of them make a majority. Those that
   * {@link #shallVote} are listed with their client URLs.
   */
  private MemberTable newCluster(Map<Long, EtcdData> known) {
    var members = new ArrayList<Member>();
    for (var member : view.table().members()) {
      boolean founder = member.id() == own.self().id();
      if (founder || !view.leaving().contains(member.id())) {
        var told = Optional.ofNullable(known.get(member.id())).map(EtcdData::self).orElse(member);
        var clientUrls = founder || member.learner() ? List.<String>of() : told.clientUrls();
        members.add(new Member(member.id(), "", told.peerUrls(), clientUrls, !founder));
      }
    }
    return new MemberTable(own.clusterId(), members);
  }

  /** A founder leaves the others out of all votes until they have its data. */
  private Step judge(Answer answer) {
    var cluster = answer.members();
    var self = cluster.find(own.self().id());
    if (self.isPresent() && self.get().learner() && !self.get().hasRun()) {
      return new Step.Join(cluster);
    }
    boolean hasGoneOn = self.isEmpty() || self.get().hasRun();
    return new Step.Wait(
        hasGoneOn && cluster.find(answer.by()).isPresent()
            ? Code.IMPORT_OUTDATED.with()
            : Code.IMPORT_PEER_EMPTY.with(answer.by()));
  }
}
