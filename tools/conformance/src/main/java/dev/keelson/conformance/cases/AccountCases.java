package dev.keelson.conformance.cases;

import static dev.keelson.conformance.cases.SignedIn.off;
import static dev.keelson.conformance.cases.SignedIn.on;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.conformance.Case;
import dev.keelson.conformance.Tag;
import dev.keelson.conformance.store.Expect;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** Authentication being enabled and disabled, users, and roles. */
public final class AccountCases {
  /** bcrypt of "U*U" at cost 5, in base64. */
  private static final String HASH_OF_UU =
      Base64.getEncoder()
          .encodeToString(
              "$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW"
                  .getBytes(StandardCharsets.US_ASCII));

  private AccountCases() {}

  public static List<Case> cases() {
    return Stream.of(enabling(), revisions(), usersAndRoles())
        .flatMap(cases -> cases)
        .map(one -> one.is(Tag.FRESH_MEMBER) ? one : one.tagged(Tag.WHOLE_STORE))
        .map(one -> one.tagged(Tag.USERS))
        .toList();
  }

  private static Stream<Case> enabling() {
    return Stream.of(
        off("OPS-1", "authentication is disabled in a new store", AccountCases::fresh)
            .tagged(Tag.NOT_ON_3_4, Tag.FRESH_MEMBER),
        off("OPS-2", "enabling authentication requires the root user", AccountCases::noRoot),
        off("OPS-3", "enabling authentication requires the root role", AccountCases::noRole),
        off("OPS-4", "the root role does not have to be created", AccountCases::noRecord),
        on("OPS-5", "enabling authentication twice", AccountCases::enableAgain),
        on(
                "OPS-6",
                "disabling authentication increments the auth revision once",
                AccountCases::disable)
            .tagged(Tag.NOT_ON_3_4),
        off("OPS-7", "tokens are ignored while authentication is disabled", AccountCases::anyToken)
            .tagged(Tag.NOT_ON_3_4),
        off("OPS-8", "login fails while authentication is disabled", AccountCases::loginWhenOff),
        off("OPS-9", "all calls are allowed while authentication is disabled", AccountCases::open));
  }

  private static Stream<Case> revisions() {
    return Stream.of(
        off("OPS-10", "each change increments the auth revision once", AccountCases::steps)
            .tagged(Tag.NOT_ON_3_4),
        off("OPS-11", "granting a role twice", AccountCases::roleAgain).tagged(Tag.NOT_ON_3_4),
        off("OPS-12", "granting a permission twice", AccountCases::grantAgain)
            .tagged(Tag.NOT_ON_3_4),
        off("OPS-13", "a failed change keeps the auth revision", AccountCases::failure)
            .tagged(Tag.NOT_ON_3_4),
        off("OPS-14", "auth changes keep the store revision", AccountCases::storeRevision));
  }

  private static Stream<Case> usersAndRoles() {
    return Stream.of(
        off("OPS-15", "names must not be empty", AccountCases::emptyNames),
        off("OPS-16", "names are unique", AccountCases::takenNames),
        on("OPS-17", "an empty password is valid", AccountCases::emptyPassword),
        on("OPS-18", "users without password", AccountCases::noPassword),
        on("OPS-19", "a client-supplied password hash is ignored", AccountCases::ownHash),
        on("OPS-20", "a password change accepts a client-supplied hash", AccountCases::changeToHash)
            .tagged(Tag.NOT_ON_3_4),
        on("OPS-21", "neither password nor hash", AccountCases::changeToNone)
            .tagged(Tag.NOT_ON_3_4),
        on("OPS-22", "a password hash that is not base64", AccountCases::badHash)
            .tagged(Tag.NOT_ON_3_4),
        off("OPS-23", "a 73-byte password is too long", AccountCases::tooLong)
            .tagged(Tag.NOT_ON_3_4),
        off("OPS-24", "unknown users", AccountCases::unknownUser),
        off("OPS-25", "unknown roles", AccountCases::unknownRole),
        off("OPS-26", "revoking a role that the user does not have", AccountCases::notHeld),
        on("OPS-27", "root is protected while authentication is enabled", AccountCases::keepRoot),
        off("OPS-28", "names are listed in order", AccountCases::order),
        off("OPS-29", "a deleted role is revoked from all users", AccountCases::deleteRole),
        off("OPS-30", "permissions of the root role", AccountCases::rootRole)
            .tagged(Tag.NOT_ON_3_4),
        off("OPS-31", "a grant without a permission", AccountCases::noPermission)
            .tagged(Tag.NOT_ON_3_4, Tag.CRASHES_3_4),
        off("OPS-32", "ranges without keys", AccountCases::badRanges).tagged(Tag.NOT_ON_3_4),
        off("OPS-33", "only a granted permission can be revoked", AccountCases::partRange),
        on("OPS-34", "a grant replaces another", AccountCases::replace),
        on("OPS-35", "the root role makes a user an administrator", AccountCases::otherRoot));
  }

