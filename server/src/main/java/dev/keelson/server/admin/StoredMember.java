package dev.keelson.server.admin;

import java.util.List;

/**
 * What the intact data directory of a stopped member holds.
 *
 * @param revision the newest that it has applied
 * @param wasRestored whether the directory was created from a backup
 * @param peers the other members, as this one last knew them
 */
public record StoredMember(
    String dataDir,
    String name,
    long clusterId,
    long id,
    long revision,
    Stage stage,
    boolean wasRestored,
    List<Peer> peers) {
  /** How far the member has come in its cluster. */
  public enum Stage {
    /** Restored from a backup, and no leader has added to it since. */
    RESTORED,
    /** Started empty under a new id, and has received no data yet. */
    REJOINING,
    MEMBER,
    REMOVED
  }

  /**
   * Another member.
   *
   * @param clientUrls empty if it has never joined
   */
  public record Peer(List<String> peerUrls, List<String> clientUrls) {}
}
