package dev.keelson.server.datadir;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.command.Command;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.MemberTableCodec;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A store combined with the entries of its WAL that it has not applied.
 *
 * @param revision of the store
 * @param newestRevision the highest that the WAL may lead to
 * @param members with the names and addresses that the WAL gives them
 * @param configuration the last in the WAL, committed or not
 * @param endsWithRecovery whether the last entry makes this member the only one
 */
public record LatestState(
    long revision,
    long newestRevision,
    MemberTable members,
    Configuration configuration,
    boolean endsWithRecovery) {
  private static final long READ_BYTES = 1 << 20;

  /** Adds the entries after the applied one to this state of the store. */
  LatestState replay(LogReader log, long applied, long self) throws InvalidProtocolBufferException {
    long raised = revision;
    long commands = 0;
    var last = configuration;
    var table = members;
    for (long next = applied + 1; next <= log.lastIndex(); ) {
      for (Entry entry : log.read(next, log.lastIndex() + 1, READ_BYTES)) {
        var command = Command.getDefaultInstance();
        if (entry.type() == EntryType.CONFIGURATION) {
          var decoded = ConfigurationCodec.decodeWithNote(entry.payload());
          last = decoded.configuration();
          command = Command.parseFrom(decoded.note().toArray());
          raised += command.getMemberChange().getRecovery().getRaiseRevision();
        } else if (entry.type() == EntryType.COMMAND) {
          command = Command.parseFrom(entry.payload().toArray());
          commands++;
        }
        table = after(command, table);
        next++;
      }
    }
    boolean recovered = last.members().equals(Set.of(self)) && endsWithConfiguration(log);
    return new LatestState(raised, raised + commands, table, last, recovered);
  }

  private static boolean endsWithConfiguration(LogReader log) {
    long last = log.lastIndex();
    return last >= log.firstIndex()
        && log.read(last, last + 1, READ_BYTES).getFirst().type() == EntryType.CONFIGURATION;
  }

  private static MemberTable after(Command command, MemberTable members) {
    var change = command.getMemberChange();
    if (change.hasAdd()) {
      return members.with(MemberTableCodec.decode(change.getAdd()));
    }
    if (change.hasUpdate()) {
      var urls = change.getUpdate().getPeerUrlsList();
      return members
          .find(change.getUpdate().getMemberId())
          .map(member -> members.with(member.withPeerUrls(urls)))
          .orElse(members);
    }
    var published = command.getMemberAttributes();
    return members
        .find(published.getMemberId())
        .map(known -> known.published(published.getName(), published.getClientUrlsList()))
        .map(
            known ->
                known.incarnation() == 0
                    ? known.withIncarnation(published.getIncarnation())
                    : known)
        .map(members::with)
        .orElse(members);
  }

  public boolean isAlone(long id) {
    return configuration.members().equals(Set.of(id));
  }

  /** Whether the last configuration has this member, in any role. */
  public boolean isMember(long id) {
    return configuration.voters().contains(id)
        || configuration.learners().contains(id)
        || configuration.joining().contains(id);
  }

  /** The other members of the last configuration, by name. */
  public List<Member> others(long self) {
    return configuration.members().stream()
        .filter(id -> id != self)
        .map(
            id -> members.find(id).orElseGet(() -> new Member(id, "", List.of(), List.of(), false)))
        .sorted(Comparator.comparing(Member::nameOrId))
        .toList();
  }

  /** Why this member cannot become the only one; empty if it can. */
  public Optional<RecoveryException> recoveryError(MemberFile self, Path dataDir) {
    return isMember(self.identity().memberId())
        ? Optional.empty()
        : Optional.of(
            new RecoveryException(
                "%s is not a member of the cluster: it was removed or had not joined yet; omit %s"
                    .formatted(self.name(), dataDir)));
  }
}