  private static void fresh(Store store, Keys keys) {
    var status = new Accounts(store).status();
    Expect.isFalse(status.getEnabled(), "enabled");
    Expect.equal(1, status.getAuthRevision(), "authRevision");
  }

  private static void noRoot(Store store, Keys keys) {
    Expect.error(EtcdError.ROOT_USER_NOT_EXIST, new Accounts(store)::enable);
    store.put(keys.put("a", "still open"));
  }

  private static void noRole(Store store, Keys keys) {
    new Accounts(store).addUser("root");
    Expect.error(EtcdError.ROOT_ROLE_NOT_EXIST, new Accounts(store)::enable);
  }

  private static void noRecord(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addUser("root", "root");
    Expect.equal(List.of(), accounts.roles(), "roles");
    accounts.enable();
    Expect.error(EtcdError.USER_EMPTY, () -> store.put(keys.put("a", "1")));
  }

  private static void enableAgain(SignedIn signedIn, Keys keys) {
    signedIn.accounts().enable();
    signedIn.accounts().addUser("u");
    Expect.error(EtcdError.PERMISSION_DENIED, new Accounts(signedIn.as("u"))::enable);
    Expect.error(EtcdError.USER_EMPTY, new Accounts(signedIn.anonymous())::enable);
  }

  private static void disable(SignedIn signedIn, Keys keys) {
    var anonymous = new Accounts(signedIn.anonymous());
    long before = anonymous.revision();
    signedIn.accounts().enable();
    Expect.equal(before, anonymous.revision(), "authRevision after enabling again");
    signedIn.accounts().disable();
    Expect.isFalse(anonymous.status().getEnabled(), "enabled");
    Expect.equal(before + 1, anonymous.revision(), "authRevision");
    anonymous.disable();
    Expect.equal(before + 1, anonymous.revision(), "authRevision after disabling again");
  }

  private static void anyToken(Store store, Keys keys) {
    var garbage = store.withToken("garbage");
    garbage.put(keys.put("a", "1"));
    Expect.equal("1", garbage.valueOf(keys.at("a")), "value");
    garbage.memberList();
  }

  private static void loginWhenOff(Store store, Keys keys) {
    new Accounts(store).addUser("u");
    Expect.error(EtcdError.AUTH_NOT_ENABLED, () -> new Accounts(store).login("u"));
  }

  private static void open(Store store, Keys keys) {
    long revision = store.put(keys.put("a", "1")).getHeader().getRevision();
    store.compact(revision);
    store.memberList();
    store.status();
  }

  private static void steps(Store store, Keys keys) {
    var accounts = new Accounts(store);
    long before = accounts.revision();
    long step = 0;
    for (Runnable change :
        List.<Runnable>of(
            () -> accounts.addUser("u"),
            () -> accounts.addRole("r"),
            () -> accounts.grantRole("u", "r"),
            () -> accounts.grant("r", Permission.Type.READ, "k", ""),
            () -> accounts.revoke("r", "k", ""),
            () -> accounts.revokeRole("u", "r"),
            () -> accounts.changePassword("u", "other"),
            () -> accounts.deleteRole("r"),
            () -> accounts.deleteUser("u"))) {
      change.run();
      Expect.equal(before + ++step, accounts.revision(), "authRevision after change " + step);
    }
  }

  private static void roleAgain(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addUserWithRole("a");
    long before = accounts.revision();
    accounts.grantRole("a", "a");
    Expect.equal(before, accounts.revision(), "authRevision");
  }

  private static void grantAgain(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addRole("a");
    accounts.grant("a", Permission.Type.READ, "k", "");
    long before = accounts.revision();
    accounts.grant("a", Permission.Type.READ, "k", "");
    Expect.equal(before + 1, accounts.revision(), "authRevision");
    Expect.equal(1, accounts.role("a").getPermCount(), "permissions");
  }

  private static void failure(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addUser("u");
    long before = accounts.revision();
    Expect.error(EtcdError.USER_ALREADY_EXIST, () -> accounts.addUser("u"));
    Expect.error(EtcdError.ROLE_NOT_FOUND, () -> accounts.grantRole("u", "nothing"));
    Expect.equal(before, accounts.revision(), "authRevision");
  }

