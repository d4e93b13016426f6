package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.HistoryHashAnswer;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.etcd.store.EtcdStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code hashkv}: the hash of a snapshot's keys, as a member with the same keys tells it. */
final class HashKvCommand implements LocalCommand {
  private static final Flag REVISION =
      Flag.number("rev", 0, "hash up to this revision; 0 means the latest");

  @Override
  public String name() {
    return "hashkv";
  }

  @Override
  public String synopsis() {
    return "FILE";
  }

  @Override
  public String summary() {
    return "print the hash of the keys in a snapshot file";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        REVISION, Flag.duration("timeout", "10s", "ignored; the file is read without a lock"));
  }

  @Override
  public List<Format> formats() {
    return Definition.WITHOUT_PROTOBUF;
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    String name = arguments.onlyWord("hashkv command needs 1 argument");
    Path file = RawText.path(name);
    if (name.isEmpty() || !Files.exists(file)) {
      throw CtlException.failed("stat " + name + ": no such file or directory");
    }
    long revision = arguments.number(REVISION.name());
    try (var store = EtcdStore.open(file)) {
      if (revision > store.revision()) {
        throw CtlException.failed("mvcc: required revision is a future revision");
      }
      if (revision != 0 && revision < store.compactedRevision()) {
        throw CtlException.failed("mvcc: required revision has been compacted");
      }
      session.printer().answer(new HistoryHashAnswer(store.hashAt(revision)));
      return 0;
    } catch (IOException e) {
      throw CtlException.failed("could not read " + name + ": " + e.getMessage());
    }
  }
}
