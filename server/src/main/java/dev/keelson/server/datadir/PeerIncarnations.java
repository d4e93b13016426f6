package dev.keelson.server.datadir;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory by which each peer is known: the one in the log or, before the log has it, the
 * first with which the peer connected (MB-id). A peer that promised us something and lost its disk
 * right afterwards must not pass for itself, also when we have restarted meanwhile: it is
 * remembered on disk before any message of the peer is taken. Thread-safe.
 */
public final class PeerIncarnations {
  /**
   * The incarnation reported for a peer that must have restored data, though we have not met it.
   */
  public static final long RESTORED_ELSEWHERE = 1;

  private static final Logger log = LoggerFactory.getLogger(PeerIncarnations.class);

  private static final String HEADER = "keelson-peers 1";

  /** Far above any cluster; the file stays below what is read of it. */
  private static final int MAX_PEERS = 1_024;

  private final Disk disk;
  private final Path directory;
  private final Supplier<MemberTable> members;
  private final boolean restored;

  /**
   * Incarnations by id, of peers whose incarnation was not in the log at the start. Replaced, never
   * changed.
   */
  private volatile Map<Long, Long> met;

  /** How a peer's data directory compares with the one that is known. */
  public enum Match {
    KNOWN,
    /** The first of this peer: to be remembered before a message of the peer is taken. */
    NEW,
    /** Another one than the peer had: its data was lost. */
    REPLACED,
    /**
     * The first of this peer, and it began empty in a cluster that was restored. It must not vote:
     * with another one like it, it would make a majority for which the restored data is nothing.
     */
    NOT_RESTORED
  }

  private PeerIncarnations(
      Disk disk,
      Path directory,
      Supplier<MemberTable> members,
      boolean restored,
      Map<Long, Long> met) {
    this.disk = disk;
    this.directory = directory;
    this.members = members;
    this.restored = restored;
    this.met = Map.copyOf(met);
  }

  /**
   * What the directory of this member remembers.
   *
   * @param members by the applied log; at this moment as they are on disk
   * @param restored whether this member began with restored data
   */
  public static PeerIncarnations open(
      Disk disk, Path directory, Supplier<MemberTable> members, boolean restored)
      throws IOException {
    var met = read(disk, directory);
    // Only what is on disk counts: what is applied later, a restart may have to apply again.
    var durable = members.get();
    met.keySet().removeIf(id -> durable.isRemoved(id) || incarnationIn(durable, id) != 0);
    return new PeerIncarnations(disk, directory, members, restored, met);
  }

  /** The members by the applied log. */
  public MemberTable members() {
    return members.get();
  }

  /** The same with all known incarnations, for a process that asks whether its own is new. */
  public MemberTable membersAsMet() {
    var table = members.get();
    for (var member : table.members()) {
      long known = incarnationOf(member.id());
      if (known == 0 && beganRestored(member.id())) {
        known = RESTORED_ELSEWHERE;
      }
      if (known != member.incarnation()) {
        table = table.with(member.withIncarnation(known));
      }
    }
    return table;
  }

  /** Whether a data directory is that of a member; 0 is none. */
  public boolean isOfMember(long incarnation) {
    return incarnation != 0
        && members.get().members().stream()
            .anyMatch(member -> incarnationOf(member.id()) == incarnation);
  }

  /** Judges the incarnation that a peer names; 0 if its directory has none. */
  public Match matchOf(long peer, long incarnation) {
    long known = incarnationOf(peer);
    if (known == incarnation) {
      return Match.KNOWN;
    }
    if (known != 0) {
      return Match.REPLACED;
    }
    boolean isEmpty = !ServerIdentity.isRestored(members.get().clusterId(), incarnation);
    return isEmpty && beganRestored(peer) ? Match.NOT_RESTORED : Match.NEW;
  }

  /** Members that were added later began empty. */
  private boolean beganRestored(long peer) {
    return restored && members.get().birth().stream().anyMatch(member -> member.id() == peer);
  }

  private long incarnationOf(long peer) {
    long told = incarnationIn(members.get(), peer);
    return told != 0 ? told : met.getOrDefault(peer, 0L);
  }

  private static long incarnationIn(MemberTable table, long peer) {
    return table.find(peer).map(Member::incarnation).orElse(0L);
  }

  /**
   * Remembers a new one, durably when this returns; of two at once the first. Blocks on the disk.
   * Where there is no room it stays new: a full disk is no reason to stop, nor to trust.
   *
   * @throws IOException the disk has failed, and this member with it
   */
  public synchronized void remember(long peer, long incarnation) throws IOException {
    if (matchOf(peer, incarnation) != Match.NEW || met.size() >= MAX_PEERS) {
      return;
    }
    var next = new TreeMap<>(met);
    next.put(peer, incarnation);
    if (write(next)) {
      met = Map.copyOf(next);
    }
  }

  /** False if the disk rejects it, which leaves the file as it was. */
  private boolean write(Map<Long, Long> incarnations) throws IOException {
    var lines = new ArrayList<>(List.of(HEADER));
    incarnations.forEach((peer, incarnation) -> lines.add("%x %x".formatted(peer, incarnation)));
    lines.add("end");
    var failure = MarkerFile.PEERS.tryWrite(disk, directory, lines);
    failure.ifPresent(
        e -> log.warn("failed to record the identity of a new peer: {}", e.toString()));
    return failure.isEmpty();
  }

  static Map<Long, Long> read(Disk disk, Path home) throws IOException {
    var met = new TreeMap<Long, Long>();
    Path path = MarkerFile.PEERS.in(home);
    var lines = MarkerFile.PEERS.read(disk, home).orElse(List.of(HEADER, "end"));
    if (lines.size() < 2 || !lines.getFirst().equals(HEADER) || !lines.getLast().equals("end")) {
      throw new CorruptFileException(path);
    }
    try {
      for (var line : lines.subList(1, lines.size() - 1)) {
        int space = line.indexOf(' ');
        met.put(
            Long.parseUnsignedLong(line, 0, space, 16),
            Long.parseUnsignedLong(line, space + 1, line.length(), 16));
      }
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw new CorruptFileException(path);
    }
    return met;
  }
}
