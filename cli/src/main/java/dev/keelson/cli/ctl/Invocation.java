package dev.keelson.cli.ctl;

import java.util.List;
import java.util.Map;

/**
 * A command line and its environment.
 *
 * @param words without the name of the program
 */
public record Invocation(
    Program program, List<String> words, Map<String, String> environment, ExtraCommands extra) {
  Commands commands() {
    return new Commands(program, extra);
  }

  /** Whether it runs under the name of one of etcd's programs. */
  boolean isEtcds() {
    return program != Program.KEELSON;
  }

  /** Whether it runs as etcdctl. */
  boolean isEtcdctl() {
    return program == Program.ETCDCTL;
  }
}
