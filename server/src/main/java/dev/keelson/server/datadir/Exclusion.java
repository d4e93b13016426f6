package dev.keelson.server.datadir;

import dev.keelson.machine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Why a data directory can no longer take part in its cluster. The member stores it before it
 * stops, for its next start and for {@code keelson doctor}.
 *
 * @param reason one sentence for the operator
 * @param peerUrls where other members were last known; the flags may not name any
 */
public record Exclusion(State state, String reason, List<String> peerUrls) {

  private static final String HEADER = "keelson-excluded 1";
  private static final int FIXED_LINES = 3;
  private static final int MAX_REASON_CHARS = 2_000;

  private static final String REJOINS =
      "start the member while a majority of the others is running: it moves this data to"
          + " member.lost and rejoins";

  /** What happened to the member. */
  public enum State {
    /** An operator removed it. */
    REMOVED("move the data directory aside before you add the member again"),
    /** It started empty under an id that had data, and holds no client writes. */
    FALSE_START("start the member while another member is running: it rejoins with a new ID"),
    /** It was replaced automatically while this directory was away. */
    REPLACED(REJOINS),
    /** The directory is older than what the member has acknowledged. */
    OLD_COPY(REJOINS),
    /** It was replaced, and its successor is at another address. */
    SUPERSEDED(
        "do not restart this member; to move it back here, stop its replacement, run"
            + " keelson member update, and start it with an empty data directory"),
    /** It holds client writes from another history than that of its peers. */
    CONFLICT(
        "compare the data directories with keelson recover; if you do not need this"
            + " one, move it aside and start the member with --initial-cluster listing all"
            + " members and --initial-cluster-state=existing"),
    /** Both it and the leader hold committed writes that the other lacks. */
    FORKED(
        "stop all members, compare their data directories with keelson recover, and recover from"
            + " the one to keep"),
    /** It holds committed writes that the other members have lost. */
    ONLY_COPY(
        "keep this member's data: stop all members, save a snapshot of the others if"
            + " you need their newer writes, and run keelson recover on this directory");

    private final String advice;

    State(String advice) {
      this.advice = advice;
    }

    /** What the operator should do. */
    public String advice() {
      return advice;
    }

    /** Whether the next start moves the data aside and rejoins. */
    public boolean heals() {
      return this == FALSE_START || this == REPLACED || this == OLD_COPY;
    }
  }

  /** The reason may quote a peer, so it is cut to one line of limited length. */
  public Exclusion {
    reason = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
    reason = reason.replaceAll("\\p{Cntrl}", " ");
    peerUrls = List.copyOf(peerUrls);
  }

  /** Only such a removal is recorded with the peer URLs of the cluster that continues. */
  public boolean isRemovalByRecovery() {
    return state == State.REMOVED && !peerUrls.isEmpty();
  }

  /** Reads the marker in a member's directory; empty if there is none. */
  static Optional<Exclusion> read(Disk disk, Path home) throws IOException {
    var content = MarkerFile.EXCLUDED.read(disk, home);
    if (content.isEmpty()) {
      return MarkerFile.REFUSED.exists(disk, home)
          ? Optional.of(
              new Exclusion(State.FALSE_START, "this member started without its data", List.of()))
          : Optional.empty();
    }
    var lines = content.get();
    if (lines.size() < FIXED_LINES || !lines.getFirst().equals(HEADER)) {
      throw new CorruptFileException(path(home));
    }
    try {
      return Optional.of(
          new Exclusion(
              State.valueOf(lines.get(1)), lines.get(2), lines.subList(FIXED_LINES, lines.size())));
    } catch (IllegalArgumentException e) {
      throw new CorruptFileException(path(home));
    }
  }

  /** Stores the marker durably. */
  public void write(Disk disk, Path home) throws IOException {
    var lines = new ArrayList<>(List.of(HEADER, state.name(), reason));
    lines.addAll(peerUrls);
    MarkerFile.EXCLUDED.write(disk, home, lines);
  }

  /** Deletes the marker, if there is one. */
  public static void clear(Disk disk, Path home) throws IOException {
    MarkerFile.REFUSED.delete(disk, home);
    MarkerFile.EXCLUDED.delete(disk, home);
  }

  /** The marker, for messages. */
  public static Path path(Path home) {
    return MarkerFile.EXCLUDED.in(home);
  }
}
