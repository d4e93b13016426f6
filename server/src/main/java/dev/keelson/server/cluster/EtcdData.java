package dev.keelson.server.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * What a process has that was started on the data of an etcd member, and is no member yet.
 *
 * @param clusterId etcd's
 * @param self under its id in etcd's cluster, as it will stand in the new one
 * @param term of the last entry in etcd's log
 * @param index of that entry
 * @param removed ids whose removal etcd has committed; peers get them in {@link #tableWith}
 */
public record EtcdData(long clusterId, Member self, long term, long index, Set<Long> removed) {
  /**
   * The newest data last. Of two logs the one that an election would prefer is the newer; the ids
   * decide between equal ones, so that all come to the same result.
   */
  public static final Comparator<EtcdData> BY_AGE =
      Comparator.comparing(EtcdData::term, Long::compareUnsigned)
          .thenComparing(EtcdData::index, Long::compareUnsigned)
          .thenComparing(data -> data.self.id(), Long::compareUnsigned);

  public EtcdData {
    removed = Set.copyOf(removed);
  }

  public EtcdData(long clusterId, Member self, long term, long index) {
    this(clusterId, self, term, index, Set.of());
  }

  /**
   * The members for a process without data that asks: they have run, so that it does not begin a
   * cluster beside them.
   *
   * @param known as etcd's files have them; whether this member has a name there is kept
   */
  public MemberTable tableWith(List<Member> known) {
    var table = new MemberTable(clusterId, 0, known, removed, known);
    table =
        table.with(self.published(table.find(self.id()).map(Member::name).orElse(""), List.of()));
    for (var member : table.members()) {
      table = table.with(member.withIncarnation(1));
    }
    return table;
  }
}
