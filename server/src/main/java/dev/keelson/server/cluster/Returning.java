package dev.keelson.server.cluster;

import java.util.List;

/**
 * A process that wants to be a member again, under a new id because it lost its data. With its data
 * it only asks who answers at a URL.
 *
 * @param self as it wants to stand in the table of members
 * @param lost the ids that it had while it had data; empty if it still has that
 */
public record Returning(Member self, List<Long> lost) {
  /** It begins as a learner, whatever it was: it has nothing that a majority could count on. */
  public Returning {
    self = new Member(self.id(), self.name(), self.peerUrls(), List.of(), true, self.incarnation());
    lost = List.copyOf(lost);
  }

  /**
   * Whether the member is this process under another id, perhaps one that it has never heard of.
   */
  public boolean wasFormerly(Member member) {
    return member.id() != self.id()
        && (lost.contains(member.id()) || Lineage.areRelated(member.id(), self.id()));
  }

  /** Whether it can be a member at all. */
  public boolean isWhole() {
    return self.id() != 0
        && self.incarnation() != 0
        && !self.name().isEmpty()
        && !self.peerUrls().isEmpty()
        && self.peerUrls().stream().allMatch(url -> PeerUrl.parse(url).isPresent());
  }
}
