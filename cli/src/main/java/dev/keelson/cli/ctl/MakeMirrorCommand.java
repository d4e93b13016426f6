package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.client.KeelsonException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** {@code make-mirror}: copies keys to another cluster, and then every change of them. */
final class MakeMirrorCommand implements CtlCommand {
  private static final Duration BETWEEN_COUNTS = Duration.ofSeconds(30);

  @Override
  public String name() {
    return "make-mirror";
  }

  @Override
  public String synopsis() {
    return "ENDPOINT   (of the destination cluster)";
  }

  @Override
  public String summary() {
    return "continuously copy keys to another cluster";
  }

  @Override
  public List<Flag> flags() {
    return Destination.flags(
        List.of(
            Flag.text("prefix", "", "copy only keys with this prefix"),
            Flag.number(
                "rev", 0, "copy only changes from this revision on; 0 copies all keys first"),
            Flag.number(
                "max-txn-ops",
                128,
                "maximum number of operations per transaction at the destination"),
            Flag.text("dest-prefix", "", "replace --prefix with this prefix at the destination"),
            Flag.on("no-dest-prefix", "remove --prefix from the keys at the destination")));
  }

  @Override
  public List<Format> formats() {
    return Definition.ANY;
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    String endpoint = arguments.onlyWord("make-mirror takes one destination argument");
    long operations = arguments.number("max-txn-ops");
    if (operations == 0 && session.call().isEtcdctl()) {
      operations = Long.MAX_VALUE; // no limit
    }
    if (operations < 1) {
      throw CtlException.badArgs("--max-txn-ops=" + operations + ": must be at least 1");
    }
    ByteString prefix = RawText.bytes(arguments.text("prefix"));
    var destination = Destination.session(List.of(endpoint), arguments, session, Optional.empty());
    try (destination) {
      var target = new MirrorTarget(destination, prefix, newPrefix(arguments, prefix), operations);
      session.terminateOnSignal();
      countAloud(target, session);
      new Mirror(session, prefix, target).run(arguments.number("rev"));
      throw CtlException.failed("the watch was canceled");
    } catch (KeelsonException e) {
      // Only the errors of writes offer a command.
      throw CtlException.failed(destination.line(e));
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }

  private static ByteString newPrefix(Arguments arguments, ByteString prefix) throws CtlException {
    String other = arguments.text("dest-prefix");
    if (arguments.isOn("no-dest-prefix")) {
      if (!other.isEmpty()) {
        throw CtlException.badArgs(
            "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
      }
      return ByteString.EMPTY;
    }
    return other.isEmpty() ? prefix : RawText.bytes(other);
  }

  /** Prints from time to time how many keys were copied. */
  private static void countAloud(MirrorTarget target, Session session) {
    var thread =
        new Thread(
            () -> {
              try {
                while (true) {
                  TimeUnit.NANOSECONDS.sleep(BETWEEN_COUNTS.toNanos());
                  session.out().line(Long.toString(target.count()));
                  session.out().flush();
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "count");
    thread.setDaemon(true);
    thread.start();
  }
}
