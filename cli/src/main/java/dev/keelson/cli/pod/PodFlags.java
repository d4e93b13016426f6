package dev.keelson.cli.pod;

import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.ServerCommand;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The command line of {@code keelson pod}.
 *
 * @param others the flags that are passed on to the member
 */
record PodFlags(Path settings, Pods pods, String name, int ordinal, List<String> others) {
  private static final String SETTINGS = "--settings=";
  private static final String PEER_URL = "--peer-url=";
  private static final String BACKUP_DIR = "--backup-dir=";

  static PodFlags parse(List<String> args) throws IOException {
    String name = required(args, "--name=");
    if (!name.matches(".*-[0-" + (Pods.MAX_PODS - 1) + "]")) {
      throw new IOException(
          "--name=%s: must end in an ordinal from -0 to -%d".formatted(name, Pods.MAX_PODS - 1));
    }
    String template = required(args, PEER_URL);
    if (!template.contains("{}")) {
      throw new IOException(PEER_URL + template + ": must contain {} in place of the ordinal");
    }
    required(args, "--listen-metrics-urls=");
    return new PodFlags(
        Path.of(required(args, SETTINGS)),
        new Pods(template),
        name,
        name.charAt(name.length() - 1) - '0',
        args.stream()
            .filter(arg -> !arg.startsWith(SETTINGS) && !arg.startsWith(PEER_URL))
            .toList());
  }

  private static String required(List<String> args, String flag) throws IOException {
    return find(args, flag).orElseThrow(() -> new IOException(flag + "VALUE is required"));
  }

  private static Optional<String> find(List<String> args, String flag) {
    return args.reversed().stream()
        .filter(arg -> arg.startsWith(flag) && !arg.equals(flag))
        .map(arg -> arg.substring(flag.length()))
        .findFirst();
  }

  /** Empty without backups. */
  String backupLocation() {
    return find(others, BACKUP_DIR).orElse("");
  }

  /** The member's flags. Its state is always "existing", so the member never bootstraps. */
  List<String> member(int replicas, Optional<MemberTable> members) {
    String own = pods.peerUrl(ordinal);
    List<List<String>> peers =
        members
            .map(table -> table.members().stream().map(Member::peerUrls).distinct().toList())
            .orElseGet(
                () ->
                    IntStream.range(0, replicas).mapToObj(i -> List.of(pods.peerUrl(i))).toList());
    var cluster = new StringBuilder(name + "=" + own);
    for (int i = 0; i < peers.size(); i++) {
      if (!peers.get(i).contains(own)) {
        for (String url : peers.get(i)) {
          cluster.append(",peer").append(i).append('=').append(url);
        }
      }
    }
    var flags = new ArrayList<>(others);
    flags.add("--initial-advertise-peer-urls=" + own);
    flags.add("--initial-cluster=" + cluster);
    flags.add("--initial-cluster-state=existing");
    flags.add("--auto-promote");
    flags.add("--max-learners=" + Pods.MAX_PODS);

    return flags;
  }

  ServerConfig config() throws IOException {
    var flags = member(1, Optional.empty());
    return switch (ServerCommand.readAsEtcd(flags, System.getenv(), ServerCommand.disk())) {
      case ServerCommand.Run run -> requireSafe(run.config());
      case ServerCommand.Refused refused -> throw new IOException(refused.line());
      default -> throw new IOException("--help and --version must be the only argument");
    };
  }

  /** Variables from a ConfigMap or Secret are invisible to the chart's own checks. */
  private ServerConfig requireSafe(ServerConfig config) throws IOException {
    if (!config.identity().name().equals(name)
        || config.initialCluster().state() != ServerConfig.InitialCluster.State.EXISTING
        || config.identity().walDir().isPresent()
        || config.membership().forceNewCluster()
        || !config.membership().strictReconfigCheck()) {
      throw new IOException(
          "config-file, wal-dir, force-new-cluster and strict-reconfig-check cannot be set for a"
              + " pod, because they could split the cluster or lose its data");
    }
    return config;
  }
}
