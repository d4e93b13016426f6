package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.AuthDisableRequest;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthStatusRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.print.AuthStatusAnswer;
import dev.keelson.client.KeelsonException;
import java.util.List;

/** The group {@code auth}: turns authentication on and off. */
final class AuthCommands {
  private static final String ROOT = "root";

  private AuthCommands() {}

  static List<CtlCommand> all() {
    return List.of(
        new Definition(
            "auth enable",
            "",
            "enable authentication (the user root must exist)",
            List.of(),
            Definition.ANY,
            AuthCommands::enable),
        new Definition(
            "auth disable",
            "",
            "disable authentication",
            List.of(),
            Definition.ANY,
            AuthCommands::disable),
        new Definition(
            "auth status",
            "",
            "show whether authentication is enabled",
            List.of(),
            Definition.WITHOUT_FIELDS,
            AuthCommands::status));
  }

  /** The user root needs the role of this name, which is made and granted if need be. */
  private static int enable(Arguments arguments, Session session) throws CtlException {
    arguments.requireNoWords("auth enable command does not accept any arguments");
    var request = AuthEnableRequest.getDefaultInstance();
    try {
      var _ = session.change(AuthGrpc.getAuthEnableMethod(), request);
    } catch (KeelsonException e) {
      if (!EtcdError.ROOT_ROLE_NOT_EXIST.message().equals(e.getMessage())) {
        throw e;
      }
      addRootRole(session);
      var grant = AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build();
      var _ = session.change(AuthGrpc.getUserGrantRoleMethod(), grant);
      var _ = session.change(AuthGrpc.getAuthEnableMethod(), request);
    }
    session.out().line("Authentication Enabled");
    return 0;
  }

  private static void addRootRole(Session session) throws CtlException {
    var role = AuthRoleAddRequest.newBuilder().setName(ROOT).build();
    try {
      var _ = session.change(AuthGrpc.getRoleAddMethod(), role);
    } catch (KeelsonException e) {
      if (!EtcdError.ROLE_ALREADY_EXIST.message().equals(e.getMessage())) {
        throw e;
      }
    }
  }

  private static int disable(Arguments arguments, Session session) throws CtlException {
    arguments.requireNoWords("auth disable command does not accept any arguments");
    var request = AuthDisableRequest.getDefaultInstance();
    var _ = session.change(AuthGrpc.getAuthDisableMethod(), request);
    session.out().line("Authentication Disabled");
    return 0;
  }

  private static int status(Arguments arguments, Session session) throws CtlException {
    arguments.requireNoWords("auth status command does not accept any arguments");
    var request = AuthStatusRequest.getDefaultInstance();
    var answer = session.readLocally(AuthGrpc.getAuthStatusMethod(), request);
    session.printer().answer(new AuthStatusAnswer(answer));
    return 0;
  }

  /** The arguments of a command that takes so many. */
  static List<String> words(int count, Arguments arguments, String otherwise) throws CtlException {
    if (arguments.words().size() != count) {
      throw CtlException.badArgs(otherwise);
    }
    for (String word : arguments.words()) {
      String _ = Arguments.utf8("a name or password", word);
    }
    return arguments.words();
  }
}
