package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.client.KeelsonException;
import java.time.Duration;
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

  /** An unopened session for each endpoint, as it was given or as a member advertises it. */
  static List<Session> of(Arguments arguments, Session session, Duration timeout)
      throws CtlException {
    var base = session.with(session.settings().within(timeout));
    if (!arguments.isOn(CLUSTER.name())) {
      return each(session.settings().endpoints(), base);
    }
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    var list = session.read(ClusterGrpc.getMemberListMethod(), request);
    return Advertised.in(list).stream().map(base::at).toList();
  }

  private static List<Session> each(List<String> endpoints, Session session) {
    return endpoints.stream().map(endpoint -> session.at(List.of(endpoint))).toList();
  }

  /** Asks all at the same time. */
  static <T> List<Asked<T>> ask(Arguments arguments, Session session, Question<T> question)
      throws CtlException {
    return askAll(of(arguments, session, session.settings().commandTimeout()), question);
  }

  /** Asks these endpoints at the same time, whichever cluster they belong to. */
  public static <T> List<Asked<T>> askAll(
      List<String> endpoints, Session session, Question<T> question) {
    return askAll(each(endpoints, session), question);
  }

  static <T> List<Asked<T>> askAll(List<Session> sessions, Question<T> question) {
    var all = new ArrayList<CompletableFuture<Asked<T>>>();
    for (Session session : sessions) {
      String name = "ask-" + session.settings().endpoints().getFirst();
      all.add(
          CompletableFuture.supplyAsync(
              () -> ask(session, question), task -> new Thread(task, name).start()));
    }
    return all.stream().map(CompletableFuture::join).toList();
  }

  /** Asks the one endpoint of a session, and closes the session. */
  static <T> Asked<T> ask(Session session, Question<T> question) {
    String endpoint = session.settings().endpoints().getFirst();
    try (session) {
      return new Asked<>(endpoint, Optional.of(question.of(endpoint, session)), "");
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
