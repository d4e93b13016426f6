package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.cluster.DamagedFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The note in a data directory that its member has lost another one, and is not back yet. It is
 * written before the file that names the member, which is why its own name begins like that one's.
 */
public final class RejoinNote {
  private static final String FILE_NAME = "MEMBER.returns";
  private static final String HEADER = "keelson-returns 1 ";
  private static final String VOTER = "voter";
  private static final String LEARNER = "learner";

  private final NoteFile file;

  /** A file of its own, since the previous release must be able to read the other one. */
  private final NoteFile peers;

  public RejoinNote(Disk disk, Path directory) {
    this.file = new NoteFile(disk, directory, FILE_NAME);
    this.peers = new NoteFile(disk, directory, FILE_NAME + "-to");
  }

  /** Empty if the member is at home. */
  public Optional<Loss> read() throws IOException {
    var content = file.read();
    if (content.isEmpty()) {
      return Optional.empty();
    }
    var lines = content.get();
    if (lines.isEmpty() || !lines.getFirst().startsWith(HEADER)) {
      throw new DamagedFileException(file.path());
    }
    try {
      return Optional.of(
          new Loss(
              lines.stream().skip(1).map(line -> Long.parseUnsignedLong(line, 16)).toList(),
              lines.getFirst().endsWith(VOTER)));
    } catch (NumberFormatException e) {
      throw new DamagedFileException(file.path());
    }
  }

  /** Durable when this returns. */
  public void write(Loss loss) throws IOException {
    var header = HEADER + (loss.voted() ? VOTER : LEARNER);
    file.write(
        Stream.concat(Stream.of(header), loss.ids().stream().map(Long::toHexString)).toList());
  }

  /** Where the members were when the loss was noticed; the flags may not name them. */
  public List<String> readPeerUrls() throws IOException {
    return peers.read().orElse(List.of());
  }

  /** Durable when this returns. */
  public void writePeerUrls(List<String> urls) throws IOException {
    peers.write(urls);
  }

  /** Durable when this returns. */
  public void clear() throws IOException {
    peers.delete();
    file.delete();
  }
}
