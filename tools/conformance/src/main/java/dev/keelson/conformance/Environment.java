package dev.keelson.conformance;

import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Optional;

/**
 * The cluster that the cases run against.
 *
 * @param endpoints the members of one cluster; most cases use the first
 * @param ownStore whether the cases may delete and compact the whole store
 * @param factory starts members for the cases that need one of their own; {@link
 *     MemberFactory#NONE} if that is impossible
 * @param tls for all connections to members; empty if they are plain
 */
public record Environment(
    List<String> endpoints, boolean ownStore, MemberFactory factory, Optional<SslContext> tls) {

  public Environment {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("at least one endpoint is required");
    }
  }

  /** A cluster with other users: the cases touch nothing outside their own prefix. */
  public static Environment shared(List<String> endpoints) {
    return new Environment(endpoints, false, MemberFactory.NONE, Optional.empty());
  }

  public static Environment own(List<String> endpoints) {
    return new Environment(endpoints, true, MemberFactory.NONE, Optional.empty());
  }

  public Environment with(MemberFactory members) {
    return new Environment(endpoints, ownStore, members, tls);
  }

  public Environment over(SslContext security) {
    return new Environment(endpoints, ownStore, factory, Optional.of(security));
  }

  public boolean startsMembers() {
    return !factory.equals(MemberFactory.NONE);
  }
}
