package dev.keelson.server.bootstrap.restore;

import dev.keelson.server.cluster.EtcdData;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.replication.transport.MemberQuery;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The way to the other members of a stopped etcd cluster, each started on its own data. */
public interface ImportPeers {
  /** This process, as the flags tell others to reach it. */
  Member self(long id, boolean learner);

  /** What each process answers that is reached at these URLs or those of the flags. May block. */
  List<MemberQuery.Answer> ask(List<String> peerUrls);

  /** Tells whoever asks what this process has, until that is closed. */
  Announcement announce(EtcdData data, List<Member> members) throws IOException;

  /** Waits before the others are asked again. */
  void rest();

  /** What others see of this process. */
  interface Announcement extends AutoCloseable {
    /** What it waits for from now on. */
    void waitsFor(NotReadyReason reason);

    @Override
    void close();
  }

  /** For a process that has no way to others. */
  static Optional<ImportPeers> none() {
    return Optional.empty();
  }
}
