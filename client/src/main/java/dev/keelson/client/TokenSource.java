package dev.keelson.client;

import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.AuthenticateResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The authentication token of all calls. It is fetched for the first call and again when it is
 * refused, once for all waiting calls. Thread-safe.
 */
final class TokenSource {
  /** The token of a cluster without authentication. */
  private static final String NOT_NEEDED = "";

  private static final int JWT_PARTS = 3;

  private final @Nullable Supplier<CompletableFuture<Credentials>> credentials;

  /** For a client without credentials. */
  private final String given;

  private final Calls calls;
  private final AtomicReference<@Nullable CompletableFuture<String>> token =
      new AtomicReference<>();

  /** The last call for a token. */
  private volatile @Nullable UnaryCall<?, ?, ?> login;

  /**
   * @param given a token that is never renewed, in place of credentials
   */
  TokenSource(
      @Nullable Supplier<CompletableFuture<Credentials>> credentials,
      @Nullable String given,
      Calls calls) {
    this.credentials = given == null ? credentials : null;
    this.given = given == null ? NOT_NEEDED : given;
    this.calls = calls;
  }

  /** Whether calls need a token. */
  boolean isConfigured() {
    return credentials != null || !given.isEmpty();
  }

  /** Whether a refused token can be replaced. */
  boolean canRenew() {
    return credentials != null;
  }

  /**
   * Whether a retry can succeed after a refusal with this text (LR16). A change of users or roles
   * fails the calls in progress whatever identifies their caller, but it only outdates a JWT.
   */
  boolean mayOvercome(@Nullable String refusal) {
    String text = String.valueOf(refusal);
    if (text.endsWith(EtcdError.AUTH_OLD_REVISION.message())) {
      return given.split("\\.", -1).length != JWT_PARTS;
    }
    return canRenew()
        && (text.endsWith(EtcdError.INVALID_AUTH_TOKEN.message())
            || text.endsWith(EtcdError.USER_EMPTY.message()));
  }

  /** Credentials whose password can change. */
  interface Rotating extends Supplier<CompletableFuture<Credentials>> {}

  /** Whether a login has failed that may succeed once the supplier has the new password. */
  boolean awaitsRotation(@Nullable Throwable failure) {
    return credentials instanceof Rotating
        && failure instanceof AccessDeniedException
        && EtcdError.AUTH_FAILED.message().equals(failure.getMessage());
  }

  /** Completes with the token, which is empty if none is needed; shared by all callers. */
  CompletableFuture<String> current() {
    var who = credentials;
    if (who == null) {
      return CompletableFuture.completedFuture(given);
    }
    var known = token.get();
    if (known != null && !known.isCompletedExceptionally()) {
      return known;
    }
    var fetched = new CompletableFuture<String>();
    if (!token.compareAndSet(known, fetched)) {
      return current();
    }
    var unused =
        who.get()
            .orTimeout(calls.config().timing().call().toNanos(), TimeUnit.NANOSECONDS)
            .whenComplete(
                (found, failure) -> {
                  if (found == null) {
                    // Only the cause has the message, which may quote the password.
                    var why = "failed to get the password from its supplier";
                    fetched.completeExceptionally(
                        new UnavailableException(StatusCode.UNAVAILABLE, why).initCause(failure));
                  } else {
                    logIn(found, fetched);
                  }
                });
    return fetched;
  }

  private void logIn(Credentials who, CompletableFuture<String> fetched) {
    var fetching = calls.authenticate(request(who));
    login = fetching;
    var unused =
        fetching.future().whenComplete((answer, failure) -> settle(fetched, answer, failure));
  }

  /** Why there is no token yet; null if nothing has failed. */
  @Nullable KeelsonException trouble() {
    var known = token.get();
    var fetching = login;
    return known == null || known.isDone() || fetching == null ? null : fetching.trouble();
  }

  /** Discards a refused token; the next caller fetches another. */
  void refused(String refused) {
    var known = token.get();
    if (known == null || !known.isDone() || known.isCompletedExceptionally()) {
      return;
    }
    if (refused.equals(known.getNow(NOT_NEEDED))) {
      token.compareAndSet(known, null);
    }
  }

  /** Whether this token is still in use. */
  boolean isCurrent(String used) {
    var known = token.get();
    return known != null
        && known.isDone()
        && !known.isCompletedExceptionally()
        && used.equals(known.getNow(NOT_NEEDED));
  }

  private static AuthenticateRequest request(Credentials who) {
    return AuthenticateRequest.newBuilder().setName(who.user()).setPassword(who.password()).build();
  }

  private static void settle(
      CompletableFuture<String> fetched,
      @Nullable AuthenticateResponse answer,
      @Nullable Throwable failure) {
    if (answer != null) {
      fetched.complete(answer.getToken());
    } else if (failure != null
        && EtcdError.AUTH_NOT_ENABLED.message().equals(failure.getMessage())) {
      fetched.complete(NOT_NEEDED);
    } else if (failure != null) {
      fetched.completeExceptionally(failure);
    }
  }

  static Call<AuthenticateRequest, AuthenticateResponse, AuthenticateResponse> call(
      AuthenticateRequest request, java.time.Duration timeout) {
    // Fetching a token changes nothing, so a failure of it is definite for the call that waits.
    return new Call<>(
        AuthGrpc.getAuthenticateMethod(),
        request,
        CallKind.LOCAL_READ,
        timeout,
        null,
        answer -> answer);
  }
}
