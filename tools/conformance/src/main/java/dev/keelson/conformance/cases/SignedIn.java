package dev.keelson.conformance.cases;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.conformance.Case;
import dev.keelson.conformance.Tag;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import io.grpc.StatusRuntimeException;

/**
 * A store with authentication enabled during a case. Afterwards it is disabled, and all users and
 * roles are deleted, whatever the case's result.
 */
final class SignedIn implements AutoCloseable {
  static final String ROOT = "root";

  private final Store anonymous;
  private final Store root;

  private SignedIn(Store anonymous, Store root) {
    this.anonymous = anonymous;
    this.root = root;
  }

  /** A body for a case. */
  @FunctionalInterface
  interface Body {
    void run(SignedIn signedIn, Keys keys);
  }

  /** A case that begins with authentication enabled and {@code root} as the only user. */
  static Case on(String id, String title, Body body) {
    return Case.of(
        id,
        title,
        (store, keys) -> {
          try (SignedIn signedIn = switchOn(store)) {
            body.run(signedIn, keys);
          }
        });
  }

  /** Like {@link #on}, for a case that needs the whole store but no member of its own. */
  static Case shared(String id, String title, Body body) {
    return on(id, title, body).tagged(Tag.WHOLE_STORE);
  }

  /** A case that begins with authentication disabled, and may enable it. */
  static Case off(String id, String title, Case.StoreBody body) {
    return Case.of(
        id,
        title,
        (store, keys) -> {
          try (SignedIn _ = new SignedIn(store, store)) {
            body.run(store, keys);
          }
        });
  }

  static SignedIn switchOn(Store store) {
    var accounts = new Accounts(store);
    try {
      accounts.addUser(ROOT);
      accounts.grantRole(ROOT, ROOT);
      accounts.enable();
      return new SignedIn(store, store.withToken(accounts.login(ROOT)));
    } catch (StatusRuntimeException e) {
      new SignedIn(store, store).close();
      throw e;
    }
  }

  /** The store without credentials. */
  Store anonymous() {
    return anonymous;
  }

  /** The store as {@code root}. */
  Store root() {
    return root;
  }

  /** The management of users and roles, as {@code root}. */
  Accounts accounts() {
    return new Accounts(root);
  }

  /** The store as another user. */
  Store as(String user) {
    return anonymous.withToken(new Accounts(anonymous).login(user));
  }

  /** Adds a user of this name with one permission; returns the store as that user. */
  Store userWith(String name, Permission.Type type, Keys keys, String from, String to) {
    accounts().addUserWithRole(name);
    accounts().grant(name, type, keys.at(from), to.isEmpty() ? EMPTY : keys.at(to));
    return as(name);
  }

  private static final ByteString EMPTY = ByteString.EMPTY;

  @Override
  public void close() {
    var accounts = new Accounts(anonymous);
    try {
      accounts.disable();
    } catch (StatusRuntimeException e) {
      new Accounts(anonymous.withToken(accounts.login(ROOT))).disable();
    }
    accounts.users().forEach(accounts::deleteUser);
    accounts.roles().forEach(accounts::deleteRole);
  }
}
