package dev.keelson.etcd.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.etcd.wire.Fields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A file {@code member/snap/*.snap}: the Raft snapshot from which etcd replays its log.
 *
 * @param v2Store as JSON; before etcd 3.6 it is the source of truth for the members
 */
public record SnapshotFile(long term, long index, ByteString v2Store) {
  /**
   * The snapshot that etcd would start from: the newest intact one that its log confirms.
   *
   * @param directory {@code member/snap}
   * @param log {@code member/wal}
   */
  public static Optional<SnapshotFile> newest(Path directory, Path log) throws IOException {
    List<Path> files;
    try (var all = Files.list(directory)) {
      files =
          all.filter(file -> file.toString().endsWith(".snap"))
              .sorted(Comparator.reverseOrder())
              .toList();
    }
    for (Path file : files) {
      var found = decode(Files.readAllBytes(file));
      if (found.isPresent()
          && EtcdLog.open(log, found.get().index)
              .hasSnapshot(found.get().term, found.get().index)) {
        return found;
      }
    }
    return Optional.empty();
  }

  private static Optional<SnapshotFile> decode(byte[] content) {
    try {
      var envelope = Fields.parse(content);
      ByteString data = envelope.bytes(2);
      var crc = new CRC32C();
      crc.update(data.asReadOnlyByteBuffer());
      if (data.isEmpty() || crc.getValue() != envelope.number(1)) {
        return Optional.empty();
      }
      var snapshot = Fields.parse(data);
      var metadata = Fields.parse(snapshot.bytes(2));
      return Optional.of(
          new SnapshotFile(metadata.number(3), metadata.number(2), snapshot.bytes(1)));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }
}
