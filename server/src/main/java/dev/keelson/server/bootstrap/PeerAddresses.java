package dev.keelson.server.bootstrap;

import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.PeerUrl;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Compares peer URLs by where they lead: one member may have a name in its flags, another the
 * address.
 */
record PeerAddresses(Function<String, Set<String>> addresses) {
  /** What is known of two lists of URLs. */
  sealed interface Likeness {
    /** Each URL leads to a place of the other list. */
    record Same() implements Likeness {}

    /** One does not. */
    record Different() implements Likeness {}

    /** No address of this host is known at the moment. */
    record Unknown(String host) implements Likeness {}
  }

  /** The member that is reached at these URLs. */
  Optional<Member> find(MemberTable table, List<String> urls) {
    return table.members().stream()
        .filter(member -> compare(member.peerUrls(), urls) instanceof Likeness.Same)
        .findFirst();
  }

  Likeness compare(List<String> one, List<String> other) {
    if (new TreeSet<>(one).equals(new TreeSet<>(other))) {
      return new Likeness.Same();
    }
    var there = leadsInto(one, other);
    return there instanceof Likeness.Same ? leadsInto(other, one) : there;
  }

  private Likeness leadsInto(List<String> urls, List<String> others) {
    for (var url : urls) {
      var likeness = findIn(others, url);
      if (!(likeness instanceof Likeness.Same)) {
        return likeness;
      }
    }
    return new Likeness.Same();
  }

  private Likeness findIn(List<String> others, String text) {
    Optional<String> unknown = Optional.empty();
    var url = PeerUrl.parse(text);
    for (var other : others) {
      if (text.equals(other)) {
        return new Likeness.Same();
      }
      var candidate = PeerUrl.parse(other);
      if (url.isEmpty()
          || candidate.isEmpty()
          || url.get().isSocketFile()
          || url.get().port() != candidate.get().port()) {
        continue;
      }
      Set<String> here = addresses.apply(url.get().host());
      Set<String> there = addresses.apply(candidate.get().host());
      if (!Collections.disjoint(here, there)) {
        return new Likeness.Same();
      }
      if (here.isEmpty() || there.isEmpty()) {
        unknown = Optional.of(here.isEmpty() ? url.get().host() : candidate.get().host());
      }
    }
    return unknown.<Likeness>map(Likeness.Unknown::new).orElseGet(Likeness.Different::new);
  }
}
