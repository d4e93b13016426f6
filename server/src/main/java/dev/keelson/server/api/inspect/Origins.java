package dev.keelson.server.api.inspect;

import dev.keelson.api.inspect.Origin;
import dev.keelson.api.inspect.RevisionRequest;
import dev.keelson.api.inspect.RevisionResponse;
import dev.keelson.api.inspect.Version;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.journal.Journal;
import dev.keelson.server.state.journal.Note;
import dev.keelson.storage.mvcc.KeyVersion;
import java.time.Instant;
import java.util.Optional;

/** The times and clients of revisions, from the journal of one view. */
final class Origins {
  private final Journal journal;

  Origins(Inspection on) {
    this.journal = Journal.of(on.view());
  }

  Optional<Origin> of(long revision) {
    return journal.note(revision).map(Origins::of);
  }

  private static Origin of(Note note) {
    var origin = Origin.newBuilder().setTimeMillis(note.time().toEpochMilli());
    return switch (note.writer()) {
      case Note.ByClient(var client) ->
          origin.setUser(client.name()).setAddress(client.address()).build();
      case Note.ByExpiry(long lease) -> origin.setExpiredLease(lease).build();
    };
  }

  Version describe(KeyVersion stored) {
    var version =
        Version.newBuilder()
            .setRevision(stored.revision().main())
            .setDeleted(stored.isDelete())
            .setCreateRevision(stored.createRevision())
            .setVersion(stored.version())
            .setLease(stored.lease())
            .setValueBytes(stored.valueBytes());
    of(stored.revision().main()).ifPresent(version::setOrigin);
    return version.build();
  }

  /** Inspect.Revision. */
  static RevisionResponse revision(RevisionRequest request, Inspection on) {
    var origins = new Origins(on);
    var response =
        RevisionResponse.newBuilder()
            .setHeader(on.header())
            .setCompactRevision(on.compactRevision());
    switch (request.getMomentCase()) {
      case REVISION -> response.setRevision(Requests.revision(request.getRevision(), on));
      case TIME_MILLIS -> {
        var position = origins.journal.position(Instant.ofEpochMilli(request.getTimeMillis()));
        response
            .setRevision(position.isExact() ? position.atOrBefore() : 0)
            .setEarliestRevision(position.atOrBefore())
            .setLatestRevision(position.after() - 1);
      }
      case MOMENT_NOT_SET -> throw InspectException.invalid("set time_millis or revision");
    }
    boolean readsAll = on.readable().coversPrefix(Bytes.EMPTY);
    origins
        .of(response.getRevision())
        .map(all -> readsAll ? all : Origin.newBuilder().setTimeMillis(all.getTimeMillis()).build())
        .ifPresent(response::setOrigin);
    origins
        .journal
        .oldest()
        .ifPresent(
            note ->
                response
                    .setOldestRevision(note.revision())
                    .setOldestTimeMillis(note.time().toEpochMilli()));
    return response.build();
  }
}
