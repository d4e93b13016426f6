package dev.keelson.server.backup;

import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.SavedState;
import org.jspecify.annotations.Nullable;

/** Expands the deltas of one member's parts to whole states. It must see the parts in order. */
final class StateDecoder {
  private SavedState base = SavedState.getDefaultInstance();
  private @Nullable ReplayedState current;
  private long id;

  /** The content keeps its delta if the part with the base is missing. */
  PartContent expand(PartContent content) {
    if (content.hasState()) {
      base = content.getState();
      current = null;
      id = content.getStateId();
    }
    if (!content.hasStateDelta() || content.getStateDelta().getBaseId() != id) {
      return content;
    }
    if (current == null) {
      current = new ReplayedState(base);
    }
    content.getStateDelta().getChangesList().forEach(current::apply);
    id = content.getStateId();
    return content.toBuilder().clearStateDelta().setState(current.saved()).build();
  }
}
