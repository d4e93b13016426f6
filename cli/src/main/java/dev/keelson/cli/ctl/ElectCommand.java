package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.client.Bytes;
import dev.keelson.client.KeptLease;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.recipe.Election;
import dev.keelson.client.recipe.Election.Leader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;

/** {@code elect}: leads until it is interrupted, or prints each leader. */
final class ElectCommand implements CtlCommand {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "elect";
  }

  @Override
  public String synopsis() {
    return "NAME [PROPOSAL]   (PROPOSAL is the value that observers see)";
  }

  @Override
  public String summary() {
    return "campaign in a leader election, or observe it";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.on("listen", "observe the election and print each new leader").shortened("l"));
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    List<String> words = arguments.words();
    boolean listens = arguments.isOn("listen");
    if (words.isEmpty() || words.size() > 2) {
      throw CtlException.badArgs(
          "elect takes one election name argument and an optional proposal argument");
    }
    if (listens == (words.size() == 2)) {
      throw CtlException.badArgs(
          listens ? "proposal given but -l is set" : "no proposal argument but -l not set");
    }
    try {
      return listens
          ? listen(words.getFirst(), session)
          : lead(words.getFirst(), words.get(1), session);
    } catch (OwnershipLostException e) {
      throw expired();
    } catch (InterruptedException e) {
      throw CtlException.failed(Release.CANCELED);
    }
  }

  private static int lead(String name, String proposal, Session session)
      throws CtlException, InterruptedException {
    KeptLease lease = session.client().leases().keep(TIME_TO_LIVE);
    try (var release = Release.of(lease, session)) {
      var election = new Election(session.client(), bytes(name));
      var owner = election.campaign(lease, bytes(proposal)).ownership();
      print(owner.key(), session);
      if (release.awaitSignal(owner)) {
        return 0;
      }
      throw expired();
    }
  }

  private static int listen(String name, Session session) throws CtlException {
    var leaders = new LinkedBlockingQueue<Optional<Leader>>();
    var election = new Election(session.client(), bytes(name));
    // Asked first, because this one says so if no member can be reached.
    print(bytes(name + "/"), session);
    session.onSignal(Thread.currentThread()::interrupt);
    var _ = election.observe(leaders::add);
    try {
      while (true) {
        Optional<Leader> leader = leaders.take();
        if (leader.isPresent()) {
          print(leader.get().key(), session);
        }
      }
    } catch (InterruptedException e) {
      return 0;
    }
  }

  private static Bytes bytes(String text) {
    return Bytes.of(RawText.bytes(text));
  }

  private static void print(Bytes key, Session session) throws CtlException {
    var request = RangeRequest.newBuilder().setKey(key.toByteString()).build();
    var found = session.read(KVGrpc.getRangeMethod(), request);
    if (found.getKvsCount() > 0) {
      session.printer().range(found);
      session.out().flush();
    }
  }

  private static CtlException expired() {
    return CtlException.failed("elect: session expired");
  }
}
