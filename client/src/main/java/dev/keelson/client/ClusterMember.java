package dev.keelson.client;

import java.util.List;

/**
 * A member of the cluster.
 *
 * @param id the member ID
 * @param name the member name, which is empty until the member has started
 * @param peerUrls the URLs at which other members reach this member
 * @param clientUrls the URLs at which clients reach this member
 * @param learner whether the member is a non-voting learner
 */
public record ClusterMember(
    long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
  /** Creates an instance with immutable copies of the URL lists. */
  public ClusterMember {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }
}
