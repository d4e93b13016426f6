package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.server.backup.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code edit}: changes a value in the user's editor, and saves it with compare-and-swap. */
public final class EditCommand implements CtlCommand {
  @Override
  public String name() {
    return "edit";
  }

  @Override
  public String synopsis() {
    return "KEY";
  }

  @Override
  public String summary() {
    return "edit a value in $EDITOR, and save it unless the key has changed";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.on(
            "exact", "save the file as it is, without checking it or removing what editors add"));
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    ByteString key = RawText.bytes(arguments.onlyWord("edit needs one argument, the key"));
    var found =
        session.read(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build());
    // The editor may stay open while the endpoint starts to lead elsewhere.
    session.requireCluster(found.getHeader().getClusterId());
    KeyValue stored =
        found.getKvsCount() == 0 ? KeyValue.newBuilder().setKey(key).build() : found.getKvs(0);
    ByteString before = stored.getValue();
    if (!before.isValidUtf8() || before.toStringUtf8().indexOf(0) >= 0) {
      throw CtlException.failed(
          Escaped.line(key)
              + " has a binary value, which an editor would corrupt. Use keelson put with a file");
    }
    try {
      Path draft = draft(key, before);
      boolean keep = false;
      try {
        Optional<ByteString> value = Optional.empty();
        while (value.isEmpty()) {
          int exitCode = edit(draft, session);
          ByteString after = ByteString.copyFrom(Files.readAllBytes(draft));
          keep = !after.equals(before);
          if (exitCode != 0) {
            throw CtlException.failed(
                "nothing was saved, because the editor exited with code " + exitCode);
          }
          value =
              arguments.isOn("exact")
                  ? Optional.of(after)
                  : checked(before, after, session.terminal());
        }
        save(stored, value.get(), arguments, session);
        keep = false;
      } finally {
        if (keep) {
          var words = new ArrayList<>(List.of("put", "--", RawText.of(key)));
          words.addAll(1, stored.getLease() == 0 ? List.of() : List.of("--ignore-lease"));
          String put = FollowUp.command(session, arguments, words);
          session
              .terminal()
              .say(
                  "Your text is kept. To write it anyway: "
                      + put
                      + " < "
                      + FollowUp.quoted(draft.toString()));
        } else {
          Files.deleteIfExists(draft);
        }
      }
    } catch (IOException e) {
      throw CtlException.failed(
          "cannot use a temporary file: " + e + ". Set TMPDIR to a writable directory");
    }
    return 0;
  }

  /** The extension lets the editor choose its colours. */
  private static Path draft(ByteString key, ByteString value) throws IOException {
    String name = key.toStringUtf8();
    String extension =
        name.matches("(?s).*\\.[a-z]{1,10}")
            ? name.substring(name.lastIndexOf('.'))
            : EditedText.isJson(value) ? ".json" : ".txt";
    var ownerOnly =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    return Files.write(
        Files.createTempFile(Scratch.path(), "keelson-edit-", extension, ownerOnly),
        value.toByteArray());
  }

  private static int edit(Path draft, Session session) throws CtlException {
    var environment = session.call().environment();
    String editor =
        java.util.stream.Stream.of("VISUAL", "EDITOR")
            .map(name -> environment.getOrDefault(name, ""))
            .filter(text -> !text.isBlank())
            .findFirst()
            .orElse("vi");
    // The variable may have options, as in "code --wait".
    var command = List.of("/bin/sh", "-c", editor + " \"$1\"", "keelson-edit", draft.toString());
    return Programs.start(command, Map.of(), session.call()).onExit().join().exitValue();
  }

  /** Returns empty if the user wants to correct the text. */
  private static Optional<ByteString> checked(
      ByteString before, ByteString after, Terminal terminal) throws CtlException {
    var problem = EditedText.problem(before, after);
    if (problem.isEmpty()) {
      return Optional.of(
          EditedText.value(
              before,
              after,
              what ->
                  terminal.say(
                      "Note: removed " + what + ", which editors add. Add --exact to keep it.")));
    }
    if (Prompt.isPossible(terminal)
        && Prompt.confirms(terminal, "Cannot save: " + problem.get() + ". Edit it again?")) {
      return Optional.empty();
    }
    throw CtlException.failed(
        "nothing was saved, because " + problem.get() + ". To save it as it is, add --exact");
  }

  private static void save(KeyValue stored, ByteString value, Arguments arguments, Session session)
      throws CtlException {
    if (value.equals(stored.getValue())) {
      session.out().line("No changes.");
      return;
    }
    var request = TxnRequest.newBuilder();
    request
        .addCompareBuilder()
        .setKey(stored.getKey())
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(stored.getModRevision());
    request
        .addSuccessBuilder()
        .getRequestPutBuilder()
        .setKey(stored.getKey())
        .setValue(value)
        .setIgnoreLease(stored.getLease() != 0);
    var response = session.change(KVGrpc.getTxnMethod(), request.build());
    if (!response.getSucceeded()) {
      String history =
          FollowUp.command(
              session, arguments, List.of("history", "--", RawText.of(stored.getKey())));
      throw CtlException.failed(
          "nothing was saved, because the key has changed since you opened it. See: " + history);
    }
    session.out().line("Saved as revision " + response.getHeader().getRevision() + ".");
  }
}
