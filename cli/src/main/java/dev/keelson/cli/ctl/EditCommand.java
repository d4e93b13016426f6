package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.server.backup.Scratch;
import dev.keelson.server.support.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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

    if (!EditedText.isText(stored.getValue())) {
      throw CtlException.failed(
          Escaped.line(key)
              + " has a binary value, which an editor would corrupt. Use keelson put with a file");
    }
    try {
      new Draft(stored, arguments.isOn("exact"), session).editAndSave();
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

  /** The file in which one value is edited. */
  private static final class Draft {
    private final KeyValue stored;
    private final boolean exact;
    private final Session session;
    private final Path file;

    /** The bytes that a save stores. */
    private ByteString value;

    private boolean keyExists;

    Draft(KeyValue stored, boolean exact, Session session) throws IOException {
      this.stored = stored;
      this.exact = exact;
      this.session = session;
      this.file = draft(stored.getKey(), stored.getValue());
      this.value = stored.getValue();
      this.keyExists = stored.getModRevision() != 0;
    }

    void editAndSave() throws CtlException, IOException {
      try {
        editUntilValid();
        save();
      } catch (CtlException | RuntimeException e) {
        keep(EtcdError.OTHER_CLUSTER.message().equals(e.getMessage()));
        throw e;
      }
      Files.deleteIfExists(file);
    }

    private void editUntilValid() throws CtlException, IOException {
      var terminal = session.terminal();
      while (true) {
        int exitCode = edit(file, session);
        var text = ByteString.copyFrom(Files.readAllBytes(file));
        var removed = new ArrayList<String>();
        value =
            exact || !EditedText.isText(text)
                ? text
                : EditedText.value(stored.getValue(), text, removed::add);
        for (String what : removed) {
          terminal.say("Note: removed " + what + ", which editors add. Add --exact to keep it.");
        }
        if (exitCode != 0) {
          throw CtlException.failed(
              "nothing was saved, because the editor exited with code " + exitCode);
        }
        var problem = EditedText.problem(stored.getValue(), text);
        if (exact || problem.isEmpty()) {
          return;
        }
        if (!Prompt.isPossible(terminal)
            || !Prompt.confirms(terminal, "Cannot save: " + problem.get() + ". Edit it again?")) {
          throw CtlException.failed(
              "nothing was saved, because " + problem.get() + ". To save it as it is, add --exact");
        }
      }
    }

    private void save() throws CtlException {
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
      request
          .addFailureBuilder()
          .getRequestRangeBuilder()
          .setKey(stored.getKey())
          .setCountOnly(true);
      var response = session.change(KVGrpc.getTxnMethod(), request.build());
      if (!response.getSucceeded()) {
        keyExists = response.getResponses(0).getResponseRange().getCount() > 0;
        String name = FollowUp.isEtcd(session) ? "keelson get" : "keelson history";
        throw CtlException.failed(
            "nothing was saved, because the key has changed since you opened it. See: "
                + session.followUp().command(ShellCommand.of(name, RawText.of(stored.getKey()))));
      }
      session.out().line("Saved as revision " + response.getHeader().getRevision() + ".");
    }

    /** Leaves the value in the file, and offers the command that stores it as a save would. */
    private void keep(boolean isOtherCluster) throws IOException {
      if (value.equals(stored.getValue())) {
        Files.deleteIfExists(file);
        return;
      }
      Files.write(file, value.toByteArray());
      String path = ShellCommand.quote(file.toString());
      if (isOtherCluster) {
        session.terminal().say("Your text is kept in " + path);
        return;
      }
      // put refuses an empty standard input, and --ignore-lease for a key that does not exist.
      String key = RawText.of(stored.getKey());
      var put =
          ShellCommand.of("keelson put", value.isEmpty() ? List.of(key, "") : List.of(key))
              .with(keyExists ? List.of("--ignore-lease") : List.of());
      if (!keyExists && stored.getLease() != 0) {
        session.terminal().say("The key was deleted. A new key has no lease, and does not expire.");
      }
      session
          .terminal()
          .say(
              "Your text is kept. To write it anyway: "
                  + session.followUp().command(put)
                  + " < "
                  + path);
    }
  }
}
