package dev.keelson.server.replication;

import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.state.apply.LiveStore;
import java.util.Optional;
import java.util.function.Function;

/** Explains why a feature level cannot be used at the moment; empty if it can. Thread-safe. */
public record LevelObstacles(long self, LiveStore store, MemberTransport transport)
    implements Function<FeatureLevel, Optional<String>> {
  @Override
  public Optional<String> apply(FeatureLevel level) {
    var version = store.version().current();
    if (version.isDowngrading()) {
      return Optional.of("a downgrade is in progress; cancel it with `keelson downgrade cancel`");
    }
    if (version.features().usedLevel() >= level.number()) {
      return Optional.empty(); // the handshake already rejects members without it
    }
    boolean agreed = version.features().agreed().getFeatureLevel() >= level.number();
    for (var member : store.members().table().members()) {
      if (member.id() == self) {
        continue;
      }
      var peer = transport.capabilitiesOf(member.id());
      if (peer.isPresent() && peer.get().getFeatureLevel() < level.number()) {
        return Optional.of("member " + member.nameOrId() + " runs an older release; upgrade it");
      }
      if (peer.isEmpty() && !agreed) {
        return Optional.of(
            "member "
                + member.nameOrId()
                + " is not connected and may run an older release; start or remove it");
      }
    }
    return Optional.empty();
  }
}
