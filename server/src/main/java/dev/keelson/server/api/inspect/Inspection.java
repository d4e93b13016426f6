package dev.keelson.server.api.inspect;

import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.auth.Client;
import dev.keelson.storage.mvcc.ReadView;

/**
 * What a handler has for one Inspect call.
 *
 * @param view closed when the handler returns
 * @param header at the revision of the view
 */
public record Inspection(
    ReadView view, AuthSession session, Client client, Budget budget, ResponseHeader header) {

  public ReadableKeys readable() {
    return new ReadableKeys(session.keyPermissions());
  }

  /** The compact revision as responses report it: 0 if nothing is compacted. */
  public long compactRevision() {
    return Math.max(0, view.compactRevision());
  }
}