  private static void storeRevision(Store store, Keys keys) {
    long before = store.put(keys.put("a", "1")).getHeader().getRevision();
    var accounts = new Accounts(store);
    accounts.addUserWithRole("a");
    accounts.grant("a", Permission.Type.READ, "k", "");
    accounts.deleteRole("a");
    Expect.equal(before, store.revision(), "revision");
    Expect.equal(
        before,
        store
            .auth()
            .userAdd(AuthUserAddRequest.newBuilder().setName("b").setPassword("b").build())
            .getHeader()
            .getRevision(),
        "header revision");
  }

  private static void emptyNames(Store store, Keys keys) {
    Expect.error(EtcdError.USER_EMPTY, () -> new Accounts(store).addUser(""));
    Expect.error(EtcdError.ROLE_EMPTY, () -> new Accounts(store).addRole(""));
  }

  private static void takenNames(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addUserWithRole("a");
    Expect.error(EtcdError.USER_ALREADY_EXIST, () -> accounts.addUser("a"));
    Expect.error(EtcdError.ROLE_ALREADY_EXIST, () -> accounts.addRole("a"));
  }

  private static void emptyPassword(SignedIn signedIn, Keys keys) {
    signedIn.accounts().addUserWith(AuthUserAddRequest.newBuilder().setName("u"));
    Expect.isFalse(new Accounts(signedIn.anonymous()).login("u", "").isEmpty(), "an empty token");
  }

  private static void noPassword(SignedIn signedIn, Keys keys) {
    signedIn.accounts().addUserWithoutPassword("u");
    for (String password : List.of("", "any")) {
      Expect.error(
          EtcdError.NO_PASSWORD_USER,
          () -> new Accounts(signedIn.anonymous()).login("u", password));
    }
  }

  private static void ownHash(SignedIn signedIn, Keys keys) {
    signedIn
        .accounts()
        .addUserWith(
            AuthUserAddRequest.newBuilder()
                .setName("u")
                .setPassword("mine")
                .setHashedPassword(HASH_OF_UU));
    new Accounts(signedIn.anonymous()).login("u", "mine");
    Expect.error(EtcdError.AUTH_FAILED, () -> new Accounts(signedIn.anonymous()).login("u", "U*U"));
  }

  private static void changeToHash(SignedIn signedIn, Keys keys) {
    signedIn.accounts().addUser("u");
    signedIn
        .accounts()
        .changePassword(
            AuthUserChangePasswordRequest.newBuilder().setName("u").setHashedPassword(HASH_OF_UU));
    new Accounts(signedIn.anonymous()).login("u", "U*U");
  }

  private static void changeToNone(SignedIn signedIn, Keys keys) {
    signedIn.accounts().addUser("u");
    signedIn.accounts().changePassword("u", "");
    for (String password : List.of("", Accounts.password("u"))) {
      Expect.error(
          EtcdError.AUTH_FAILED, () -> new Accounts(signedIn.anonymous()).login("u", password));
    }
  }

  private static void badHash(SignedIn signedIn, Keys keys) {
    signedIn.accounts().addUser("u");
    long before = signedIn.accounts().revision();
    Expect.error(
        EtcdError.NO_PASSWORD_USER,
        () ->
            signedIn
                .accounts()
                .changePassword(
                    AuthUserChangePasswordRequest.newBuilder()
                        .setName("u")
                        .setHashedPassword("!!")));
    Expect.equal(before, signedIn.accounts().revision(), "authRevision");
    signedIn.as("u");
  }

  private static void tooLong(Store store, Keys keys) {
    Expect.error(
        EtcdError.PASSWORD_TOO_LONG,
        () ->
            new Accounts(store)
                .addUserWith(
                    AuthUserAddRequest.newBuilder().setName("u").setPassword("x".repeat(73))));
    new Accounts(store)
        .addUserWith(AuthUserAddRequest.newBuilder().setName("u").setPassword("x".repeat(72)));
  }

  private static void unknownUser(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addRole("a");
    for (Runnable call :
        List.<Runnable>of(
            () -> accounts.rolesOf("u"),
            () -> accounts.deleteUser("u"),
            () -> accounts.changePassword("u", "p"),
            () -> accounts.grantRole("u", "a"),
            () -> accounts.revokeRole("u", "a"))) {
      Expect.error(EtcdError.USER_NOT_FOUND, call);
    }
  }

