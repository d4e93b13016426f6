package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.client.Bytes;
import dev.keelson.client.KeptLease;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.recipe.FencedMutex;
import dev.keelson.client.recipe.Ownership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** {@code lock}: holds a lock until it is interrupted, or while a program runs. */
final class LockCommand implements CtlCommand {
  private static final String EXPIRED = "session expired";

  /** The TTL that etcd's client uses if it is given none. */
  private static final long ETCD_SESSION_TTL = 60;

  @Override
  public String name() {
    return "lock";
  }

  @Override
  public String synopsis() {
    return "NAME [PROGRAM ARGUMENT...]   (put -- before a program that has options)";
  }

  @Override
  public String summary() {
    return "acquire a lock, and optionally run a program while holding it";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.number(
            "ttl",
            10,
            "lease TTL in seconds; the lock is released this long after its holder dies"));
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    List<String> words = arguments.words();
    if (words.isEmpty()) {
      throw CtlException.badArgs(
          "lock takes a lock name argument and an optional command to execute");
    }
    long ttl = arguments.number("ttl");
    if (ttl < 1 && session.call().isEtcdctl()) {
      ttl = ETCD_SESSION_TTL;
    }
    if (ttl < 1) {
      throw CtlException.badArgs("--ttl=" + ttl + ": must be at least 1");
    }
    String name = words.getFirst();
    printHolder(name, session);
    KeptLease lease = session.client().leases().keep(Duration.ofSeconds(ttl));
    try (var release = Release.of(lease, session)) {
      var mutex = new FencedMutex(session.client(), lease, Bytes.of(RawText.bytes(name)));
      Ownership owner = mutex.lock();
      return words.size() == 1
          ? hold(owner, release, session)
          : run(words.subList(1, words.size()), owner, release, session);
    } catch (OwnershipLostException e) {
      throw CtlException.failed(EXPIRED);
    } catch (InterruptedException e) {
      throw CtlException.failed(Release.CANCELED);
    }
  }

  /** Prints the present owner if the command has to wait. etcdctl only checks the connection. */
  private static void printHolder(String name, Session session) throws CtlException {
    KeySpan line = KeySpan.prefix(RawText.bytes(name + "/"));
    var first =
        RangeRequest.newBuilder()
            .setKey(line.key())
            .setRangeEnd(line.end())
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .setKeysOnly(true)
            .setLimit(1)
            .build();
    var found = session.read(KVGrpc.getRangeMethod(), first);
    if (session.call().isEtcdctl()) {
      return;
    }
    found
        .getKvsList()
        .forEach(
            holder ->
                session
                    .terminal()
                    .say(
                        "lock "
                            + name
                            + " is held by "
                            + Escaped.line(holder.getKey())
                            + "; waiting for it"));
  }

  private static int hold(Ownership owner, Release release, Session session) throws CtlException {
    var own = RangeRequest.newBuilder().setKey(owner.key().toByteString());
    session.printer().range(session.read(KVGrpc.getRangeMethod(), own.setKeysOnly(true).build()));
    session.out().flush();
    if (release.awaitSignal(owner)) {
      return 0;
    }
    throw CtlException.failed(EXPIRED);
  }

  /** Runs the program. It is stopped if the lock is lost: it must not continue without it. */
  private static int run(List<String> program, Ownership owner, Release release, Session session)
      throws CtlException {
    var variables =
        Map.of(
            "ETCD_LOCK_KEY",
            RawText.of(owner.key().toByteString()),
            "ETCD_LOCK_REV",
            Long.toString(owner.token()));
    Process running = Programs.start(program, variables, session.call());
    var released = release.lossOf(owner);
    CompletableFuture.anyOf(released, running.onExit()).join();
    if (running.isAlive()) {
      running.destroy();
      var _ = running.onExit().join();
      if (!released.join()) {
        throw CtlException.failed(EXPIRED + ": " + program.getFirst() + " was terminated");
      }
    }
    int exitCode = running.exitValue();
    if (exitCode != 0 && session.call().isEtcdctl()) {
      throw new CtlException(exitCode, "exit status " + exitCode);
    }
    return exitCode;
  }
}
