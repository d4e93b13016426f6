package dev.keelson.chaos.workload;

import dev.keelson.chaos.history.Compare;
import dev.keelson.chaos.history.Request;
import java.util.List;

/** The library through which a client calls the cluster. */
public enum Through {
  /** No library: wire messages to one member, never repeated. */
  WIRE,
  /** Keelson's client, which chooses the member. */
  CLIENT,
  /** Jetcd, etcd's client for Java, which chooses the member. */
  JETCD;

  /**
   * Of eight clients one uses each library, in place of some that would choose members themselves.
   */
  public static Through of(int client) {
    return switch (client % 8) {
      case 3 -> CLIENT;
      case 7 -> JETCD;
      default -> WIRE;
    };
  }

  Caller open(List<String> endpoints) {
    return switch (this) {
      case WIRE -> throw new IllegalStateException("a raw connection reaches only one member");
      case CLIENT -> ClientCaller.of(endpoints);
      case JETCD -> JetcdCaller.of(endpoints);
    };
  }

  Feed feed(List<String> endpoints) {
    return switch (this) {
      case WIRE -> throw new IllegalStateException("a raw connection reaches only one member");
      case CLIENT -> ClientFeed.of(endpoints);
      case JETCD -> JetcdFeed.of(endpoints);
    };
  }

  /**
   * Whether the library makes this call. Requests for one member's own state do not use it, since
   * it does not report the member; nor do requests that it lacks.
   */
  boolean makes(Request request) {
    return this != WIRE
        && switch (request) {
          case Request.Kv kv -> isOfTheCluster(kv);
          case Request.LeaseGrant _,
              Request.LeaseRevoke _,
              Request.LeaseTimeToLive _,
              Request.Lock _,
              Request.Unlock _ ->
              true;
          // Libraries renew leases at times of their own choice, not once for each request.
          case Request.LeaseKeepAlive _,
              Request.Compact _,
              Request.HashKv _,
              Request.Status _,
              Request.Membership _ ->
              false;
        };
  }

  private static boolean isOfTheCluster(Request.Kv request) {
    return switch (request) {
      case Request.Put _, Request.Delete _ -> true;
      case Request.Range range -> !range.options().serializable();
      case Request.Txn txn ->
          txn.compares().stream().allMatch(Through::hasWords)
              && txn.success().stream().allMatch(Through::isOfTheCluster)
              && txn.failure().stream().allMatch(Through::isOfTheCluster);
    };
  }

  private static boolean hasWords(Compare compare) {
    return compare.range().isSingle()
        && compare.relation() == Compare.Relation.EQUAL
        && compare.target() != Compare.Target.LEASE;
  }
}
