package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The segments of a directory by names and headers, checked before anything else is read and before
 * anything is changed.
 *
 * @param live headers of the segments that count, oldest first, without gaps
 * @param overtaken segments from before a new start, which a crash kept from being deleted
 */
record SegmentList(List<SegmentHeader> live, List<SegmentName> overtaken) {
  SegmentList {
    live = List.copyOf(live);
    overtaken = List.copyOf(overtaken);
  }

  static SegmentList read(Disk disk, Path directory, WalIdentity identity) throws IOException {
    List<SegmentName> names = names(disk, directory);
    var live = new ArrayList<SegmentHeader>();
    for (SegmentName name : names.reversed()) {
      boolean isOvertaken = !live.isEmpty() && live.getFirst().start();
      Path file = directory.resolve(name.fileName());
      try {
        SegmentHeader header = decodeHeader(readHeader(disk, file), file, name, identity);
        if (!isOvertaken) {
          live.addFirst(header);
        }
      } catch (WalException.Corrupt | Disk.ReadException e) {
        // An overtaken segment is read only to avoid deleting a file of another log.
        if (!isOvertaken) {
          throw e;
        }
      }
    }
    checkSequences(directory, live);
    return new SegmentList(live, names.subList(0, names.size() - live.size()));
  }

  /** The names of all segments, oldest first. */
  static List<SegmentName> names(Disk disk, Path directory) throws IOException {
    var names = new ArrayList<SegmentName>();
    for (String fileName : disk.list(directory)) {
      if (fileName.endsWith(SegmentName.SUFFIX)) {
        names.add(parse(directory, fileName));
      }
    }
    return names;
  }

  private static SegmentName parse(Path directory, String fileName) throws WalException {
    return SegmentName.parse(fileName)
        .orElseThrow(
            () ->
                new WalException.SegmentMisplaced(
                    directory.resolve(fileName), "the name is not a valid segment name"));
  }

  static ByteBuffer readHeader(Disk disk, Path file) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
    try (DiskFile opened = disk.open(file, Disk.Mode.READ)) {
      opened.read(bytes, 0);
    }
    return bytes.flip();
  }

  static SegmentHeader decodeHeader(
      ByteBuffer bytes, Path file, SegmentName name, WalIdentity identity) throws WalException {
    SegmentHeader header =
        switch (SegmentHeader.decode(bytes)) {
          case SegmentHeader.Reading.Valid(var valid) -> valid;
          case SegmentHeader.Reading.OtherVersion(int version) ->
              throw new WalException.UnknownVersion(file, version, SegmentHeader.VERSION);
          case SegmentHeader.Reading.Invalid(String reason) ->
              throw new WalException.Corrupt(file, 0, reason);
        };
    if (!header.identity().equals(identity)) {
      throw new WalException.Foreign(file, identity, header.identity());
    }
    if (!header.name().equals(name)) {
      throw new WalException.SegmentMisplaced(
          file, "it was written as " + header.name().fileName());
    }
    return header;
  }

  /** Finds missing and duplicated segments by comparing neighbours in the sorted names. */
  private static void checkSequences(Path directory, List<SegmentHeader> live) throws WalException {
    for (int i = 1; i < live.size(); i++) {
      SegmentName before = live.get(i - 1).name();
      SegmentName name = live.get(i).name();
      if (name.sequence() == before.sequence()) {
        throw new WalException.SegmentMisplaced(
            directory.resolve(name.fileName()),
            before.fileName() + " has the same sequence number");
      }
      if (name.sequence() != before.sequence() + 1) {
        throw new WalException.SegmentMissing(
            directory, before.sequence() + 1, name.fileName() + " exists");
      }
    }
  }
}
