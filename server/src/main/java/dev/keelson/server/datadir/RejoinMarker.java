package dev.keelson.server.datadir;

import dev.keelson.machine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Records that the member has lost an earlier data directory, and has not rejoined yet. */
public record RejoinMarker(Disk disk, Path home) {
  private static final String HEADER = "keelson-returns 1 ";
  private static final String VOTER = "voter";

  /** Empty unless the member is rejoining. */
  public Optional<PreviousIdentity> read() throws IOException {
    var content = MarkerFile.REJOINING.read(disk, home);
    if (content.isEmpty()) {
      return Optional.empty();
    }
    var lines = content.get();
    if (lines.isEmpty() || !lines.getFirst().startsWith(HEADER)) {
      throw new CorruptFileException(MarkerFile.REJOINING.in(home));
    }
    try {
      var ids = lines.stream().skip(1).map(line -> Long.parseUnsignedLong(line, 16)).toList();
      return Optional.of(new PreviousIdentity(ids, lines.getFirst().endsWith(VOTER)));
    } catch (NumberFormatException e) {
      throw new CorruptFileException(MarkerFile.REJOINING.in(home));
    }
  }

  public void write(PreviousIdentity previous) throws IOException {
    var lines = new ArrayList<>(List.of(HEADER + (previous.voted() ? VOTER : "learner")));
    previous.ids().forEach(id -> lines.add(Long.toHexString(id)));
    MarkerFile.REJOINING.write(disk, home, lines);
  }

  /** Where the members were when the rejoin began; the flags may not name them. */
  public List<String> readPeerUrls() throws IOException {
    return MarkerFile.REJOIN_PEERS.read(disk, home).orElse(List.of());
  }

  /** In a second file, because release 34c18d46 must be able to read the first. */
  public void writePeerUrls(List<String> urls) throws IOException {
    MarkerFile.REJOIN_PEERS.write(disk, home, urls);
  }

  public void clear() throws IOException {
    MarkerFile.REJOIN_PEERS.delete(disk, home);
    MarkerFile.REJOINING.delete(disk, home);
  }
}
