package dev.keelson.cli.ctl;

import static dev.keelson.cli.ctl.AuthCommands.words;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthRoleDeleteRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGetRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthRoleListRequest;
import dev.keelson.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.keelson.cli.ctl.print.HeaderAnswer;
import dev.keelson.cli.ctl.print.NamesAnswer;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.cli.ctl.print.RoleAnswer;
import java.util.List;
import java.util.Locale;

/** The group {@code role}. */
final class RoleCommands {
  private static final ByteString OPEN = ByteString.copyFrom(new byte[1]);

  private RoleCommands() {}

  static List<CtlCommand> all() {
    List<Flag> ranges = List.of(KeySpan.PREFIX, KeySpan.FROM_KEY);
    return List.of(
        command("add", "ROLE", "create a role", List.of(), RoleCommands::add),
        command("delete", "ROLE", "delete a role", List.of(), RoleCommands::delete),
        command("get", "ROLE", "show the permissions of a role", List.of(), RoleCommands::get),
        command("list", "", "list all roles", List.of(), RoleCommands::list),
        command(
            "grant-permission",
            "ROLE read|write|readwrite KEY [RANGE_END]",
            "grant a role access to a key or range",
            ranges,
            RoleCommands::grant),
        command(
            "revoke-permission",
            "ROLE KEY [RANGE_END]",
            "revoke a permission from a role",
            ranges,
            RoleCommands::revoke));
  }

  private static CtlCommand command(
      String name, String synopsis, String summary, List<Flag> flags, Definition.Action action) {
    return new Definition(
        "role " + name, synopsis, summary, flags, Definition.WITHOUT_TABLE, action);
  }

  private static int add(Arguments arguments, Session session) throws CtlException {
    String role =
        words(1, arguments, "role add command requires role name as its argument").getFirst();
    var request = AuthRoleAddRequest.newBuilder().setName(role).build();
    var answer = session.change(AuthGrpc.getRoleAddMethod(), request);
    String said = "Role " + role + " created";
    session.printer().answer(new HeaderAnswer(answer, answer.getHeader(), said));
    return 0;
  }

  private static int delete(Arguments arguments, Session session) throws CtlException {
    String role =
        words(1, arguments, "role delete command requires role name as its argument").getFirst();
    var request = AuthRoleDeleteRequest.newBuilder().setRole(role).build();
    var answer = session.change(AuthGrpc.getRoleDeleteMethod(), request);
    String said = "Role " + role + " deleted";
    session.printer().answer(new HeaderAnswer(answer, answer.getHeader(), said));
    return 0;
  }

  private static int get(Arguments arguments, Session session) throws CtlException {
    String role =
        words(1, arguments, "role get command requires role name as its argument").getFirst();
    var request = AuthRoleGetRequest.newBuilder().setRole(role).build();
    var answer = session.read(AuthGrpc.getRoleGetMethod(), request);
    session.printer().answer(new RoleAnswer(role, answer));
    return 0;
  }

  private static int list(Arguments arguments, Session session) throws CtlException {
    arguments.requireNoWords("role list command requires no arguments");
    var request = AuthRoleListRequest.getDefaultInstance();
    session.printer().answer(NamesAnswer.of(session.read(AuthGrpc.getRoleListMethod(), request)));
    return 0;
  }

  private static int grant(Arguments arguments, Session session) throws CtlException {
    List<String> words = arguments.words();
    if (words.size() < 3 || words.size() > 4) {
      throw CtlException.badArgs(
          "role grant command requires role name, permission type, and key [endkey] as its"
              + " argument");
    }
    String role = Arguments.utf8("the role name", words.get(0));
    KeySpan keys = range(words.subList(2, words.size()), arguments);
    var permission =
        Permission.newBuilder()
            .setPermType(type(words.get(1)))
            .setKey(keys.key())
            .setRangeEnd(keys.end());
    var request =
        AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build();
    var answer = session.change(AuthGrpc.getRoleGrantPermissionMethod(), request);
    String said = "Role " + role + " updated";
    session.printer().answer(new HeaderAnswer(answer, answer.getHeader(), said));
    return 0;
  }

  private static Permission.Type type(String text) throws CtlException {
    return switch (text.toUpperCase(Locale.ROOT)) {
      case "READ" -> Permission.Type.READ;
      case "WRITE" -> Permission.Type.WRITE;
      case "READWRITE" -> Permission.Type.READWRITE;
      default -> throw CtlException.badArgs("invalid permission type: " + text);
    };
  }

  private static int revoke(Arguments arguments, Session session) throws CtlException {
    List<String> words = arguments.words();
    if (words.size() < 2 || words.size() > 3) {
      throw CtlException.badArgs(
          "role revoke-permission command requires role name and key [endkey] as its argument");
    }
    String role = Arguments.utf8("the role name", words.get(0));
    KeySpan keys = range(words.subList(1, words.size()), arguments);
    var request =
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(role)
            .setKey(keys.key())
            .setRangeEnd(keys.end())
            .build();
    var answer = session.change(AuthGrpc.getRoleRevokePermissionMethod(), request);
    String said = revoked(words.get(1), keys.end()) + " is revoked from role " + role;
    session.printer().answer(new HeaderAnswer(answer, answer.getHeader(), said));
    return 0;
  }

  private static String revoked(String key, ByteString end) {
    if (end.isEmpty()) {
      return "Permission of key " + key;
    }
    String range = "Permission of range [" + key + ", ";
    return end.equals(OPEN) ? range + "<open ended>" : range + RawText.of(end) + ")";
  }

  /** The keys that a permission is for. */
  private static KeySpan range(List<String> words, Arguments arguments) throws CtlException {
    boolean prefix = arguments.isOn(KeySpan.PREFIX.name());
    boolean fromKey = arguments.isOn(KeySpan.FROM_KEY.name());
    if (prefix && fromKey) {
      throw CtlException.badArgs("--from-key and --prefix flags are mutually exclusive");
    }
    if (words.size() > 1 && (prefix || fromKey)) {
      throw CtlException.badArgs(
          "unexpected endkey argument with " + (prefix ? "--prefix" : "--from-key") + " flag");
    }
    if (words.getFirst().isEmpty()) {
      // The smallest key: permissions have no empty one.
      return new KeySpan(OPEN, prefix || fromKey ? OPEN : ByteString.EMPTY);
    }
    return KeySpan.of("role", words, arguments);
  }
}
