package dev.keelson.server.api.service;

import dev.keelson.api.command.AuthCommand;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.AuthenticateResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.auth.PasswordWorker;
import dev.keelson.server.state.auth.PasswordWorker.Claim;
import dev.keelson.server.state.auth.SimpleTokens;
import dev.keelson.server.state.auth.Tokens.Issue;

/**
 * Checks passwords and issues tokens (AU28). A login waits for its turn for as long as its call
 * lasts: many clients take any refusal for the end of all that they do. If the users change
 * meanwhile, the password is checked again where its hash has changed.
 */
final class Logins {
  /** Users do not change as often as that by chance. */
  private static final int MAX_ATTEMPTS = 16;

  /** Before another attempt where the log does not take a login at the moment. */
  private static final long PAUSE_MILLIS = 100;

  /** No user has it: no password has matched yet. */
  private static final String NO_HASH = "";

  private final Replica replica;
  private final AuthDependencies auth;
  private final ResponseHeaders headers;
  private final LoginLog log;

  Logins(Replica replica, AuthDependencies auth, ResponseHeaders headers, LoginLog log) {
    this.replica = replica;
    this.auth = auth;
    this.headers = headers;
    this.log = log;
  }

  /** On the thread of the call's connection. */
  void begin(AuthenticateRequest request, CallContext call, Answer<AuthenticateResponse> answer) {
    var login = new Login(request, call, answer);
    call.whenOver(login::giveUp);
    login.catchUp(true);
  }

  /** Lives on the thread of its call's connection. */
  private final class Login {
    private final AuthenticateRequest request;
    private final CallContext call;
    private final Answer<AuthenticateResponse> answer;

    /** Where it waits for its password to be checked. */
    private PasswordWorker.Place place = () -> {};

    /** The hash that the password has matched. */
    private String provenHash = NO_HASH;

    Login(AuthenticateRequest request, CallContext call, Answer<AuthenticateResponse> answer) {
      this.request = request;
      this.call = call;
      this.answer = answer;
    }

    void giveUp() {
      place.leave();
    }

    /**
     * etcd's Go client logs in to resume a watch, and closes the watch if a failover fails that.
     */
    void catchUp(boolean mayRepeat) {
      replica.awaitReadIndex(
          call.onOutcome(
              outcome -> {
                if (!(outcome instanceof Outcome.Failure<Long>(var error))) {
                  attempt(MAX_ATTEMPTS);
                } else if (mayRepeat && isFailover(error)) {
                  catchUp(false);
                } else {
                  answer.fail(error);
                }
              }));
    }

    private static boolean isFailover(EtcdError error) {
      return error == EtcdError.LEADER_CHANGED || error == EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST;
    }

    void attempt(int left) {
      var state = auth.published().current();
      if (!state.enabled()) {
        answer.fail(EtcdError.AUTH_NOT_ENABLED);
        return;
      }
      if (left == 0) {
        answer.fail(EtcdError.BUSY);
        return;
      }
      var user = state.users().get(request.getName());
      if (user != null && user.noPassword()) {
        answer.fail(EtcdError.NO_PASSWORD_USER);
        return;
      }
      var hash = user == null ? NO_HASH : user.passwordHash();
      if (!hash.isEmpty() && hash.equals(provenHash)) {
        issue(state.revision(), left);
        return;
      }
      place =
          auth.passwords()
              .check(
                  new Claim(request.getName(), request.getPassword(), hash),
                  right -> call.resume(() -> checked(right, hash, state.revision(), left)));
    }

    private void checked(boolean right, String hash, long authRevision, int left) {
      if (right) {
        provenHash = hash;
        issue(authRevision, left);
      } else {
        log.refused(request.getName());
        answer.fail(EtcdError.AUTH_FAILED);
      }
    }

    private void issue(long authRevision, int left) {
      switch (auth.tokens().issue(request.getName(), authRevision)) {
        case Issue.Refused(var error) -> answer.fail(error);
        case Issue.Ready(var token) -> {
          if (auth.published().current().revision() == authRevision) {
            succeed(headers.now(), token);
          } else {
            attempt(left - 1);
          }
        }
        case Issue.ThroughLog(var prefix) -> propose(prefix, authRevision, left);
      }
    }

    private void propose(String prefix, long authRevision, int left) {
      var login =
          AuthCommand.Login.newBuilder()
              .setUser(request.getName())
              .setTokenPrefix(prefix)
              .setAuthRevision(authRevision);
      var command = Command.newBuilder().setAuth(AuthCommand.newBuilder().setLogin(login)).build();
      replica.propose(command, call.onOutcome(outcome -> proposed(outcome, left)));
    }

    private void proposed(Outcome<ApplyResult> outcome, int left) {
      switch (outcome) {
        case Outcome.Success<ApplyResult>(ApplyResult.LoggedIn(var at, var token)) ->
            succeed(
                headers.at(at),
                replica.commonCapabilities().getTokensWithoutIndex()
                    ? SimpleTokens.withoutIndex(token)
                    : token);
        case Outcome.Success<ApplyResult>(ApplyResult.LoginOutdated()) -> attempt(left - 1);
        case Outcome.Success<ApplyResult>(ApplyResult.Refused(var error)) -> answer.fail(error);
        case Outcome.Success<ApplyResult>(var other) ->
            throw new IllegalStateException(
                "unexpected result of an authentication request: " + other);
        case Outcome.Failure<ApplyResult>(var error) -> {
          if (isPassing(error) || (isFailover(error) && left == MAX_ATTEMPTS)) {
            call.resumeAfter(PAUSE_MILLIS, () -> attempt(left - 1));
          } else {
            answer.fail(error);
          }
        }
      }
    }

    /** A second token for the same login does no harm: it may be asked for again. */
    private static boolean isPassing(EtcdError error) {
      return error == EtcdError.REQUEST_TOO_MANY_REQUESTS
          || error == EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL;
    }

    private void succeed(ResponseHeader header, String token) {
      answer.success(AuthenticateResponse.newBuilder().setHeader(header).setToken(token).build());
    }
  }
}
