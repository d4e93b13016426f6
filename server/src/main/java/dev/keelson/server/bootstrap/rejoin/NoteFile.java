package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.cluster.LineChecksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A small text file with a checksum in a member's directory. Changes are atomic and durable. */
record NoteFile(Disk disk, Path directory, String name) {
  private static final int MAX_BYTES = 64 << 10;

  Path path() {
    return directory.resolve(name);
  }

  /** Empty if the file does not exist. */
  Optional<List<String>> read() throws IOException {
    if (!disk.exists(path())) {
      return Optional.empty();
    }
    var buffer = ByteBuffer.allocate(MAX_BYTES);
    try (var file = disk.open(path(), Disk.Mode.READ)) {
      file.read(buffer, 0);
    }
    var text = new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8);
    return Optional.of(LineChecksum.opened(path(), text).lines().toList());
  }

  void write(List<String> lines) throws IOException {
    var text = new StringBuilder();
    lines.forEach(line -> text.append(line).append('\n'));
    Path temporary = directory.resolve(name + ".new");
    if (disk.exists(temporary)) {
      disk.delete(temporary);
    }
    try (var file = disk.open(temporary, Disk.Mode.CREATE)) {
      var sealed = LineChecksum.sealed(text.toString());
      file.write(ByteBuffer.wrap(sealed.getBytes(StandardCharsets.UTF_8)), 0);
      file.syncData();
    }
    disk.rename(temporary, path());
    disk.syncDirectory(directory);
  }

  void delete() throws IOException {
    if (disk.exists(path())) {
      disk.delete(path());
      disk.syncDirectory(directory);
    }
  }
}
