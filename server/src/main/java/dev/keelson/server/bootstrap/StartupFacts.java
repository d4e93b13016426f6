package dev.keelson.server.bootstrap;

import dev.keelson.server.bootstrap.StartupPlan.Observation;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Function;

/**
 * Everything that the planner may use.
 *
 * @param directory only for its paths
 * @param observed the results of the observations that the planner has requested so far
 */
record StartupFacts(
    ServerConfig config,
    DataDirectory directory,
    DirectoryState state,
    Map<Observation<?>, Object> observed) {

  /**
   * Plans with the result of an observation, or requests the observation if it was not made yet.
   */
  @SuppressWarnings("unchecked") // each result has the type of its observation
  <T> StartupPlan after(Observation<T> observation, Function<T, StartupPlan> next) {
    return observed.containsKey(observation)
        ? next.apply((T) observed.get(observation))
        : observation;
  }

  StartupFacts with(ServerConfig discovered) {
    return new StartupFacts(discovered, directory, state, observed);
  }

  String name() {
    return config.identity().name();
  }

  PeerUrlFlags urls() {
    return new PeerUrlFlags(config);
  }

  /** The newest of several tables. Publishing a name does not change a table's version. */
  static MemberTable newest(Collection<MemberTable> tables) {
    return Collections.max(
        tables,
        Comparator.comparingLong(MemberTable::version)
            .thenComparingLong(
                table -> table.members().stream().filter(Member::isStarted).count()));
  }
}
