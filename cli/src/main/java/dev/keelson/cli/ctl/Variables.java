package dev.keelson.cli.ctl;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Takes the global flags that a command line lacks from the environment. */
final class Variables {
  /** The only variable of Keelson's own: all others with this prefix are for members. */
  static final String OWN_ENDPOINTS = "KEELSON_ENDPOINTS";

  private static final String PREFIX = "ETCDCTL_";

  /** Set by everybody who has used etcdctl before 3.4; it says what is true anyway. */
  private static final String API = "ETCDCTL_API=3";

  static final String WATCH_KEY = "ETCDCTL_WATCH_KEY";
  static final String WATCH_RANGE_END = "ETCDCTL_WATCH_RANGE_END";

  private static final List<String> SECRETS = List.of("password", "auth-jwt-token", "user");

  private Variables() {}

  static void fill(Arguments arguments, CtlCommand command, Invocation call, Terminal terminal)
      throws CtlException {
    if (call.isEtcdctl()) {
      refuseBoth(arguments, call);
      warnOfUnknown(command, call, terminal);
    } else {
      fill(arguments, GlobalFlags.COMMON.getFirst(), OWN_ENDPOINTS, call);
    }
    for (Flag flag : GlobalFlags.ALL) {
      fill(arguments, flag, flag.variable(), call);
    }
    if (arguments.isOn("debug")) {
      print(arguments, terminal);
    }
  }

  private static void fill(Arguments arguments, Flag flag, String name, Invocation call)
      throws CtlException {
    String value = RawArguments.variable(name, call.environment());
    if (!value.isEmpty()) {
      arguments.otherwise(flag, name, value);
    }
  }

  /** etcdctl has no order among the two, so that neither is ignored silently. */
  private static void refuseBoth(Arguments arguments, Invocation call) throws CtlException {
    for (Flag flag : GlobalFlags.ALL) {
      if (arguments.isGiven(flag.name()) && call.environment().containsKey(flag.variable())) {
        throw CtlException.failed(
            "both " + flag.variable() + " and --" + flag.name() + " are set: use only one");
      }
    }
  }

  private static void warnOfUnknown(CtlCommand command, Invocation call, Terminal terminal) {
    var unknown = new TreeSet<String>();
    call.environment()
        .forEach(
            (name, value) -> {
              if (name.startsWith(PREFIX) && !API.equals(name + "=" + value)) {
                unknown.add(name);
              }
            });
    if (unknown.isEmpty()) {
      return;
    }
    GlobalFlags.ALL.forEach(flag -> unknown.remove(flag.variable()));
    if (command instanceof WatchCommand) {
      unknown.remove(WATCH_KEY);
      unknown.remove(WATCH_RANGE_END);
    }
    unknown.forEach(name -> terminal.say("Warning: unrecognized environment variable " + name));
  }

  private static void print(Arguments arguments, Terminal terminal) {
    GlobalFlags.ALL.stream()
        .sorted(Comparator.comparing(Flag::name))
        .forEach(
            flag -> {
              boolean secret = SECRETS.contains(flag.name()) && arguments.isGiven(flag.name());
              String value = secret ? "(set)" : arguments.text(flag.name());
              terminal.say(flag.variable() + "=" + value);
            });
  }
}
