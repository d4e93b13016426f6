package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeResponse;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives the target the leases of the source, and keeps them there for as long as the source has
 * them: one that ended by itself would take a revision. One thread changes them, another renews.
 */
final class LeaseCare {
  /** The time that a long lease always has left; a short one has two thirds of its own. */
  private static final long MOST_SPARE_SECONDS = 60;

  /** For a lease that the source has ended while changes with it are still to come. */
  private static final long TTL_OF_ENDED = 600;

  /** The time of a lease at the target, which may have more. */
  private record Time(long ttlSeconds, long deadlineNanos) {
    static Time from(long nowNanos, long ttlSeconds, long leftSeconds) {
      return new Time(ttlSeconds, nowNanos + TimeUnit.SECONDS.toNanos(leftSeconds));
    }

    boolean isDue(long nowNanos) {
      long spare = Math.min(MOST_SPARE_SECONDS, Math.max(1, ttlSeconds * 2 / 3));
      return deadlineNanos - nowNanos < TimeUnit.SECONDS.toNanos(spare);
    }
  }

  private final Cluster source;
  private final Cluster target;
  private final Timing timing;
  private final Retries retries;
  private final Map<Long, Time> known = new ConcurrentHashMap<>();

  /** The source's time to live of leases whose id it has granted again with another one. */
  private final Map<Long, Long> regranted = new HashMap<>();

  LeaseCare(Cluster source, Cluster target, Timing timing, Retries retries) {
    this.retries = retries;
    this.source = source;
    this.target = target;
    this.timing = timing;
  }

  /** Learns which leases the target has. Returns whether some are over, but for their end. */
  boolean begin() throws InterruptedException {
    long now = timing.nanos();
    boolean over = false;
    known.clear();
    for (LeaseTimeToLiveResponse lease : Calls.times(target, Calls.leases(target))) {
      if (lease.getGrantedTTL() > 0) {
        known.put(lease.getID(), Time.from(now, lease.getGrantedTTL(), lease.getTTL()));
        over |= lease.getTTL() <= 0;
      }
    }
    return over;
  }

  int count() {
    return known.size();
  }

  void renewAll() throws InterruptedException {
    renew(known.keySet().stream());
  }

  /** Renews those that would end soon. For the renewing thread. */
  void renewDue() throws InterruptedException {
    long now = timing.nanos();
    renew(known.entrySet().stream().filter(e -> e.getValue().isDue(now)).map(Map.Entry::getKey));
  }

  private void renew(Stream<Long> chosen) throws InterruptedException {
    List<Long> leases = chosen.toList();
    if (leases.isEmpty()) {
      return;
    }
    long now = timing.nanos();
    for (var renewed : target.renew(leases).entrySet()) {
      long ttl = renewed.getValue();
      if (ttl > 0) {
        var _ = known.replace(renewed.getKey(), Time.from(now, ttl, ttl));
      } else {
        var _ = known.remove(renewed.getKey());
      }
    }
  }

  /** Compares the time to live of the leases that these revisions use with the source's. */
  void findRegranted(Collection<Revision> revisions) throws InterruptedException {
    compare(revisions.stream().flatMap(LeaseCare::leasesOf));
  }

  /** The same for all leases, including those without keys. */
  void findAllRegranted() throws InterruptedException {
    compare(known.keySet().stream());
  }

  private void compare(Stream<Long> leases) throws InterruptedException {
    var ids = leases.distinct().filter(known::containsKey).toList();
    for (LeaseTimeToLiveResponse lease : Calls.times(source, ids)) {
      var time = known.get(lease.getID());
      if (time != null && lease.getTTL() > 0 && lease.getGrantedTTL() != time.ttlSeconds()) {
        regranted.put(lease.getID(), lease.getGrantedTTL());
      } else {
        var _ = regranted.remove(lease.getID());
      }
    }
  }

  private static Stream<Long> leasesOf(Revision revision) {
    return revision.events().stream()
        .filter(event -> !Revision.isDelete(event) && event.getKv().getLease() != 0)
        .map(event -> event.getKv().getLease());
  }

  boolean usesRegranted(Revision revision) {
    return !regranted.isEmpty() && leasesOf(revision).anyMatch(regranted::containsKey);
  }

