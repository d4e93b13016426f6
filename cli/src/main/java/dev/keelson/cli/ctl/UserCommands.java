package dev.keelson.cli.ctl;

import static dev.keelson.cli.ctl.AuthCommands.words;

import dev.keelson.api.authpb.UserAddOptions;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleGetRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.etcdserverpb.AuthUserDeleteRequest;
import dev.keelson.api.etcdserverpb.AuthUserGetRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.etcdserverpb.AuthUserListRequest;
import dev.keelson.api.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.HeaderAnswer;
import dev.keelson.cli.ctl.print.NamesAnswer;
import dev.keelson.cli.ctl.print.RoleAnswer;
import dev.keelson.cli.ctl.print.UserAnswer;
import java.util.List;
import java.util.Optional;

/** The group {@code user}. */
final class UserCommands {
  private static final Flag INTERACTIVE =
      new Flag(
          "interactive",
          "",
          Flag.Kind.SWITCH,
          "true",
          "prompt for the password; if false, read it from standard input");

  private UserCommands() {}

  static List<CtlCommand> all() {
    return List.of(
        command(
            "add",
            "NAME[:PASSWORD]",
            "create a user",
            List.of(
                INTERACTIVE,
                Flag.text("new-user-password", "", "password of the new user"),
                Flag.on(
                    "no-password",
                    "create a user who authenticates only with a client certificate (common"
                        + " name)")),
            UserCommands::add),
        command("delete", "NAME", "delete a user", List.of(), UserCommands::delete),
        new Definition(
            "user get",
            "NAME",
            "list a user's roles",
            List.of(Flag.on("detail", "also show the permissions of each role")),
            Definition.WITHOUT_FIELDS,
            UserCommands::get),
        new Definition(
            "user list",
            "",
            "list all users",
            List.of(),
            Definition.WITHOUT_FIELDS,
            UserCommands::list),
        command(
            "passwd",
            "NAME",
            "change a user's password",
            List.of(INTERACTIVE),
            UserCommands::password),
        command(
            "grant-role", "NAME ROLE", "grant a role to a user", List.of(), UserCommands::grant),
        command(
            "revoke-role",
            "NAME ROLE",
            "revoke a role from a user",
            List.of(),
            UserCommands::revoke));
  }

  private static CtlCommand command(
      String name, String synopsis, String summary, List<Flag> flags, Definition.Action action) {
    return new Definition(
        "user " + name, synopsis, summary, flags, Definition.WITHOUT_TABLE, action);
  }

  private static int add(Arguments arguments, Session session) throws CtlException {
    String text =
        words(1, arguments, "user add command requires user name as its argument").getFirst();
    var request = AuthUserAddRequest.newBuilder().setName(text);
    String flag = Arguments.utf8("the password", arguments.text("new-user-password"));
    int colon = text.indexOf(':');
    if (arguments.isOn("no-password")) {
      request.setOptions(UserAddOptions.newBuilder().setNoPassword(true));
    } else if (!flag.isEmpty()) {
      request.setPassword(flag);
    } else if (colon == 0) {
      throw CtlException.badArgs("empty user name is not allowed");
    } else if (colon > 0) {
      request.setName(text.substring(0, colon)).setPassword(text.substring(colon + 1));
    } else {
      request.setPassword(password(text, arguments, session));
    }
    var answer = session.change(AuthGrpc.getUserAddMethod(), request.build());
    String said = "User " + request.getName() + " created";
    session.printer().answer(new HeaderAnswer(answer, answer.getHeader(), said));
    return 0;
  }

  /** Asks twice at a terminal, or reads the first word of standard input. */
  private static String password(String user, Arguments arguments, Session session)
      throws CtlException {
    if (!arguments.isOn(INTERACTIVE.name())) {
      Optional<String> line = session.terminal().line();
      while (!session.call().isEtcdctl() && line.filter(String::isBlank).isPresent()) {
        line = session.terminal().line();
      }
      return Arguments.utf8("the password", line.orElse("").strip().split("\\s", 2)[0]);
    }
    Program program = session.call().program();
    String first = session.terminal().password("Password of " + user + ": ", program);
    if (first.isEmpty()) {
      throw CtlException.badArgs("empty password");
    }
    String second =
        session
            .terminal()
            .password("Type password of " + user + " again for confirmation: ", program);
    if (!first.equals(second)) {
      throw CtlException.badArgs("given passwords are different");
    }
    return Arguments.utf8("the password", first);
  }

  private static int delete(Arguments arguments, Session session) throws CtlException {
    String user =
        words(1, arguments, "user delete command requires user name as its argument").getFirst();
    var request = AuthUserDeleteRequest.newBuilder().setName(user).build();
    var answer = session.change(AuthGrpc.getUserDeleteMethod(), request);
    String said = "User " + user + " deleted";
    session.printer().answer(new HeaderAnswer(answer, answer.getHeader(), said));
    return 0;
  }

  private static int get(Arguments arguments, Session session) throws CtlException {
    String user =
        words(1, arguments, "user get command requires user name as its argument").getFirst();
    var request = AuthUserGetRequest.newBuilder().setName(user).build();
    var answer = session.read(AuthGrpc.getUserGetMethod(), request);
    if (!arguments.isOn("detail")) {
      session.printer().answer(new UserAnswer(user, answer));
      return 0;
    }
    boolean simple = session.settings().format() == Format.SIMPLE;
    if (simple || session.call().isEtcdctl()) {
      session.out().line("User: " + user);
    }
    for (String role : answer.getRolesList()) {
      if (simple || session.call().isEtcdctl()) {
        session.out().text("\n");
      }
      var about = AuthRoleGetRequest.newBuilder().setRole(role).build();
      var found = session.read(AuthGrpc.getRoleGetMethod(), about);
      session.printer().answer(new RoleAnswer(role, found));
    }
    return 0;
  }

  private static int list(Arguments arguments, Session session) throws CtlException {
    arguments.requireNoWords("user list command requires no arguments");
    var request = AuthUserListRequest.getDefaultInstance();
    session.printer().answer(NamesAnswer.of(session.read(AuthGrpc.getUserListMethod(), request)));
    return 0;
  }

  private static int password(Arguments arguments, Session session) throws CtlException {
    String user =
        words(1, arguments, "user passwd command requires user name as its argument").getFirst();
    var request =
        AuthUserChangePasswordRequest.newBuilder()
            .setName(user)
            .setPassword(password(user, arguments, session))
            .build();
    var answer = session.change(AuthGrpc.getUserChangePasswordMethod(), request);
    session.printer().answer(new HeaderAnswer(answer, answer.getHeader(), "Password updated"));
    return 0;
  }

  private static int grant(Arguments arguments, Session session) throws CtlException {
    List<String> words =
        words(2, arguments, "user grant command requires user name and role name as its argument");
    String user = words.get(0);
    String role = words.get(1);
    var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    var answer = session.change(AuthGrpc.getUserGrantRoleMethod(), request);
    String said = "Role " + role + " is granted to user " + user;
    session.printer().answer(new HeaderAnswer(answer, answer.getHeader(), said));
    return 0;
  }

  private static int revoke(Arguments arguments, Session session) throws CtlException {
    List<String> words =
        words(2, arguments, "user revoke-role requires user name and role name as its argument");
    String user = words.get(0);
    String role = words.get(1);
    var request = AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build();
    var answer = session.change(AuthGrpc.getUserRevokeRoleMethod(), request);
    String said = "Role " + role + " is revoked from user " + user;
    session.printer().answer(new HeaderAnswer(answer, answer.getHeader(), said));
    return 0;
  }
}
