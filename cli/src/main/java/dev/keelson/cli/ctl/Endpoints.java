package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.client.KeelsonException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The endpoints of a command that asks each by itself. */
public final class Endpoints {
  static final Flag CLUSTER =
      Flag.on("cluster", "use all endpoints from the cluster's member list");

  private Endpoints() {}

  /** What is asked of one endpoint, in a session with it alone. */
  @FunctionalInterface
  public interface Question<T> {
    T of(String endpoint, Session session) throws CtlException;
  }

  /**
   * What came of it.
   *
   * @param failure empty if there is an answer
   */
  public record Asked<T>(String endpoint, Optional<T> answer, String failure) {}

  /** The endpoints as they were given, or as the members advertise them. */
  static List<String> of(Arguments arguments, Session session) throws CtlException {
    if (!arguments.isOn(CLUSTER.name())) {
      return session.settings().endpoints();
    }
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    var list = session.client().raw().read(ClusterGrpc.getMemberListMethod(), request);
    var urls = new ArrayList<String>();
    for (Member member : session.await(list).getMembersList()) {
      urls.addAll(member.getClientURLsList());
    }
    return urls;
  }

  /** Asks all at the same time. */
  static <T> List<Asked<T>> ask(Arguments arguments, Session session, Question<T> question)
      throws CtlException {
    return askAll(of(arguments, session), session, question);
  }

  /** Asks these endpoints at the same time. */
  public static <T> List<Asked<T>> askAll(
      List<String> endpoints, Session session, Question<T> question) {
    var all = new ArrayList<CompletableFuture<Asked<T>>>();
    for (String endpoint : endpoints) {
      all.add(
          CompletableFuture.supplyAsync(
              () -> ask(endpoint, session, question),
              task -> new Thread(task, "ask-" + endpoint).start()));
    }
    return all.stream().map(CompletableFuture::join).toList();
  }

  /** Asks one. */
  static <T> Asked<T> ask(String endpoint, Session session, Question<T> question) {
    try (var own = session.at(List.of(endpoint))) {
      return new Asked<>(endpoint, Optional.of(question.of(endpoint, own)), "");
    } catch (CtlException e) {
      return new Asked<>(endpoint, Optional.empty(), e.line());
    } catch (KeelsonException e) {
      return new Asked<>(endpoint, Optional.empty(), session.line(e));
    }
  }

  public static <T> List<T> answers(List<Asked<T>> all) {
    return all.stream().flatMap(one -> one.answer().stream()).toList();
  }

  static <T> void sayFailures(List<Asked<T>> all, String what, Session session) {
    for (Asked<T> one : all) {
      if (one.answer().isEmpty()) {
        session.terminal().say(what + one.endpoint() + " (" + one.failure() + ")");
      }
    }
  }
}