  /** Grants such leases again at the target. No change may be under way. */
  void regrant(Revision revision) throws InterruptedException {
    regrant(leasesOf(revision).distinct().toList());
  }

  /** A lease that still has keys is the earlier one of its id: its end is yet to be copied. */
  private void regrant(List<Long> leases) throws InterruptedException {
    for (long id : leases) {
      Long ttl = regranted.get(id);
      if (ttl != null && Calls.keys(target, id).isEmpty()) {
        var _ = revoke(id);
        grant(id, ttl);
      }
    }
  }

  /** Grants those again that no revision has used. No change may be under way. */
  void regrantRest() throws InterruptedException {
    regrant(List.copyOf(regranted.keySet()));
  }

  /** Grants the leases that these revisions use. */
  void provide(Collection<Revision> revisions) throws InterruptedException {
    var wanted =
        revisions.stream()
            .flatMap(LeaseCare::leasesOf)
            .distinct()
            .filter(id -> !known.containsKey(id));
    grantAll(Calls.times(source, wanted.toList()));
  }

  /** Grants leases of the source, many at a time. */
  private void grantAll(List<LeaseTimeToLiveResponse> leases) throws InterruptedException {
    long now = timing.nanos();
    var requests =
        leases.stream()
            .map(
                lease ->
                    LeaseGrantRequest.newBuilder()
                        .setID(lease.getID())
                        .setTTL(lease.getTTL() > 0 ? lease.getGrantedTTL() : TTL_OF_ENDED)
                        .build())
            .toList();
    var ttls =
        Calls.all(
            requests,
            request ->
                target
                    .change(LeaseGrpc.getLeaseGrantMethod(), request)
                    .handle((granted, failure) -> failure == null ? granted.getTTL() : 0L));
    for (int i = 0; i < requests.size(); i++) {
      long ttl = ttls.get(i);
      if (ttl > 0) {
        known.put(requests.get(i).getID(), Time.from(now, ttl, ttl));
      } else {
        grant(requests.get(i).getID(), requests.get(i).getTTL());
      }
    }
  }

  private void grant(long id, long ttl) throws InterruptedException {
    long now = timing.nanos();
    var request = LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build();
    while (true) {
      try {
        var granted = Calls.await(target.change(LeaseGrpc.getLeaseGrantMethod(), request));
        known.put(id, Time.from(now, granted.getTTL(), granted.getTTL()));
        return;
      } catch (CallFailedException e) {
        // It may have been granted before its answer was lost.
        var found = Calls.times(target, List.of(id)).getFirst();
        if (found.getTTL() > 0) {
          known.put(id, Time.from(now, found.getGrantedTTL(), found.getTTL()));
          return;
        }
        retries.after(e);
      }
    }
  }

  /** Ends a lease at the target, with its keys. */
  ResponseHeader revoke(long id) throws InterruptedException {
    return Calls.await(startRevoke(id)).getHeader();
  }

  private CompletableFuture<LeaseRevokeResponse> startRevoke(long id) {
    var _ = known.remove(id);
    var _ = regranted.remove(id);
    return target.change(
        LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  /** Gives the target the leases that no key uses yet. Returns all leases of the source. */
  Set<Long> grantMissing() throws InterruptedException {
    var there = new HashSet<>(Calls.leases(source));
    var missing = new ArrayList<>(there);
    missing.removeAll(known.keySet());
    grantAll(Calls.times(source, missing).stream().filter(lease -> lease.getTTL() > 0).toList());
    return there;
  }

  /**
   * Grants the missing leases, and ends at the target what the source has ended. No change may be
   * under way.
   */
  void reconcile() throws InterruptedException {
    var there = grantMissing();
    Collection<Long> ended = new ArrayList<>(known.keySet());
    ended.removeAll(there);
    // Another member of the source may not have known it yet. With keys, their end is to come.
    var gone = ids(Calls.times(source, ended), lease -> lease.getTTL() <= 0);
    var unused = ids(Calls.times(target, gone, true), lease -> lease.getKeysCount() == 0);
    var _ = Calls.all(unused, this::startRevoke);
  }

  private static List<Long> ids(
      List<LeaseTimeToLiveResponse> leases, Predicate<LeaseTimeToLiveResponse> wanted) {
    return leases.stream().filter(wanted).map(LeaseTimeToLiveResponse::getID).toList();
  }
}