  private static void unknownRole(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addUser("u");
    for (Runnable call :
        List.<Runnable>of(
            () -> accounts.role("a"),
            () -> accounts.deleteRole("a"),
            () -> accounts.grant("a", Permission.Type.READ, "k", ""),
            () -> accounts.revoke("a", "k", ""),
            () -> accounts.grantRole("u", "a"))) {
      Expect.error(EtcdError.ROLE_NOT_FOUND, call);
    }
  }

  private static void notHeld(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addUser("u");
    accounts.addRole("a");
    Expect.error(EtcdError.ROLE_NOT_GRANTED, () -> accounts.revokeRole("u", "a"));
  }

  private static void keepRoot(SignedIn signedIn, Keys keys) {
    signedIn.accounts().addRole("root");
    for (Runnable call : takingRootAway(signedIn.accounts())) {
      Expect.error(EtcdError.INVALID_AUTH_MGMT, call);
    }
    signedIn.accounts().disable();
    takingRootAway(new Accounts(signedIn.anonymous())).forEach(Runnable::run);
  }

  private static List<Runnable> takingRootAway(Accounts accounts) {
    return List.of(
        () -> accounts.revokeRole("root", "root"),
        () -> accounts.deleteRole("root"),
        () -> accounts.deleteUser("root"));
  }

  private static void order(Store store, Keys keys) {
    var accounts = new Accounts(store);
    for (String role : List.of("z", "y")) {
      accounts.addRole(role);
    }
    for (String user : List.of("c", "a", "b")) {
      accounts.addUser(user);
    }
    accounts.grantRole("a", "z");
    accounts.grantRole("a", "y");
    Expect.equal(List.of("a", "b", "c"), accounts.users(), "users");
    Expect.equal(List.of("y", "z"), accounts.rolesOf("a"), "roles of a user");
    Expect.equal(List.of("y", "z"), accounts.roles(), "roles");
  }

  private static void deleteRole(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addRole("a");
    accounts.addUser("u1", "a");
    accounts.addUser("u2", "a");
    accounts.deleteRole("a");
    Expect.equal(List.of(), accounts.rolesOf("u1"), "roles of the first");
    Expect.equal(List.of(), accounts.rolesOf("u2"), "roles of the second");
  }

  private static void rootRole(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addRole("root");
    Expect.equal(
        List.of(
            Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setRangeEnd(Keys.NO_END)
                .build()),
        accounts.role("root").getPermList(),
        "permissions");
  }

  private static void noPermission(Store store, Keys keys) {
    new Accounts(store).addRole("a");
    Expect.error(
        EtcdError.PERMISSION_NOT_GIVEN,
        () ->
            store
                .auth()
                .roleGrantPermission(
                    AuthRoleGrantPermissionRequest.newBuilder().setName("a").build()));
    store.put(keys.put("a", "still there"));
  }

  private static void badRanges(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addRole("a");
    accounts.grant("a", Permission.Type.READ, ByteString.copyFromUtf8("a"), Keys.NO_END);
    for (List<String> range : List.of(List.of("", ""), List.of("b", "a"), List.of("a", "a"))) {
      Expect.error(
          EtcdError.INVALID_AUTH_MGMT,
          () -> accounts.grant("a", Permission.Type.READ, range.getFirst(), range.getLast()));
    }
  }

  private static void partRange(Store store, Keys keys) {
    var accounts = new Accounts(store);
    accounts.addRole("r");
    accounts.grant("r", Permission.Type.READ, "a", "c");
    Expect.error(EtcdError.PERMISSION_NOT_GRANTED, () -> accounts.revoke("r", "a", "b"));
    accounts.revoke("r", "a", "c");
  }

  private static void replace(SignedIn signedIn, Keys keys) {
    Store user = signedIn.userWith("u", Permission.Type.READ, keys, "k", "");
    user.range(keys.get("k"));
    signedIn.accounts().grant("u", Permission.Type.WRITE, keys.at("k"), ByteString.EMPTY);
    Expect.equal(
        List.of(
            Permission.newBuilder()
                .setPermType(Permission.Type.WRITE)
                .setKey(keys.at("k"))
                .build()),
        signedIn.accounts().role("u").getPermList(),
        "permissions");
    Expect.error(EtcdError.PERMISSION_DENIED, () -> user.range(keys.get("k")));
  }

  private static void otherRoot(SignedIn signedIn, Keys keys) {
    signedIn.accounts().addUser("admin2", "root");
    Store admin = signedIn.as("admin2");
    new Accounts(admin).addUser("v");
    admin.range(keys.get("anything"));
  }
}
