package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;

/** Puts the answers of a watch together to whole revisions: large ones come in fragments. */
public final class RevisionAssembly {
  private final List<Event> open = new ArrayList<>();

  /** Adds an answer, and returns the revisions that are whole now. */
  public List<Revision> add(WatchResponse response) {
    var whole = new ArrayList<Revision>();
    for (Event event : response.getEventsList()) {
      if (!open.isEmpty() && number(open.getFirst()) != number(event)) {
        whole.add(finished());
      }
      open.add(event);
    }
    if (!response.getFragment() && !open.isEmpty()) {
      whole.add(finished());
    }
    return whole;
  }

  private Revision finished() {
    var revision = new Revision(number(open.getFirst()), open);
    open.clear();
    return revision;
  }

  private static long number(Event event) {
    return event.getKv().getModRevision();
  }
}
