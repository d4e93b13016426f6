package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.replication.transport.MemberQuery;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/**
 * Finds out who answers at the peer URLs that the cluster has on record for a member. Over https
 * only a process with a certificate for that host can. Thread-safe, and never blocks.
 */
public final class AddressProof {
  private static final long VALID_NANOS = 10_000_000_000L;

  private final BiFunction<String, Returning, Optional<MemberQuery.Answer>> ask;
  private final Executor errands;
  private final Clock clock;

  // By the recorded URLs; guarded by this.
  private final Map<List<String>, Seen> seen = new HashMap<>();
  private final Set<List<String>> inProgress = new HashSet<>();

  /** What is known about a process. */
  enum Result {
    PROVEN,
    NOT_THERE,
    NOT_CHECKED_YET
  }

  /** Who answered; 0 if no process of this cluster did. */
  private record Seen(long id, long atNanos) {}

  /**
   * A proof for one member's use while it leads.
   *
   * @param ask queries the process at a URL; may block, and runs on {@code errands}
   */
  public AddressProof(
      BiFunction<String, Returning, Optional<MemberQuery.Answer>> ask,
      Executor errands,
      Clock clock) {
    this.ask = ask;
    this.errands = errands;
    this.clock = clock;
  }

  /** Reports the latest finding, and starts another check. */
  synchronized Result check(Returning process, Member recorded, long clusterId) {
    var urls = recorded.peerUrls();
    if (inProgress.add(urls)) {
      errands.execute(() -> found(urls, whoAnswers(urls, process, clusterId)));
    }
    seen.values().removeIf(one -> clock.nanoTime() - one.atNanos > VALID_NANOS);
    var last = seen.get(urls);
    if (last == null) {
      return Result.NOT_CHECKED_YET;
    }
    return last.id == process.self().id() ? Result.PROVEN : Result.NOT_THERE;
  }

  /** A plain URL proves nothing about a member that also has one with TLS. */
  private long whoAnswers(List<String> urls, Returning process, long clusterId) {
    boolean needsTls = PeerUrl.anySecure(urls);
    return urls.stream()
        .filter(url -> !needsTls || PeerUrl.isHttps(url))
        .flatMap(url -> ask.apply(url, process).stream())
        .filter(answer -> answer.members().clusterId() == clusterId)
        .mapToLong(MemberQuery.Answer::by)
        .findFirst()
        .orElse(0);
  }

  private synchronized void found(List<String> urls, long id) {
    inProgress.remove(urls);
    seen.put(urls, new Seen(id, clock.nanoTime()));
  }
}
