package dev.keelson.conformance.takeover;

import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.conformance.store.Store;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.Function;

/** Calls a member as root, whether authentication is enabled or not. */
final class Login {
  static final String ROOT = "root";

  private Login() {}

  /** Each user's password is its name. */
  static String token(Store store, String user) {
    var request = AuthenticateRequest.newBuilder().setName(user).setPassword(user).build();
    return store.auth().authenticate(request).getToken();
  }

  static Store asRoot(Store store) {
    try {
      return store.withToken(token(store, ROOT));
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
        return store;
      }
      throw e;
    }
  }

  static <T> T call(String endpoint, Function<Store, T> call) {
    try (var store = Store.connect(endpoint)) {
      return call.apply(asRoot(store));
    }
  }
}
